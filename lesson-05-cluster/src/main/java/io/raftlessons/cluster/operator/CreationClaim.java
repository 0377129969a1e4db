package io.raftlessons.cluster.operator;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.raftlessons.cluster.operator.wire.OperatorGrpc;
import io.raftlessons.cluster.security.AllowedAccounts;
import io.raftlessons.cluster.security.NodePortGuard;
import io.raftlessons.runtime.PeerTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Tells other nodes that this node is about to create a cluster, so that they create no second one.
 * While the claim is announced, it answers each call at the node's port with an error that contains
 * its id.
 *
 * <p>A node without data can also {@linkplain #listen listen} without a claim. In both cases, the
 * error names the node, so that other nodes can count the nodes without data. Not thread-safe.
 */
public final class CreationClaim implements AutoCloseable {
  private static final Metadata.Key<String> ID =
      Metadata.Key.of("creation-claim", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> EMPTY_NODE =
      Metadata.Key.of("empty-node", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> JOINING_NODE =
      Metadata.Key.of("joining-node", Metadata.ASCII_STRING_MARSHALLER);

  private static final int MAX_CALLS_PER_CONNECTION = 16;

  private final String node;
  private final String id;
  private final InetSocketAddress address;
  private final Optional<PeerTls> tls;
  private final Optional<AllowedAccounts> accounts;

  /** Listens at the node's port; null while the port is free. */
  private @Nullable Server server;

  /** Whether the answers contain the claim. The threads of the server read this field. */
  private volatile boolean isAnnounced;

  /** Whether this node has seen a cluster. The threads of the server read this field. */
  private volatile boolean hasSeenCluster;

  /**
   * @param node the name of this node
   * @param address the address to which the node binds its port for other nodes
   * @param accounts the accounts that the port serves; empty for all
   */
  public CreationClaim(
      String node,
      InetSocketAddress address,
      Optional<PeerTls> tls,
      Optional<AllowedAccounts> accounts) {
    this.node = node;
    this.address = address;
    this.tls = tls;
    this.accounts = accounts;
    id = node + "/" + UUID.randomUUID(); // Two machines may have the same name by mistake.
  }

  /** Returns the id of the claim that has answered a call; empty for all other failures. */
  public static Optional<String> idIn(StatusRuntimeException failure) {
    return Optional.ofNullable(failure.getTrailers()).map(trailers -> trailers.get(ID));
  }

  /** Returns the name of the node that has answered that it has no data; otherwise empty. */
  public static Optional<String> emptyNodeIn(StatusRuntimeException failure) {
    return Optional.ofNullable(failure.getTrailers()).map(trailers -> trailers.get(EMPTY_NODE));
  }

  /**
   * Returns whether a node without data has answered that it waits to join a cluster it has seen.
   */
  public static boolean isFromJoiningNode(StatusRuntimeException failure) {
    return failure.getTrailers() != null && failure.getTrailers().containsKey(JOINING_NODE);
  }

  /** Returns a unique id that begins with the name of the node. */
  public String id() {
    return id;
  }

  public boolean isAnnounced() {
    return isAnnounced;
  }

  /** Answers with the claim at the node's port. */
  public void announce() throws IOException {
    isAnnounced = true;
    listen();
  }

  /** Withdraws the claim, but continues to answer that this node has no data. */
  public void withdraw() {
    isAnnounced = false;
  }

  /**
   * Withdraws the claim for good. The answers no longer count this node among the empty ones,
   * because another node could take that for a permission to create a second cluster.
   */
  public void noteCluster() {
    withdraw();
    hasSeenCluster = true;
  }

  /** Binds the node's port unless it is bound, and answers there that this node has no data. */
  public void listen() throws IOException {
    if (server != null) {
      return;
    }
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(address)
            .directExecutor()
            .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
            .fallbackHandlerRegistry(new Answers());
    tls.ifPresent(own -> builder.sslContext(own.server()));
    NodePortGuard.protect(builder, accounts);
    server = builder.build().start();
  }

  /** Refuses every method alike. A caller would take UNIMPLEMENTED for a final refusal. */
  private final class Answers extends HandlerRegistry {
    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
      // No message is read or sent, so the message types of any method fit.
      return ServerMethodDefinition.create(
          OperatorGrpc.getIdentifyMethod().toBuilder().setFullMethodName(name).build(),
          (call, headers) -> refuse(call));
    }

    private <T> ServerCall.Listener<T> refuse(ServerCall<T, ?> call) {
      Metadata trailers = new Metadata();
      trailers.put(hasSeenCluster ? JOINING_NODE : EMPTY_NODE, node);
      String why = node + " has no data";
      if (isAnnounced) {
        trailers.put(ID, id);
        why = node + " is about to create the cluster";
      }
      call.close(Status.FAILED_PRECONDITION.withDescription(why), trailers);
      return new ServerCall.Listener<>() {};
    }
  }

  /** Withdraws the claim, and returns when the port is free. It can be announced again. */
  @Override
  public void close() {
    withdraw();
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
