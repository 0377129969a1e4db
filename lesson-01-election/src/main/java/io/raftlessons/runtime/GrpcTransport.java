package io.raftlessons.runtime;

import io.grpc.ServerBuilder;
import java.util.function.Consumer;

/**
 * Connects servers over gRPC. Without {@link GrpcOptions#tls}, there is no encryption and no
 * authentication, so the port must be in a private network. {@link NetworkTransport} describes the
 * behaviour.
 */
public final class GrpcTransport extends NetworkTransport {
  public GrpcTransport(GrpcOptions options) {
    this(options, HostResolver.SYSTEM);
  }

  GrpcTransport(GrpcOptions options, HostResolver.Lookup lookup) {
    this(options, lookup, _ -> {});
  }

  GrpcTransport(GrpcOptions options, HostResolver.Lookup lookup, Consumer<ServerBuilder<?>> guard) {
    super(
        options.tcp(),
        lookup,
        (name, died) -> new GrpcStreamLayer(options, new NettyThread(name, died), guard));
  }
}
