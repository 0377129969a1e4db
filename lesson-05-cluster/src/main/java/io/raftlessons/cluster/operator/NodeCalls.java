package io.raftlessons.cluster.operator;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.stub.ClientCalls;
import io.raftlessons.cluster.operator.wire.IdentifyRequest;
import io.raftlessons.cluster.operator.wire.OperatorGrpc;
import io.raftlessons.runtime.Address;
import io.raftlessons.runtime.PeerTls;
import io.raftlessons.runtime.Reasons;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Sends requests to the gRPC service {@code Operator} of individual nodes, at their ports for other
 * nodes. Thread-safe. Tests override {@link #call}.
 */
public class NodeCalls implements AutoCloseable {
  /** A machine that is off does not refuse a connection, and callers want to ask another node. */
  private static final int CONNECT_MILLIS = 2_000;

  /**
   * Time without data after which a call pings the node. gRPC allows no shorter one. Without pings,
   * calls would use the connection to a machine that has lost its power until TCP gives up.
   */
  private static final int PING_SECONDS = 10;

  /** Shorter than a request looks for a leader, so that the request also tries a new connection. */
  private static final int PING_ANSWER_SECONDS = 3;

  /**
   * The time between two signs of life. A node pings after ten seconds without data, which is the
   * minimum of gRPC, and closes the connection if it still receives nothing.
   */
  private static final Duration ALIVE_INTERVAL = Duration.ofSeconds(1);

  /**
   * How many bytes of a snapshot may be on their way. gRPC begins with 1 MiB, which limits a link
   * with a round trip of 100 ms to less than 10 MB/s.
   */
  private static final int WINDOW_BYTES = 8 << 20;

  private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final Optional<PeerTls> tls;

  /**
   * @param tls the certificate of this node; empty if the nodes do not use TLS
   */
  public NodeCalls(Optional<PeerTls> tls) {
    this.tls = tls;
  }

  /**
   * Sends a request and returns the answers; all methods but {@code ReadSnapshot} have exactly one.
   * This method and the iterator throw a {@link StatusRuntimeException} if the call fails. Its code
   * is {@code FAILED_PRECONDITION} if the node has certainly not received the request.
   *
   * @param address the node's address for other nodes, as "host:port"
   */
  public <Q extends Message, A extends Message> Iterator<A> call(
      String address, MethodDescriptor<Q, A> method, Q request, Duration limit) {
    ManagedChannel channel = channels.computeIfAbsent(address, this::connect);
    // Without this line, a restarted node would be asked only after a delay.
    channel.resetConnectBackoff();
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS);
    Iterator<A> answers =
        ClientCalls.blockingServerStreamingCall(channel, method, options, request);
    try {
      if (!answers.hasNext()) {
        throw Status.INTERNAL.withDescription("the node sent no answer").asRuntimeException();
      }
      return answers;
    } catch (StatusRuntimeException e) {
      if (e.getCause() instanceof ConnectException && channels.remove(address, channel)) {
        // The channel would fail the next call with this error, even if the node is up by then.
        channel.shutdown();
      }
      String reason =
          e.getCause() instanceof ConnectException
              ? Reasons.of(e.getCause())
              : PeerTls.failure(e.getCause());
      throw reason == null
          ? e
          : Status.FAILED_PRECONDITION.withDescription(reason).asRuntimeException();
    }
  }

  /**
   * Sends signs of life to a node during a download. On a thin link, the node's pings wait behind
   * the data, so it would get no answer in time and close the connection.
   */
  void keepAlive(String address, Future<?> download) {
    CompletableFuture.delayedExecutor(ALIVE_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
        .execute(
            () -> {
              if (download.isDone()) {
                return;
              }
              // After a refused connection, there is no channel until the download tries again.
              ManagedChannel channel = channels.get(address);
              if (channel != null) {
                // Any request counts, so its answer and its failure do not matter.
                var unused =
                    OperatorGrpc.newFutureStub(channel)
                        .withDeadlineAfter(ALIVE_INTERVAL)
                        .identify(IdentifyRequest.getDefaultInstance());
              }
              keepAlive(address, download);
            });
  }

  private ManagedChannel connect(String address) {
    Address at = Address.parse(address);
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(Address.withoutBrackets(at.host()), at.port())
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            .withOption(ChannelOption.SO_REUSEADDR, true) // NodePorts gives the reason.
            .initialFlowControlWindow(WINDOW_BYTES)
            .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
            .keepAliveTimeout(PING_ANSWER_SECONDS, TimeUnit.SECONDS)
            .proxyDetector(any -> null);
    return (tls.isPresent() ? builder.sslContext(tls.get().client()) : builder.usePlaintext())
        .build();
  }

  /** Aborts all calls. */
  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
