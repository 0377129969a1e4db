package io.raftlessons.replication.keyvalue;

import static io.raftlessons.replication.keyvalue.KeyValueCommands.add;
import static io.raftlessons.replication.keyvalue.KeyValueCommands.put;
import static io.raftlessons.replication.keyvalue.KeyValueCommands.withIdempotencyKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.raftlessons.replication.StateMachine.Command;
import io.raftlessons.replication.keyvalue.KeyValueMachine.Limits;
import io.raftlessons.replication.keyvalue.KeyValuePartitions.Division;
import io.raftlessons.replication.keyvalue.wire.Request;
import io.raftlessons.runtime.Heap;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the estimated heap of a partition with the size of its objects. */
@Tag("slow")
@Tag("release")
class HeapBytesTest {
  private static final Limits LIMITS =
      new Limits(1_000, 200_000, 1_000, 1_000, 200_000, 100, 1 << 20, 1L << 30);

  private final KeyValuePartitions machine =
      new KeyValuePartitions(new Division(1, 0), new KeyValueMachine(LIMITS), LIMITS);
  private final long session;
  private long lsn;

  HeapBytesTest() {
    byte[] begin =
        KeyValueCommands.inSession(put(KeyValuePartitions.chainKey(0, 0), "{}"), 1, 1, 1);
    machine.apply(
        List.of(new Command(1, 0, KeyValueCommands.openSession()), new Command(2, 0, begin)));
    session = open();
  }

  @Test
  void keyWithValueOf100BytesNeedsAtMost180Bytes() {
    int count = 100_000;
    String value = "1".repeat(100);
    for (int i = 0; i < count; i++) {
      send(put("key-" + i, value));
    }
    long measured = assertEstimateMatches();
    assertThat(measured / count).isLessThanOrEqualTo(180);
  }

  @Test
  void estimateMatchesHeapOfSmallValues() {
    for (int i = 0; i < 100_000; i++) {
      send(put("key-" + i, "1"));
    }
    assertEstimateMatches();
  }

  @Test
  void estimateMatchesHeapOfLargeValues() {
    for (int i = 0; i < 500; i++) {
      send(put("key-" + i, "1".repeat(100_000)));
    }
    assertEstimateMatches();
  }

  @Test
  void estimateMatchesHeapOfSessions() {
    for (int i = 0; i < 100_000; i++) {
      apply(KeyValueCommands.inSession(put("a", "1"), open(), 1, 1));
    }
    assertEstimateMatches();
  }

  @Test
  void estimateMatchesHeapOfIdempotencyKeys() {
    for (int i = 0; i < 100_000; i++) {
      send(withIdempotencyKey(add("a", 1), "7f1a2b3c-0000-4000-8000-" + (100_000_000_000L + i)));
    }
    assertEstimateMatches();
  }

  /** Returns the measured size of the machine in bytes. */
  private long assertEstimateMatches() {
    long measured = Heap.bytesOf(machine);
    assertThat(machine.heapBytes()).isCloseTo(measured, withinPercentage(5));
    return measured;
  }

  private long open() {
    byte[] reply = apply(KeyValueCommands.openSession());
    return KeyValueCommands.reply(reply).getNumber();
  }

  private void send(Request operation) {
    apply(KeyValueCommands.inSession(operation, session, lsn + 1, lsn + 1));
  }

  private byte[] apply(byte[] data) {
    return machine.apply(0, List.of(new Command(++lsn, 0, data))).get(0);
  }
}
