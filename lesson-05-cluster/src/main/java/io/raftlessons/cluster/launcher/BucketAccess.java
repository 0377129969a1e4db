package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.s3.EmbeddedS3;
import java.io.IOException;

/**
 * Gives a command access to the snapshots in S3. If the snapshots are in the launcher's own S3
 * store and no launcher is running, starts that store until the command has finished.
 */
final class BucketAccess {
  /** Uses the snapshots. */
  interface Action {
    void run() throws IOException;
  }

  private BucketAccess() {}

  /**
   * Runs an action while the store is running.
   *
   * @throws CommandException if the configuration names no destination in S3
   */
  static void during(ClusterConfig config, ClusterDirectory directory, Action action)
      throws IOException {
    if (config.snapshotDestination().isEmpty()) {
      throw new CommandException(
          "this cluster stores no snapshots in S3: RAFT_WORKER__SNAPSHOTS__DESTINATION is 'none'");
    }
    StoreSettings.applyJvmOptions(config);
    if (!config.embedsS3() || isRunning(directory)) {
      action.run();
      return;
    }
    if (!directory.hasS3Store()) {
      throw new CommandException(
          "there is no S3 store in %s. If the snapshots are in another one, set %s"
              .formatted(config.dataDirectory(), Settings.S3_ENDPOINT_URL.variable()));
    }
    EmbeddedS3 store = EmbeddedS3.start(config);
    try {
      action.run();
    } finally {
      store.close();
    }
  }

  private static boolean isRunning(ClusterDirectory directory) {
    return RunningCluster.control(directory).tryCall("status", 0).isPresent();
  }
}
