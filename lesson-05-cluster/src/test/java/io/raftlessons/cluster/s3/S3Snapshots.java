package io.raftlessons.cluster.s3;

import io.raftlessons.cluster.archive.Coverage;
import io.raftlessons.cluster.config.SnapshotDestination;
import io.raftlessons.snapshots.InmemSnapshotStore;
import io.raftlessons.snapshots.SnapshotSource;
import io.raftlessons.snapshots.TestSnapshots;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Uploads and reads snapshots, for tests. */
final class S3Snapshots {
  static final SnapshotOwner OWNER = new SnapshotOwner("of-tests", 0xabcL);
  static final Coverage COVERAGE = new Coverage(9, List.of(8L, 3L));
  static final S3SnapshotOptions OPTIONS = options("snapshots", true);

  /** Prefix of all keys with these options. */
  static final String PREFIX = "snapshots/main/";

  private S3Snapshots() {}

  static S3SnapshotOptions options(String prefix, boolean conditionalWrites) {
    return new S3SnapshotOptions(
        new SnapshotDestination("bucket", prefix),
        new Retention(2, false),
        Duration.ZERO,
        conditionalWrites);
  }

  /** Uploads a snapshot as a node does, and returns its metadata with id, size and checksum. */
  static SnapshotMeta publish(S3SnapshotStore store, SnapshotMeta meta, byte[] content)
      throws IOException {
    InmemSnapshotStore node = new InmemSnapshotStore(() -> 5, 1);
    SnapshotMeta published = TestSnapshots.publish(node, meta, content);
    try (SnapshotSource source = node.open(published.getId())) {
      store.upload(source, COVERAGE);
    }
    return published;
  }

  static byte[] read(S3SnapshotStore store, String id) throws IOException {
    try (SnapshotSource source = store.open(id)) {
      return source.stream().readAllBytes();
    }
  }
}
