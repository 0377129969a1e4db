package io.raftlessons.cluster.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.config.MemoryBudget;
import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.log.wire.Room;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the leader of a partition says about the room, on a node with the base heap. */
class KeyCapacityTest {
  private static final long MIB = 1 << 20;

  private long data;
  private long running;
  private long ended;
  private long count;
  private final KeyCapacity keys =
      new KeyCapacity("node-1", Duration.ofHours(1), () -> count, Long.MAX_VALUE);
  private final Capacity capacity =
      new Capacity(
          "node-1",
          new MemoryBudget(247 * MIB),
          new Capacity.State(
              () -> data + running + ended, () -> running, () -> ended, () -> 0, () -> 0, 3),
          keys,
          0);

  private Room room() {
    capacity.use(RuleLevel.LATEST);
    return capacity.room(1);
  }

  @Test
  void defaultHeapHoldsHalfAMillionKeysBesideAllOutputsAndWarnsBeforeItRefuses() {
    data = 45 * MIB;
    count = 480_000;
    assertThat(capacity.keyWarning()).isEmpty();
    count = 600_000;
    assertThat(capacity.keyWarning().orElseThrow()).contains("95 % full", "idempotency-retention");
    assertThat(room().getRefuseKeys()).isFalse();
    count = 620_000;
    assertThat(room().getRefuseKeys()).isTrue();
    assertThat(room().getRefuseKeysOfHandlers()).isFalse();
    assertThat(capacity.warning()).isEmpty();
  }

  @Test
  void keysAreRefusedBeforeTheyFillTheRoomForData() {
    for (data = 0; data < 92 * MIB; data += MIB) {
      for (count = 0; !room().getRefuseKeys(); count += 5_000) {
        assertThat(room().getRefuseData()).as("%s bytes, %s keys", data, count).isFalse();
      }
    }
  }

  @Test
  void handlersKeepTheirRoomForKeysWhenTheDataGrows() {
    count = 300_000;
    data = 88 * MIB;
    assertThat(room().getRefuseKeys()).isTrue();
    assertThat(room().getRefuseKeysOfHandlers()).isFalse();
  }

  @Test
  void outputsShrinkBeforeTheyFillTheClusterButNotForABacklogOfCalls() {
    data = 40 * MIB;
    running = 60 * MIB;
    assertThat(room().getShrinkOutputs()).isFalse();
    data = 85 * MIB;
    running = 0;
    assertThat(room().getShrinkOutputs()).isTrue();
    assertThat(room().getRefuseData()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(longs = {48, 64, 100, 247, 4_096})
  void endedCallsLeaveTheWholeRoomForKeysAndCauseNoWarningWithAnyHeap(long heap) {
    Capacity.State state =
        new Capacity.State(() -> ended, () -> 0, () -> ended, () -> 0, () -> 0, 3);
    Capacity sized = new Capacity("node-1", new MemoryBudget(heap * MIB), state, keys, 0);
    for (count = 0; sized.keyRatio() < 1; count += 20 * heap) {
      ended = sized.room(1).getOutputBytes();
      assertThat(sized.ratio()).as("with %s keys", count).isBetween(0.7, 0.76);
    }
    long withOutputs = count;
    ended = 0;
    assertThat(sized.keyRatio()).as("with %s keys", withOutputs).isGreaterThanOrEqualTo(1);
  }

  @Test
  void endedCallsGiveWayToRunningOnesButKeepSomeRoomInAFullCluster() {
    running = 80 * MIB;
    assertThat(room().getOutputBytes()).isBetween(8 * MIB, 9 * MIB);
    assertThat(room().getPinnedBytes()).isGreaterThan(80 * MIB);
    data = 200 * MIB;
    assertThat(room().getOutputBytes()).isBetween(4 * MIB, 5 * MIB);
  }

  @Test
  void longestRetentionOfAllMembersApplies() {
    keys.retentionsChanged("{\"node-1\":1000,\"node-2\":7200000,\"removed\":9000000}");
    assertThat(keys.retention(List.of("node-1", "node-2"))).isEqualTo(7_200_000);
    assertThat(keys.retention(List.of("node-1"))).as("its own setting").isEqualTo(3_600_000);
  }

  @Test
  void firstRecordOfANodeHasTheRulesOfVersion017AndRefusesDataIfTheClusterIsFull() {
    data = 200 * MIB;
    Room first = capacity.room(1);
    assertThat(RuleLevel.of(first)).isEqualTo(RuleLevel.V0_17);
    assertThat(first.getRefuseData()).isTrue();
  }
}
