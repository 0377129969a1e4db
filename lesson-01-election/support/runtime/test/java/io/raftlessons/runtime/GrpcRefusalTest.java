package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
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
import io.raftlessons.runtime.StreamHeader.Lane;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Frame;
import io.raftlessons.wire.FrameAck;
import io.raftlessons.wire.PeerGrpc;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(120)
class GrpcRefusalTest extends GrpcFixture {
  private final List<Logger> loggers =
      List.of(
          (Logger) LoggerFactory.getLogger(PeerLink.class),
          (Logger) LoggerFactory.getLogger(PeerService.class));
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void record() {
    log.start();
    loggers.forEach(logger -> logger.addAppender(log));
  }

  @AfterEach
  void stopRecording() {
    loggers.forEach(logger -> logger.detachAppender(log));
  }

  @Test
  void serverOfAnotherClusterIsRefusedAndLogsThatOnce() {
    GrpcTransport a =
        start(
            GrpcOptions.builder("a", 0xBEEFL).backoff(Duration.ofMillis(1), Duration.ofMillis(5)));
    GrpcTransport b = start("b");
    List<Envelope> received = collect(b);
    a.addPeer("b", b.advertisedAddress());
    await()
        .atMost(SOON)
        .until(
            () -> {
              a.send(message("a", "b", 1));
              return stat(b, "refused") >= 5;
            });
    assertThat(a.refusals())
        .containsOnlyKeys("b")
        .containsEntry(
            "b", "FAILED_PRECONDITION: server b belongs to another cluster: cafe, not beef");
    assertThat(List.copyOf(log.list)).filteredOn(e -> e.getLevel() == Level.WARN).hasSize(1);
    assertThat(received).isEmpty();
    assertThat(stat(a, "peer.b.connects")).isZero();
  }

  @Test
  void messagesThatNameAnotherClusterAreReportedOnce() {
    GrpcTransport a = start("a");
    GrpcTransport b = start("b");
    List<Envelope> received = collect(b);
    connect(a, "b", b);
    for (int i = 1; i <= 3; i++) {
      a.send(message("a", "b", i).toBuilder().clearCluster().build());
    }
    await().atMost(SOON).until(() -> stat(b, "misdirected") == 3);
    assertThat(received).isEmpty();
    assertThat(warnings())
        .singleElement()
        .asString()
        .startsWith("b drops messages from a: they say cluster 0")
        .contains("its connection says cluster " + CLUSTER);
  }

  @Test
  void largerMessageLimitOfASenderIsReported() {
    GrpcTransport a = start("a");
    GrpcTransport b = start(options("b").maxMessageBytes(100_000));
    connect(a, "b", b);
    assertThat(warnings())
        .containsExactly(
            "a sends messages of up to 4194304 bytes, and b accepts 100000: larger ones are lost."
                + " Set GrpcOptions.maxMessageBytes to the same value on all servers");
  }

  private List<String> warnings() {
    return List.copyOf(log.list).stream()
        .filter(event -> event.getLevel() == Level.WARN)
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  @Test
  void streamForAnotherServerIsRefused() {
    GrpcTransport a = start("a");
    GrpcTransport b = start("b");
    a.addPeer("c", b.advertisedAddress());
    await().atMost(SOON).until(() -> a.refusals().containsKey("c"));
    assertThat(a.refusals().get("c")).contains("this is server b, not c");
    // The transport logs the refusal after it has noted it.
    await()
        .atMost(SOON)
        .until(
            () ->
                List.copyOf(log.list).stream()
                    .anyMatch(e -> e.getFormattedMessage().contains("this is server b, not c")));
  }

  @Test
  void refusalIsClearedWhenThePeerAcceptsAStream() {
    GrpcTransport a = start("a");
    GrpcTransport wrong = start("c");
    int port = wrong.port();
    a.addPeer("b", wrong.advertisedAddress());
    await().atMost(SOON).until(() -> a.refusals().containsKey("b"));
    wrong.close();
    start(options("b").bind("127.0.0.1", port));
    await().atMost(SOON).until(() -> stat(a, "peer.b.connected") == 1);
    assertThat(a.refusals()).isEmpty();
  }

  @Test
  void senderWithTheReceiversIdIsRefused() throws Exception {
    GrpcTransport b = start("b");
    Status status =
        answer(
            b,
            new StreamHeader(
                StreamHeader.VERSION, CLUSTER, "b", "b", "127.0.0.1:1", Lane.MESSAGES, 0));
    assertThat(status.getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
    assertThat(status.getDescription())
        .contains("the id b already belongs to the server that was called");
    assertThat(stat(b, "learned")).isZero();
  }

  @Test
  void unknownProtocolVersionIsRefused() throws Exception {
    Status status =
        answer(
            start("b"), new StreamHeader("2", CLUSTER, "a", "b", "127.0.0.1:1", Lane.MESSAGES, 0));
    assertThat(status.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(status.getDescription()).contains("unknown protocol version 2");
  }

  @Test
  void malformedStreamHeaderIsRefused() throws Exception {
    GrpcTransport b = start("b");
    Status address =
        answer(
            b,
            new StreamHeader(
                StreamHeader.VERSION, CLUSTER, "a", "b", "unix:/tmp/socket", Lane.MESSAGES, 0));
    assertThat(address.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(address.getDescription()).contains("host:port");
    Status id =
        answer(
            b,
            new StreamHeader(
                StreamHeader.VERSION, CLUSTER, "", "b", "127.0.0.1:1", Lane.MESSAGES, 0));
    assertThat(id.getDescription()).contains("1 to 128 characters");
    Status nothing = answer(b, new Metadata());
    assertThat(nothing.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(nothing.getDescription()).contains("raft-version");
    assertThat(stat(b, "refused")).isEqualTo(3);
  }

  @Test
  void envelopeThatContradictsItsStreamIsDropped() {
    GrpcTransport a = start("a");
    GrpcTransport b = start("b");
    List<Envelope> received = collect(b);
    connect(a, "b", b);
    a.send(message("x", "b", 1));
    a.send(message("a", "b", 2).toBuilder().setCluster(1).build());
    a.send(message("a", "b", 3));
    await().atMost(SOON).until(() -> !received.isEmpty());
    assertThat(received).containsExactly(message("a", "b", 3));
    assertThat(stat(b, "misdirected")).isEqualTo(2);
  }

  @Test
  void newerStreamOfAPeerReplacesTheOldOne() {
    GrpcTransport b = start("b");
    List<Envelope> received = collect(b);
    // The old server must not reconnect at once, or its stream would replace the newer one in turn.
    GrpcTransport old = start(options("a").backoff(Duration.ofSeconds(5), Duration.ofSeconds(5)));
    connect(old, "b", b);
    GrpcTransport newer = start("a");
    connect(newer, "b", b);
    String refusal = await().atMost(SOON).until(() -> old.refusals().get("b"), Objects::nonNull);
    assertThat(refusal).contains("a newer stream of a took its place");
    assertThat(received).isEmpty();
  }

  /** If both processes were accepted, each would replace the other's stream again and again. */
  @Test
  void secondProcessWithTheIdOfAPeerIsRefusedWhileThePeerAnswers() {
    GrpcTransport a = start("a");
    GrpcTransport b = start("b");
    List<Envelope> received = collect(b);
    connect(a, "b", b);
    connect(b, "a", a);
    await()
        .atMost(SOON)
        .until(() -> stat(a, "peer.b.connected") + stat(b, "peer.a.connected") == 2);
    GrpcTransport copy = start("a");
    copy.addPeer("b", b.advertisedAddress());
    String refusal = await().atMost(SOON).until(() -> copy.refusals().get("b"), Objects::nonNull);
    assertThat(refusal)
        .contains("server a answers at " + a.advertisedAddress())
        .endsWith("If it runs on a copy of the disk of a, stop it");
    assertThat(b.copies()).containsExactly(Map.entry("a", copy.advertisedAddress()));
    copy.send(message("a", "b", 1));
    a.send(message("a", "b", 2));
    await().atMost(SOON).until(() -> !received.isEmpty());
    assertThat(received).containsExactly(message("a", "b", 2));
  }

  /**
   * Answers go to the address that was added, so the server could not answer messages from another
   * address.
   */
  @Test
  void peerAtANewAddressIsRefusedUntilThatAddressIsAdded() {
    GrpcTransport a = start("a");
    GrpcTransport b = start("b");
    connect(b, "a", a);
    a.close();
    await().atMost(SOON).until(() -> stat(b, "peer.a.connected") == 0);
    GrpcTransport moved = start("a");
    moved.addPeer("b", b.advertisedAddress());
    await().atMost(SOON).until(() -> stat(b, "refused") > 1);
    assertThat(stat(moved, "peer.b.connected")).isZero();
    b.addPeer("a", moved.advertisedAddress());
    await().atMost(SOON).until(() -> stat(moved, "peer.b.connected") == 1);
  }

  /** Each peer was added as localhost, but advertises 127.0.0.1. */
  @Test
  void peersConnectAlthoughTheyAdvertiseOtherNamesThanWereAdded() {
    GrpcTransport a = start("a");
    GrpcTransport b = start("b");
    a.addPeer("b", "localhost:" + b.port());
    b.addPeer("a", "localhost:" + a.port());
    await()
        .atMost(SOON)
        .until(() -> stat(a, "peer.b.connected") + stat(b, "peer.a.connected") == 2);
  }

  @Test
  void serverOfAnEarlierVersionIsRefusedWhenThatIsRequested() throws Exception {
    GrpcTransport b = start("b");
    Metadata earlier =
        new StreamHeader(StreamHeader.VERSION, CLUSTER, "a", "b", "127.0.0.1:1", Lane.MESSAGES, 0)
            .toMetadata();
    earlier.removeAll(Metadata.Key.of("raft-content", Metadata.ASCII_STRING_MARSHALLER));
    CompletableFuture<Status> open = open(b, earlier);
    await().atMost(SOON).until(() -> stat(b, "learned") == 1);
    assertThat(open).isNotDone();

    b.refuseEarlierVersions("upgrade it");
    assertThat(open.get(20, TimeUnit.SECONDS).getDescription()).isEqualTo("upgrade it");
    assertThat(answer(b, earlier).getDescription()).isEqualTo("upgrade it");
    GrpcTransport current = start("c");
    connect(current, "b", b);
  }

  @Test
  void nothingIsSentToAPeerOfAnEarlierVersionWhenThatIsRequested() throws Exception {
    AtomicLong frames = new AtomicLong();
    Server earlier = earlierServer(frames);
    try {
      GrpcTransport a = start("a");
      a.addPeer("b", "127.0.0.1:" + earlier.getPort());
      await().atMost(SOON).until(() -> a.earlierPeers().contains("b"));
      a.send(message("a", "b", 1));
      await().atMost(SOON).until(() -> frames.get() == 1);

      a.refuseEarlierVersions("upgrade it");
      await().atMost(SOON).until(() -> stat(a, "peer.b.connected") == 0);
      a.send(message("a", "b", 2));
      await()
          .atMost(SOON)
          .until(() -> warnings().stream().anyMatch(line -> line.endsWith("upgrade it")));
      // The message is dropped when a connection attempt that was in progress is refused, too.
      await().atMost(SOON).until(() -> stat(a, "peer.b.dropped") == 1);
      assertThat(frames).hasValue(1);
      assertThat(a.currentPeers()).isEmpty();
    } finally {
      earlier.shutdownNow();
    }
  }

  /** Starts a server that accepts streams like the first release: without any headers. */
  private static Server earlierServer(AtomicLong frames) throws IOException {
    ServerCallHandler<Frame, FrameAck> accept =
        (call, headers) -> {
          call.sendHeaders(new Metadata());
          call.sendMessage(FrameAck.getDefaultInstance());
          call.request(10);
          return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Frame frame) {
              frames.incrementAndGet();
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

  @Test
  void peersThatAnswerAreKnownToHaveTheCurrentVersion() {
    GrpcTransport a = start("a");
    GrpcTransport b = start("b");
    connect(a, "b", b);
    assertThat(a.currentPeers()).containsExactly("b");
    assertThat(a.earlierPeers()).isEmpty();
    b.close();
    await().atMost(SOON).until(() -> a.currentPeers().isEmpty());
    assertThat(a.earlierPeers()).isEmpty();
  }

  private static Status answer(GrpcTransport transport, StreamHeader hello) throws Exception {
    return answer(transport, hello.toMetadata());
  }

  private static Status answer(GrpcTransport transport, Metadata headers) throws Exception {
    return open(transport, headers).get(20, TimeUnit.SECONDS);
  }

  /** Opens a stream. The future completes when the transport closes it. */
  private static CompletableFuture<Status> open(GrpcTransport transport, Metadata headers) {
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
