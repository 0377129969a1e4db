package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Frame;
import io.raftlessons.wire.TcpAnswer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Bad clients, bad peers and slow name servers must cost only their own connection. */
@Tag("slow")
@Tag("release")
@Timeout(120)
class TcpFaultsTest extends NetworkFixture {
  private static final StreamHeader HELLO = hello(StreamHeader.VERSION, "x", "b", "127.0.0.1:1");

  /** Longer than any test, so that a closed connection cannot be the result of a timeout. */
  private static final Duration NEVER = Duration.ofHours(1);

  @Override
  NetworkTransport create(GrpcOptions options) {
    return new TcpTransport(options.tcp());
  }

  private NetworkTransport startPatient(String id) {
    return start(options(id).alive(Duration.ofSeconds(1), NEVER));
  }

  private NetworkTransport startImpatient(String id) {
    return start(options(id).alive(Duration.ofMillis(50), Duration.ofMillis(500)));
  }

  /** Asserts that a new peer can still reach the server b. */
  private void assertServes(NetworkTransport b) {
    List<Envelope> received = collect(b);
    NetworkTransport a = start("a");
    a.addPeer("b", b.advertisedAddress());
    await()
        .atMost(SOON)
        .until(
            () -> {
              a.send(message("a", "b", 1));
              return received.contains(message("a", "b", 1));
            });
  }

  private static Frame frame(Envelope envelope) {
    return Frame.newBuilder().addEnvelopes(envelope).build();
  }

  @Test
  void garbageClosesOnlyItsOwnConnection() throws Exception {
    NetworkTransport b = startPatient("b");
    NetworkTransport c = startPatient("c");
    connect(c, "b", b);
    try (RawClient http = new RawClient(b)) {
      http.write(new byte[] {'G', 'E', 'T', ' ', '/'});
      http.awaitClose();
    }
    for (byte[] garbage :
        List.of(
            RawClient.number(-1),
            RawClient.number(Integer.MAX_VALUE),
            RawClient.framed(new byte[] {-1, -1}))) {
      try (RawClient before = new RawClient(b);
          RawClient after = RawClient.greeting(b, HELLO)) {
        before.write(RawClient.number(FramedSocket.MAGIC));
        before.write(garbage);
        after.write(garbage);
        before.awaitClose();
        after.awaitClose();
      }
    }
    assertServes(b);
    assertThat(stat(c, "peer.b.connects")).isEqualTo(1);
  }

  @Test
  void clientWithoutHandshakeMayNotAnnounceALargeMessage() throws Exception {
    try (RawClient client = new RawClient(startPatient("b"))) {
      client.write(RawClient.number(FramedSocket.MAGIC));
      client.write(RawClient.number(FramedSocket.MAX_HANDSHAKE_BYTES + 1));
      client.awaitClose();
    }
  }

  @Test
  void framesArriveWhereverTheyAreCut() throws IOException {
    NetworkTransport b = startPatient("b");
    List<Envelope> received = collect(b);
    List<Envelope> sent = new ArrayList<>();
    SimRandom random = new SimRandom(1);
    try (RawClient client = RawClient.greeting(b, HELLO)) {
      for (int i = 0; i < 200; i++) {
        sent.add(message("x", "b", i, random.nextInt(1 << (1 + random.nextInt(20)))));
        byte[] bytes = RawClient.framed(frame(sent.get(i)));
        for (int at = 0, end; at < bytes.length; at = end) {
          end = Math.min(bytes.length, at + 1 + random.nextInt(1 << random.nextInt(18)));
          client.write(Arrays.copyOfRange(bytes, at, end));
        }
      }
      await().atMost(SOON).until(() -> received.size() == sent.size());
    }
    assertThat(received).isEqualTo(sent);
  }

  @Test
  void damagedFrameEndsOnlyItsOwnStream() throws Exception {
    NetworkTransport b = startPatient("b");
    SimRandom random = new SimRandom(1);
    int ended = 0;
    for (int i = 0; i < 200; i++) {
      byte[] bytes = frame(message("x", "b", i, 5)).toByteArray();
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      try (RawClient client = RawClient.greeting(b, HELLO)) {
        client.write(RawClient.framed(bytes));
        try {
          Frame.parseFrom(bytes);
        } catch (InvalidProtocolBufferException malformed) {
          client.awaitClose();
          ended++;
        }
      }
    }
    assertThat(ended).isGreaterThan(50);
    assertServes(b);
  }

  @Test
  void silentClientsAreClosedAndTheirHalfFramesAreNotDelivered() throws Exception {
    NetworkTransport b = startImpatient("b");
    try (RawClient mute = new RawClient(b);
        RawClient half = RawClient.greeting(b, HELLO)) {
      byte[] bytes = RawClient.framed(frame(message("x", "b", 1, 1000)));
      half.write(Arrays.copyOf(bytes, bytes.length - 1));
      mute.awaitClose();
      half.awaitClose();
    }
    assertThat(stat(b, "received")).isZero();
    assertServes(b);
  }

  @Test
  void senderWithoutMessagesKeepsItsConnection() throws Exception {
    NetworkTransport a = startPatient("a");
    NetworkTransport b = start(options("b").alive(Duration.ofMillis(50), Duration.ofSeconds(1)));
    connect(a, "b", b);
    for (int timeouts = 0; timeouts < 2; timeouts++) {
      try (RawClient silent = RawClient.greeting(b, HELLO)) {
        silent.awaitClose();
      }
    }
    assertThat(stat(a, "peer.b.connected")).isEqualTo(1);
    assertThat(stat(a, "peer.b.connects")).isEqualTo(1);
  }

  @Test
  void idleClientsDoNotLockOutAPeer() throws Exception {
    NetworkTransport b = startPatient("b");
    List<RawClient> idle = new ArrayList<>();
    try {
      for (int i = 0; i <= TcpListener.MAX_WITHOUT_STREAM; i++) {
        idle.add(new RawClient(b));
      }
      idle.get(0).awaitClose();
      assertServes(b);
    } finally {
      for (RawClient client : idle) {
        client.close();
      }
    }
  }

  @Test
  void peerThatAcceptsAndNeverReadsFillsOnlyItsOwnQueue() throws IOException {
    NetworkTransport c = start(options("c").queue(50, 5 << 20).alive(Duration.ofSeconds(1), NEVER));
    NetworkTransport b = startPatient("b");
    AtomicLong atB = new AtomicLong();
    b.handle(message -> atB.incrementAndGet());
    connect(c, "b", b);
    try (ServerSocket port = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      c.addPeer("x", "127.0.0.1:" + port.getLocalPort());
      try (Socket deaf = port.accept()) {
        deaf.getOutputStream().write(RawClient.number(FramedSocket.MAGIC));
        deaf.getOutputStream()
            .write(
                RawClient.framed(
                    TcpAnswer.newBuilder()
                        .setProcess(1)
                        .setContent(StreamHeader.CONTENT_VERSION)
                        .build()));
        await().atMost(SOON).until(() -> stat(c, "peer.x.connected") == 1);
        // Each round trip to b lets the thread empty the queue to x as far as the socket allows.
        for (long round = 1; round <= 100; round++) {
          c.send(message("c", "x", round, 1 << 20));
          c.send(message("c", "b", round));
          long expected = round;
          await()
              .pollInSameThread()
              .pollInterval(Duration.ofMillis(1))
              .atMost(SOON)
              .until(() -> atB.get() == expected);
        }
        assertThat(stat(c, "peer.x.queued")).isEqualTo(4);
        assertThat(stat(c, "peer.x.dropped")).isGreaterThan(50);
      }
    }
  }

  @Test
  void nameThatIsNotResolvedDelaysNoOtherPeerAndNeedsOneThread() throws IOException {
    CompletableFuture<Boolean> answered = new CompletableFuture<>();
    AtomicInteger lookups = new AtomicInteger();
    HostResolver.Lookup lookup =
        host -> {
          if (host.equals("unknown.test")) {
            throw new UnknownHostException(host);
          }
          if (host.equals("slow.test")) {
            lookups.incrementAndGet();
            answered.join();
          }
          return new InetAddress[] {InetAddress.getLoopbackAddress()};
        };
    NetworkTransport b = start("b");
    NetworkTransport c = start("c");
    TcpOptions impatient =
        options("a").alive(Duration.ofMillis(20), Duration.ofSeconds(1)).build().tcp();
    try (TcpTransport a = new TcpTransport(impatient, lookup)) {
      a.start();
      a.addPeer("b", "slow.test:" + b.port());
      a.addPeer("x", "unknown.test:1");
      connect(a, "c", c);
      for (long attempts = 1; attempts <= 2; attempts++) {
        long dropped = attempts;
        a.send(message("a", "b", 1));
        await().atMost(SOON).until(() -> stat(a, "peer.b.dropped") == dropped);
      }
      assertThat(lookups).hasValue(1);

      answered.complete(true);
      await().atMost(SOON).until(() -> stat(a, "peer.b.connected") == 1);
      assertThat(stat(a, "peer.x.connects")).isZero();
    } finally {
      answered.complete(true);
    }
  }

  @Test
  void portIsFreeAfterTheCloseAlthoughALoopStillUsesTheThread() {
    NetworkTransport b = start("b");
    NetworkLoop loop = b.loop("raft").orElseThrow();
    int port = b.port();
    connect(start("c"), "b", b);
    b.close();
    try {
      assertServes(start(options("b").bind("127.0.0.1", port)));
    } finally {
      loop.close();
    }
  }
}
