package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Both transports on a link that loses large packets, as a wrong MTU makes it do. */
@Tag("slow")
class StalledLinkTest {
  @Nested
  class OverTcp extends Contract {
    @Override
    NetworkTransport create(GrpcOptions options) {
      return new TcpTransport(options.tcp());
    }
  }

  @Nested
  class OverGrpc extends Contract {
    @Override
    NetworkTransport create(GrpcOptions options) {
      return new GrpcTransport(options);
    }

    /** Linux lowers the segment size only of a connection that has lost packets for seconds. */
    @Test
    void probeThatStandsStillForLongerThanTheTimeoutEndsTheStall() throws IOException {
      // Reports are rarer than checks, as they are by default.
      connectThroughProxy(TIMEOUT.dividedBy(3), 12 << 10);
      a.send(message("a", "b", 1, 20 << 10));
      until(() -> stat(a, "peer.b.connects") == 2);
      await()
          .during(TIMEOUT.multipliedBy(2))
          .atMost(SOON)
          .until(() -> stat(a, "peer.b.connects") == 2);
      until(() -> a.stalledLinks().equals(FROM_A_TO_B));

      proxy.allow(256 << 10);
      until(() -> a.stalledLinks().isEmpty());
      a.send(LARGE);
      until(() -> received.contains(LARGE));
      assertThat(stat(a, "peer.b.connects")).isEqualTo(2);
    }
  }

  abstract static class Contract extends NetworkFixture {
    private static final Duration INTERVAL = Duration.ofMillis(100);
    static final Duration TIMEOUT = Duration.ofSeconds(1);
    static final Envelope LARGE = message("a", "b", 1, 3_000);
    static final List<StalledLink> FROM_A_TO_B = List.of(new StalledLink("a", "b"));

    private final CapturedLog log = new CapturedLog(PeerLanes.class).muted();
    NetworkTransport a;
    private NetworkTransport b;
    GatedProxy proxy;
    List<Envelope> received;

    void connectThroughProxy(Duration interval, int bytesPerConnection) throws IOException {
      a = start(options("a").alive(interval, TIMEOUT));
      b = start(options("b").alive(interval, TIMEOUT));
      received = collect(b);
      proxy = new GatedProxy(b.port(), bytesPerConnection);
      a.addPeer("b", proxy.address());
      connect(b, "a", a);
      until(() -> stat(a, "peer.b.control.connected") == 1);
    }

    @AfterEach
    void closeProxy() throws IOException {
      proxy.close();
      log.close();
    }

    static void until(Callable<Boolean> condition) {
      await().pollInterval(Duration.ofMillis(10)).atMost(SOON).until(condition);
    }

    @Test
    void stalledLinkIsReportedAtBothEndsAndCarriesSmallMessagesUntilItIsRepaired()
        throws IOException {
      connectThroughProxy(INTERVAL, 256 << 10);
      proxy.losePacketsAbove(1_400);
      a.send(LARGE);
      until(() -> b.stalledLinks().equals(FROM_A_TO_B));
      assertThat(a.stalledLinks()).isEqualTo(FROM_A_TO_B);
      assertThat(a.unreachable().get("b")).contains("large messages do not arrive");

      // In one frame, these messages would stall the control lane, too.
      List<Envelope> small =
          LongStream.range(1, 100).mapToObj(term -> message("a", "b", term, 200)).toList();
      a.send(LARGE);
      small.forEach(a::send);
      until(() -> received.equals(small));

      proxy.losePacketsAbove(Integer.MAX_VALUE);
      until(() -> b.stalledLinks().isEmpty());
      a.send(LARGE);
      until(() -> received.contains(LARGE));
      assertThat(log.warnings()).singleElement().asString().contains("from a do not arrive at b");
    }

    @Test
    void lostChunkIsReportedAndTheQuestionBehindItArrives() throws IOException {
      connectThroughProxy(INTERVAL, 256 << 10);
      proxy.losePacketsAbove(1_400);
      a.send(chunk("a", "b", 20_000));
      until(() -> a.stalledLinks().equals(FROM_A_TO_B));

      Envelope question = chunk("a", "b", 0);
      a.send(question);
      until(() -> received.contains(question));
    }

    /** The end of the message takes three times the timeout, and is less than a frame of HTTP/2. */
    @Test
    void linkOnWhichFewBytesMoveIsNotStalled() throws IOException {
      connectThroughProxy(INTERVAL, 256 << 10);
      Envelope message = message("a", "b", 1, 268 << 10);
      a.send(message);
      await()
          .pollInterval(TIMEOUT.dividedBy(4))
          .atMost(SOON)
          .until(
              () -> {
                proxy.allow(1 << 10);
                return received.contains(message);
              });
      assertThat(stat(a, "peer.b.connects")).isEqualTo(1);
      assertThat(log.messages()).isEmpty();
    }

    @Test
    void thinLinkWhoseConnectionBreaksDuringALongMessageIsNotStalled() throws IOException {
      // Reports are so rare that each one shows further bytes, even on a busy machine.
      connectThroughProxy(TIMEOUT.dividedBy(2), 2 << 10);
      Envelope slow = message("a", "b", 1, 8 << 10);
      Envelope interrupted = message("a", "b", 2, 100 << 10);
      a.send(slow);
      until(() -> stat(a, "peer.b.sent") == 1);
      a.send(interrupted);
      trickleUntil(() -> received.contains(slow)); // This takes longer than the timeout.

      proxy.breakOldest();
      trickleUntil(() -> stat(a, "peer.b.connects") == 2);
      a.send(LARGE);
      trickleUntil(() -> received.contains(LARGE));
      assertThat(log.messages()).isEmpty();
    }

    /** Lets each connection carry at most 4 kB per second until a condition holds. */
    private void trickleUntil(Callable<Boolean> condition) {
      until(
          () -> {
            proxy.allow(40);
            return condition.call();
          });
    }
  }
}
