package io.raftlessons.cluster.operator;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftlessons.cluster.operator.wire.IdentifyRequest;
import io.raftlessons.cluster.operator.wire.Identity;
import io.raftlessons.cluster.operator.wire.OperatorGrpc;
import io.raftlessons.runtime.PeerTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Tells other nodes that this node is about to create a cluster, so that they create no second one.
 * While the claim is announced, it answers {@code Identify} at the node's port with an error that
 * contains its id. Nodes of earlier versions read that error as no answer. Not thread-safe.
 */
public final class CreationClaim implements AutoCloseable {
  private static final Metadata.Key<String> ID =
      Metadata.Key.of("creation-claim", Metadata.ASCII_STRING_MARSHALLER);

  private static final int MAX_CALLS_PER_CONNECTION = 16;

  private final String node;
  private final String id;
  private final InetSocketAddress address;
  private final Optional<PeerTls> tls;

  /** Listens at the node's port; null unless the claim is announced. */
  private @Nullable Server server;

  /**
   * @param node the name of this node
   * @param address the address to which the node binds its port for other nodes
   */
  public CreationClaim(String node, InetSocketAddress address, Optional<PeerTls> tls) {
    this.node = node;
    this.address = address;
    this.tls = tls;
    id = node + "/" + UUID.randomUUID(); // Two machines may have the same name by mistake.
  }

  /** Returns the id of the claim that has answered a call; empty for all other failures. */
  public static Optional<String> idIn(StatusRuntimeException failure) {
    return Optional.ofNullable(failure.getTrailers()).map(trailers -> trailers.get(ID));
  }

  /** Returns a unique id that begins with the name of the node. */
  public String id() {
    return id;
  }

  public boolean isAnnounced() {
    return server != null;
  }

  /** Binds the node's port and answers there. The claim must not be announced yet. */
  public void announce() throws IOException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(address)
            .directExecutor()
            .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
            .addService(new Answers());
    tls.ifPresent(own -> builder.sslContext(own.server()));
    server = builder.build().start();
  }

  private final class Answers extends OperatorGrpc.OperatorImplBase {
    @Override
    public void identify(IdentifyRequest request, StreamObserver<Identity> caller) {
      Metadata trailers = new Metadata();
      trailers.put(ID, id);
      String why = node + " is about to create the cluster";
      caller.onError(Status.FAILED_PRECONDITION.withDescription(why).asRuntimeException(trailers));
    }
  }

  /** Withdraws the claim, and returns when the port is free. It can be announced again. */
  @Override
  public void close() {
    Server listening = server;
    server = null;
    if (listening != null) {
      try {
        listening.shutdownNow().awaitTermination();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
