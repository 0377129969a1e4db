package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.raftlessons.wire.Frame;
import io.raftlessons.wire.FrameAck;
import io.raftlessons.wire.PeerGrpc;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("release")
class GrpcRefusalTest extends HandshakeContract {
  private static final Metadata.Key<String> CONTENT =
      Metadata.Key.of("raft-content", Metadata.ASCII_STRING_MARSHALLER);

  @Override
  NetworkTransport create(GrpcOptions options) {
    return new GrpcTransport(options);
  }

  @Test
  void streamWithoutHeadersIsRefused() throws Exception {
    NetworkTransport b = start("b");
    Status nothing = answer(b, new Metadata());
    assertThat(nothing.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(nothing.getDescription()).contains("raft-version");
  }

  @Test
  void streamThatNamesNoContentVersionIsRefused() throws Exception {
    Metadata headers = GrpcHeaders.of(hello(StreamHeader.VERSION, "a", "b", "127.0.0.1:1"));
    headers.removeAll(CONTENT);
    assertThat(answer(start("b"), headers).getDescription()).contains("before version 0.17");
  }

  @Test
  void nothingIsSentToAPeerBeforeVersion017() throws Exception {
    AtomicLong messages = new AtomicLong();
    Server earlier = serverOfContentVersion(8, messages);
    try {
      NetworkTransport a = start("a");
      a.addPeer("b", "127.0.0.1:" + earlier.getPort());
      a.send(message("a", "b", 1));
      await().atMost(SOON).until(() -> stat(a, "peer.b.dropped") == 1);
      await()
          .atMost(SOON)
          .until(() -> warnings().stream().anyMatch(line -> line.contains("Stop all servers")));
      assertThat(messages).hasValue(0);
      assertThat(a.peersOfRefusedVersions()).containsExactly("b");
    } finally {
      earlier.shutdownNow();
    }
  }

  @Test
  void nothingIsSentToAPeerOfAnEarlierVersionWhenThatIsRequested() throws Exception {
    AtomicLong messages = new AtomicLong();
    Server earlier = serverOfContentVersion(9, messages);
    try {
      NetworkTransport a = start("a");
      a.addPeer("b", "127.0.0.1:" + earlier.getPort());
      await().atMost(SOON).until(() -> a.earlierPeers().contains("b"));
      a.send(message("a", "b", 1));
      await().atMost(SOON).until(() -> messages.get() == 1);

      a.refuseEarlierVersions("upgrade it");
      await().atMost(SOON).until(() -> stat(a, "peer.b.connected") == 0);
      a.send(message("a", "b", 2));
      await()
          .atMost(SOON)
          .until(() -> warnings().stream().anyMatch(line -> line.endsWith("upgrade it")));
      // The message is dropped when a connection attempt that was in progress is refused, too.
      await().atMost(SOON).until(() -> stat(a, "peer.b.dropped") == 1);
      assertThat(messages).hasValue(1);
      assertThat(a.currentPeers()).isEmpty();
    } finally {
      earlier.shutdownNow();
    }
  }

  /** Starts a server that accepts every stream, and counts the messages. */
  private static Server serverOfContentVersion(int content, AtomicLong messages)
      throws IOException {
    ServerCallHandler<Frame, FrameAck> accept =
        (call, headers) -> {
          Metadata answer = new Metadata();
          answer.put(CONTENT, Integer.toHexString(content));
          call.sendHeaders(answer);
          call.sendMessage(FrameAck.getDefaultInstance());
          call.request(10);
          return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Frame frame) {
              messages.addAndGet(frame.getEnvelopesCount());
            }
          };
        };
    return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
        .addService(
            ServerServiceDefinition.builder(PeerGrpc.SERVICE_NAME)
                .addMethod(PeerGrpc.getStreamMethod(), accept)
                .build())
        .build()
        .start();
  }

  @Override
  StreamEnd answer(NetworkTransport transport, StreamHeader hello) throws Exception {
    Status status = answer(transport, GrpcHeaders.of(hello));
    return new StreamEnd(status.getCode().name(), status.getDescription());
  }

  private static Status answer(NetworkTransport transport, Metadata headers) throws Exception {
    return open(transport, headers).get(20, TimeUnit.SECONDS);
  }

  /** Opens a stream. The future completes when the transport closes it. */
  private static CompletableFuture<Status> open(NetworkTransport transport, Metadata headers) {
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", transport.port()).usePlaintext().build();
    CompletableFuture<Status> closed = new CompletableFuture<>();
    ClientCall<Frame, FrameAck> call =
        channel.newCall(PeerGrpc.getStreamMethod(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            closed.complete(status);
          }
        },
        headers);
    call.request(1);
    closed.whenComplete((status, failure) -> channel.shutdownNow());
    return closed;
  }
}
