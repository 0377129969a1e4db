package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Forward;
import io.raftlessons.wire.RequestVote;
import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.Store;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Both transports on a link that stalls in the middle of a large message. */
class ControlLaneTest {
  @Test
  void smallCallOfTheRaftGroupOvertakesButTheQuestionAboutItDoesNot() {
    Forward call = Forward.newBuilder().setQuery(ByteString.copyFromUtf8("chain")).build();
    assertThat(overtakes(call.toBuilder())).isTrue();
    assertThat(overtakes(call.toBuilder().setAsksUpTo(1))).isFalse();
    assertThat(overtakes(call.toBuilder().setGroup(1))).isFalse();
    assertThat(overtakes(call.toBuilder().setQuery(ByteString.copyFrom(new byte[5_000]))))
        .isFalse();
  }

  private static boolean overtakes(Forward.Builder call) {
    return ControlLane.overtakes(Envelope.newBuilder().setForward(call).build());
  }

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
  }

  abstract static class Contract extends NetworkFixture {
    private static final int ALLOWED_BYTES = 256 << 10;
    private static final int QUEUE_MESSAGES = 1_000;
    private static final Duration POLL = Duration.ofMillis(5);
    private static final Envelope LARGE = message("a", "b", 1, 2 << 20);
    private static final Envelope VOTE =
        message("a", "b", 2).toBuilder().setRequestVote(RequestVote.getDefaultInstance()).build();
    private static final Envelope QUESTION =
        message("a", "b", 3).toBuilder()
            .setAppendEntries(AppendEntries.newBuilder().setPrevLogIndex(1).setReadRound(7))
            .build();
    private static final Envelope EMPTY_STORE =
        message("a", "b", 4).toBuilder()
            .setSegmentMessage(SegmentMessage.newBuilder().setStore(Store.newBuilder().setFirst(1)))
            .build();

    private NetworkTransport a;
    private GatedProxy proxy;
    private final List<Envelope> received = new CopyOnWriteArrayList<>();

    private void connectThroughProxy(Duration aliveTimeout) throws IOException {
      Duration interval = Duration.ofMillis(100);
      a = start(options("a").queue(QUEUE_MESSAGES, 64 << 20).alive(interval, aliveTimeout));
      NetworkTransport b = start(options("b").alive(interval, aliveTimeout));
      b.handle(received::add);
      proxy = new GatedProxy(b.port(), ALLOWED_BYTES);
      a.addPeer("b", proxy.address());
      until(() -> stat(a, "peer.b.control.connected") == 1);
    }

    private static void until(Callable<Boolean> condition) {
      await().pollInterval(POLL).atMost(SOON).until(condition);
    }

    private void sendLargeMessageUntilVoteOvertakes() {
      a.send(LARGE);
      until(
          () -> {
            a.send(VOTE);
            return received.contains(VOTE);
          });
    }

    @AfterEach
    void closeProxy() throws IOException {
      proxy.close();
    }

    @Test
    void heartbeatOvertakesABacklogAndTheQuestionStaysBehindTheData() throws IOException {
      connectThroughProxy(SOON);
      sendLargeMessageUntilVoteOvertakes();
      a.send(QUESTION);
      Envelope heartbeat = ControlLane.heartbeatFor(QUESTION).orElseThrow();
      until(() -> received.contains(heartbeat));
      assertThat(received).doesNotContain(LARGE, QUESTION);

      proxy.allow(4 << 20);
      until(() -> received.contains(QUESTION));
      assertThat(received).containsSubsequence(heartbeat, LARGE, QUESTION).containsOnlyOnce(LARGE);
    }

    @Test
    void controlLaneIsUnusedOnceTheBacklogHasArrived() throws IOException {
      connectThroughProxy(SOON);
      sendLargeMessageUntilVoteOvertakes();
      proxy.allow(4 << 20);
      a.send(QUESTION);
      until(() -> received.contains(QUESTION));
      long ordinary = stat(a, "peer.b.sent");
      until(
          () -> {
            a.send(VOTE);
            return stat(a, "peer.b.sent") > ordinary;
          });
    }

    @Test
    void emptyMessagesDoNotFillTheQueueBehindABacklog() throws IOException {
      connectThroughProxy(SOON);
      sendLargeMessageUntilVoteOvertakes();
      // No socket buffer holds these 30 MiB, so all later messages stay in the queue.
      Collections.nCopies(15, LARGE).forEach(a::send);
      Collections.nCopies(2 * QUEUE_MESSAGES, QUESTION).forEach(a::send);
      Collections.nCopies(2 * QUEUE_MESSAGES, EMPTY_STORE).forEach(a::send);
      a.send(LARGE);
      assertThat(stat(a, "peer.b.dropped")).isZero();
    }

    @Test
    void brokenControlLaneIsOpenedAgainBeforeItIsNeeded() throws IOException {
      connectThroughProxy(SOON);
      proxy.breakNewest();
      until(() -> stat(a, "peer.b.control.connects") == 2);
      assertThat(stat(a, "peer.b.connects")).isEqualTo(1);
    }

    @Test
    @Tag("slow")
    @Tag("release")
    void frameThatTakesLongerThanTheAliveTimeoutDoesNotBreakItsConnection() throws IOException {
      connectThroughProxy(Duration.ofSeconds(1));
      a.send(LARGE);
      // The rest of the message takes at least 112 steps of 25 ms.
      await()
          .pollInterval(Duration.ofMillis(25))
          .atMost(SOON)
          .until(
              () -> {
                proxy.allow(16 << 10);
                return received.contains(LARGE);
              });
      assertThat(stat(a, "peer.b.connects")).isEqualTo(1);
    }
  }
}
