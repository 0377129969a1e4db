package io.raftlessons.cluster.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.backup.BackupFile;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.launcher.Commands;
import io.raftlessons.cluster.node.Restoration;
import io.raftlessons.cluster.s3.EmbeddedS3;
import io.raftlessons.cluster.s3.S3SnapshotStore;
import io.raftlessons.cluster.s3.StoredSnapshot;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Restores the backup or the bucket of a release into an empty data directory. */
final class RestoredCluster {
  private final ReleasedData data;
  private final Path lost;
  private final Path restored;
  private final ClusterConfig config;
  private final Restoration restoration;

  /**
   * @param temporary an empty directory
   */
  RestoredCluster(ReleasedData data, Path temporary) throws Exception {
    this.data = data;
    lost = Files.createDirectory(temporary.resolve("lost"));
    restored = Files.createDirectory(temporary.resolve("restored"));
    Commands commands = new Commands(lost);
    commands.environment.remove("RAFT_WORKER__SNAPSHOTS__DESTINATION");
    config = ConfigLoader.load(Map.of(), commands.environment);
    ClusterIdentity identity = ClusterIdentity.create("restored").afterBootstrap();
    Files.writeString(restored.resolve(ClusterIdentity.FILE), identity.json());
    restoration = new Restoration(config, identity);
  }

  /** Restores the backup file, and returns the new data directory. */
  Path fromBackup() throws Exception {
    try (BackupFile backup = BackupFile.open(data.backup())) {
      restoration.makeNodes(restored, backup);
    }
    return restored;
  }

  /** Restores the newest snapshot in the bucket, and returns the new data directory. */
  Path fromBucket() throws Exception {
    return fromBucket(listed -> Optional.empty());
  }

  /** Restores the snapshot whose id the function chooses, and returns the new data directory. */
  Path fromBucket(Function<List<StoredSnapshot>, Optional<String>> choice) throws Exception {
    data.copyBucket(lost);
    try (EmbeddedS3 store = EmbeddedS3.start(config);
        S3SnapshotStore snapshots = S3SnapshotStore.ofLostCluster(config)) {
      assertThat(store.endpoint()).isEqualTo(config.s3Endpoint());
      restoration.takeOver(restored, snapshots, choice.apply(snapshots.ofOwner()));
    }
    return restored;
  }
}
