package io.raftlessons.cluster.log.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.log.LogConfig;
import io.raftlessons.cluster.log.Segment;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.Store;
import io.raftlessons.wire.Stored;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The writer is a, and the node that lags is b. */
class SlowCopiesTest {
  private static final LogConfig CONFIG = LogConfig.defaults();

  private final SlowCopies copies = new SlowCopies(CONFIG);
  private long now;

  private Segment open(long epoch, String writer, String... nodes) {
    TreeMap<String, Long> disks = new TreeMap<>();
    for (String node : nodes) {
      disks.put(node, 1L);
    }
    Segment segment = new Segment("s" + epoch, epoch, 1, writer, 1, disks);
    copies.joinedChain(0, segment);
    return segment;
  }

  private void send(String from, String to, SegmentMessage.Builder body) {
    Envelope.Builder envelope = Envelope.newBuilder().setFrom(from).setTo(to);
    copies.sent(envelope.setSegmentMessage(body.setSegment("s1")).build(), now);
  }

  private void heartbeatAfter(long nanos) {
    now += nanos;
    send("a", "b", SegmentMessage.newBuilder().setStore(Store.getDefaultInstance()));
  }

  private void answer() {
    send("b", "a", SegmentMessage.newBuilder().setStored(Stored.getDefaultInstance()));
  }

  @Test
  void nodeThatCountsMayBeTooSlowOnlyUntilItHasAnOutage() {
    Segment last = open(1, "a", "a", "b");
    for (int i = 0; i < 20; i++) {
      heartbeatAfter(CONFIG.heartbeatNanos());
      answer();
    }
    assertThat(copies.mayBeTooSlow(0, last, "b")).isTrue();
    for (int i = 0; i < 20; i++) {
      heartbeatAfter(CONFIG.heartbeatNanos());
    }
    answer();
    assertThat(copies.mayBeTooSlow(0, last, "b")).isFalse();
  }

  @Test
  void pauseOfTheWriterIsNoOutageOfTheNode() {
    Segment last = open(1, "a", "a", "b");
    answer();
    heartbeatAfter(10 * CONFIG.electionTimeoutNanos());
    assertThat(copies.mayBeTooSlow(0, last, "b")).isTrue();
  }

  @Test
  void missingNodeMayBeTooSlowOnlyAfterTwoOpeningsOfTheSameWriter() {
    open(1, "c", "a", "b", "c");
    assertThat(copies.mayBeTooSlow(0, open(2, "c", "a", "c"), "b")).isFalse();
    assertThat(copies.mayBeTooSlow(0, open(3, "a", "a", "c"), "b")).isFalse();
    assertThat(copies.mayBeTooSlow(0, open(4, "a", "a", "c"), "b")).isTrue();
  }
}
