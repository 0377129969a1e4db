package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.ManualHost;
import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.Applied;
import io.raftlessons.replication.RaftException;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the answers of calls that take a snapshot, or whose entries a snapshot covers. */
class SnapshotAnswersTest {
  private final ManualCluster group = ManualCluster.running(3);
  private final Raft first = group.leader();

  SnapshotAnswersTest() throws IOException {}

  @Test
  void committedCallsThatSnapshotCoversFailAtOnceWithUnknownOutcome() {
    group.slowMachines.add(first.id());
    List<CompletableFuture<Applied>> calls = new ArrayList<>();
    // The machine gets only some megabytes at a time, so the last commands stay in the log.
    for (int i = 0; i < 12; i++) {
      calls.add(first.apply(new byte[500_000], Duration.ZERO));
      group.run(5);
    }
    assertThat(first.indexes().commitIndex()).isEqualTo(first.indexes().lastLogIndex());
    group.cutOff.add(first.id());
    group.run(1_000);
    Raft second = group.leader();
    group.await(restoreEmptyState(second)); // keeps the snapshot small
    for (int i = 0; i < 2; i++) {
      group.write(i, i);
      group.await(second.snapshot());
    }
    group.cutOff.clear();
    for (int i = 0; i < 1_000; i++) {
      group.run(1);
      group.host(first.id()).loop("snapshot").run();
    }
    group.slowMachines.clear();
    group.run(10);

    assertThat(first.latestSnapshot()).isEqualTo(second.latestSnapshot());
    assertThat(calls).allMatch(CompletableFuture::isDone);
    assertThat(calls.get(11))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .havingCause()
        .isInstanceOf(RaftException.LeadershipLost.class)
        .withMessageContainingAll("snapshot", "outcome is unknown");
  }

  private static CompletableFuture<Applied> restoreEmptyState(Raft leader) {
    SnapshotMeta empty =
        SnapshotMeta.newBuilder().setChecksum(new SnapshotChecksum().value()).build();
    return leader.restore(empty, InputStream.nullInputStream(), Duration.ZERO);
  }

  @Test
  void snapshotIsLatestWhenItsFutureCompletes() {
    group.write(1, 3);
    CompletableFuture<SnapshotMeta> taken = first.snapshot();
    var seen = taken.thenApply(meta -> first.latestSnapshot());
    ManualHost host = group.host(first.id());
    List.of("snapshot", "apply", "snapshot", "callbacks").forEach(loop -> host.loop(loop).run());
    assertThat(group.await(seen)).contains(taken.join());
  }

  @Test
  void restoredSnapshotIsLatestWhenItsFutureCompletes() throws IOException {
    ManualCluster alone = ManualCluster.empty();
    ManualCluster.Stores stores = alone.stores("s1");
    Raft.bootstrapCluster(
        stores.stable, stores.log, stores.snapshots, Configurations.ofVoters(List.of("s1")));
    // While the snapshot loop works in the store, the other loops go on.
    stores.snapshots =
        new ThrowingStore(
            stores.snapshots,
            method -> {
              if (method.equals("mayCutTo")) {
                List.of("apply", "raft", "callbacks")
                    .forEach(loop -> alone.host("s1").loop(loop).run());
              }
            });
    Raft raft = alone.start("s1");
    alone.run(1_000);
    var restored = restoreEmptyState(raft);
    var seen = restored.thenApply(done -> raft.latestSnapshot());
    assertThat(alone.await(seen).map(SnapshotMeta::getIndex)).contains(restored.join().index());
  }
}
