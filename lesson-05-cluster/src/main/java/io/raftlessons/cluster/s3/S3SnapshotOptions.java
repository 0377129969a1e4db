package io.raftlessons.cluster.s3;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.config.SnapshotDestination;
import java.time.Duration;

/**
 * The options of an {@link S3SnapshotStore}.
 *
 * @param retention decides which snapshots stay
 * @param pause wait after the first failed attempt; doubles after each further one
 * @param conditionalWrites whether to refuse a store that ignores {@code If-None-Match}
 */
record S3SnapshotOptions(
    SnapshotDestination destination,
    Retention retention,
    Duration pause,
    boolean conditionalWrites) {
  /** Number of attempts if another writer or a broken connection interferes. */
  static final int ATTEMPTS = 8;

  static S3SnapshotOptions of(ClusterConfig config) {
    return new S3SnapshotOptions(
        config.snapshotDestination().orElseThrow(),
        config
            .get(Settings.SNAPSHOTS_RETAINED)
            .map(count -> new Retention(count, false))
            .orElse(Retention.DEFAULT),
        Duration.ofMillis(50),
        config.get(Settings.REQUIRE_CONDITIONAL_WRITES));
  }

  /** Returns the prefix of all keys of the cluster's only Raft group, with a slash at the end. */
  String prefix() {
    String prefix = destination.prefix();
    return (prefix.isEmpty() ? "" : prefix + "/") + "main/";
  }
}
