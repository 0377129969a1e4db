package io.raftlessons.runtime;

import io.grpc.ServerBuilder;
import java.util.function.Consumer;

/**
 * Creates a {@link GrpcTransport} whose owner decides which clients its port serves.
 *
 * @hidden
 */
@Internal
public final class GuardedGrpc {
  private GuardedGrpc() {}

  /**
   * Returns a transport that has not started yet.
   *
   * @param guard adds its checks to the server of the port, before that server starts
   */
  public static GrpcTransport transport(GrpcOptions options, Consumer<ServerBuilder<?>> guard) {
    return new GrpcTransport(options, HostResolver.SYSTEM, guard);
  }
}
