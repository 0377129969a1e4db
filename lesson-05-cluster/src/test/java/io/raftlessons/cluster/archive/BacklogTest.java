package io.raftlessons.cluster.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.group.Place;
import org.junit.jupiter.api.Test;

class BacklogTest {
  private final Backlog backlog = new Backlog();

  private void archive(long index, long millis) {
    backlog.archived(backlog.coverage(index, new long[] {1}, millis), millis);
  }

  @Test
  void deploymentThatArrivesInASnapshotIsMissingUntilTheNextUpload() {
    archive(10, 5_000);
    backlog.restoredGroup(9_000);
    assertThat(backlog.oldestMissing(0)).hasValue(5_000);
    archive(20, 9_000);
    assertThat(backlog.oldestMissing(0)).isEmpty();
  }

  @Test
  void snapshotWithArchivedOrKnownCommandsAddsNoMissingWrite() {
    archive(10, 5_000);
    backlog.restoredGroup(4_000);
    backlog.applied(Place.GROUP, 11, 9_000, false);
    backlog.restoredGroup(9_000);
    assertThat(backlog.oldestMissing(0)).isEmpty();
  }
}
