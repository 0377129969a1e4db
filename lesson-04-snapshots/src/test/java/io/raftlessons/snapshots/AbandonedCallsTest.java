package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.snapshots.SnapshotEffect.StoreChunk;
import io.raftlessons.wire.SnapshotMeta;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests that a call or a transfer that nobody finishes leaves nothing in the snapshot store. */
class AbandonedCallsTest {
  private static final byte[] BACKUP = new byte[160];

  private final ManualCluster group = ManualCluster.running(3);

  /** The methods that each server has called on its snapshot store. */
  private final Map<String, List<String>> storeCalls = new TreeMap<>();

  private final Raft first;

  AbandonedCallsTest() throws IOException {
    for (String id : List.copyOf(group.rafts.keySet())) {
      List<String> calls = new ArrayList<>();
      storeCalls.put(id, calls);
      group.stores(id).snapshots = new ThrowingStore(group.stores(id).snapshots, calls::add);
      group.start(id);
    }
    group.run(1_000);
    first = group.leader();
  }

  private int count(String id, String method) {
    return Collections.frequency(storeCalls.getOrDefault(id, List.of()), method);
  }

  private static SnapshotMeta.Builder metaOfBackup() {
    SnapshotChecksum checksum = new SnapshotChecksum();
    checksum.update(ByteBuffer.wrap(BACKUP));
    return SnapshotMeta.newBuilder().setSize(BACKUP.length).setChecksum(checksum.value());
  }

  @Test
  void cancelledOpenSnapshotLeavesNoSourceOpen() {
    String id = group.await(first.snapshot()).getId();
    var opened = first.openSnapshot(id);
    group.host(first.id()).loop("snapshot").run();
    opened.cancel(true);
    group.run(1);
    assertThat(count(first.id(), "close")).isEqualTo(count(first.id(), "open")).isPositive();
  }

  @Test
  void everyServerRemovesPartsOfRefusedRestore() {
    SnapshotMeta damaged = metaOfBackup().setChecksum(1).build();
    var restore = first.restore(damaged, new ByteArrayInputStream(BACKUP), Duration.ZERO);
    group.run(200);
    assertThat(restore).isCompletedExceptionally();
    assertThat(group.rafts.keySet()).allSatisfy(id -> assertThat(count(id, "cancel")).isOne());
  }

  @Test
  void restoreDirectlyBehindRefusedRestoreKeepsItsParts() {
    String slow = group.follower();
    group.slowMachines.add(slow);
    SnapshotMeta damaged = metaOfBackup().setChecksum(1).build();
    var unused = first.restore(damaged, new ByteArrayInputStream(BACKUP), Duration.ZERO);
    group.run(100);
    group.await(
        first.restore(metaOfBackup().build(), new ByteArrayInputStream(BACKUP), Duration.ZERO));
    group.run(100);
    // The machine and the store are some parts ahead of the raft loop.
    for (int i = 0; i < 13; i++) {
      List.of("apply", "snapshot").forEach(loop -> group.host(slow).loop(loop).run());
    }
    group.slowMachines.clear();
    group.run(100);
    assertThat(group.raft(slow).failure()).isEmpty();
    assertThat(group.text(slow)).hasSize(BACKUP.length);
  }

  @Test
  void newLeaderFinishesRestoreFromItsLog() {
    long before = first.indexes().lastLogIndex();
    // All parts reach the followers, but the leader commits only the first ones.
    group.lost = message -> message.getAppendEntriesReply().getPrevLogIndex() > before + 3;
    var unused =
        first.restore(metaOfBackup().build(), new ByteArrayInputStream(BACKUP), Duration.ZERO);
    group.run(100);
    group.kill(first.id());
    group.lost = message -> false;
    assertThat(count(group.follower(), "write")).isBetween(1, 9);
    group.run(2_000);
    assertThat(group.rafts.keySet())
        .allSatisfy(id -> assertThat(group.text(id)).hasSize(BACKUP.length));
  }

  /** Returns a follower that needs a snapshot from the first leader, but not from another. */
  private String followerBehindSnapshot() {
    String behind = group.follower();
    group.cutOff.add(behind);
    group.write(1, 20);
    group.run(5_000);
    group.await(first.snapshot());
    group.await(first.snapshot());
    group.cutOff.clear();
    return behind;
  }

  @Test
  void partialTransferIsRemovedOnlyWhenCommitIndexPassesIt() {
    String behind = followerBehindSnapshot();
    group.lost = message -> message.getInstallSnapshot().getOffset() > 32;
    group.run(1_000);
    assertThat(count(behind, "write")).isPositive();
    group.cutOff.add(behind);
    group.run(5_000);
    assertThat(count(behind, "cancel")).isZero();

    group.cutOff.clear();
    group.kill(first.id());
    group.run(2_000);
    assertThat(group.text(behind)).isEqualTo(group.text(group.leader().id()));
    assertThat(count(behind, "cancel")).isOne();
  }

  @Test
  void completeTransferIsClosedIfLogHasCaughtUpMeanwhile() {
    String behind = followerBehindSnapshot();
    List<StoreChunk> chunks = new ArrayList<>();
    group.stepped = (id, effects) -> chunks.addAll(effects.of(StoreChunk.class));
    group.slowMachines.add(behind); // also holds the snapshot loop
    for (int i = 0; i < 1_000 && chunks.stream().noneMatch(StoreChunk::last); i++) {
      group.host(behind).loop("snapshot").run();
      group.run(1);
    }
    group.kill(first.id());
    group.run(2_000);
    group.slowMachines.clear();
    group.run(100);
    assertThat(count(behind, "close")).isEqualTo(count(behind, "open")).isPositive();
  }
}
