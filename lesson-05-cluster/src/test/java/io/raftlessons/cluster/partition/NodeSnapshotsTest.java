package io.raftlessons.cluster.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.keyvalue.KeyValuePartitions.Written;
import io.raftlessons.snapshots.InmemSnapshotStore;
import io.raftlessons.snapshots.SnapshotSink;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeSnapshotsTest {
  private Written written = Written.NONE;

  @Test
  void firstSnapshotAfterARestartFreesTheRecordsOfTheRestoredOne() throws IOException {
    NodeSnapshots snapshots =
        new NodeSnapshots(new InmemSnapshotStore(() -> 1, 2), () -> written, Optional.empty());
    snapshots.startedFrom(new long[] {100});
    assertThat(snapshots.newest()).containsExactly(100);
    assertThat(snapshots.neededFrom()).isEqualTo(Written.NONE);
    SnapshotMeta meta =
        SnapshotMeta.newBuilder()
            .setIndex(5)
            .setTerm(1)
            .setConfiguration(Configurations.ofVoters(List.of("n")))
            .setConfigurationIndex(1)
            .build();
    try (SnapshotSink sink = snapshots.create(meta)) {
      written = new Written(1, new long[] {200});
      sink.publish();
    }
    assertThat(snapshots.neededFrom().lsns()).containsExactly(100);
    assertThat(snapshots.neededFrom().number()).isNotEqualTo(Written.NONE.number());
  }
}
