package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.LocalFiles;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.s3.S3SnapshotStore;
import io.raftlessons.cluster.s3.SnapshotOwner;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Looks for snapshots in the destination before an empty cluster is created. If there are any, the
 * nodes have probably lost their disks, and the operator needs a restore.
 */
final class UnusedDestinationCheck {
  /** How long a mere warning may delay the start. The nodes repeat the warning when they run. */
  private static final long WARNING_SECONDS = 10;

  private final ClusterConfig config;
  private final Consumer<String> warn;
  private final boolean isRequired;

  UnusedDestinationCheck(ClusterConfig config, Consumer<String> warn) {
    this.config = config;
    this.warn = warn;
    isRequired = config.get(Settings.REQUIRE_UNUSED_DESTINATION);
  }

  /**
   * Warns if the destination contains snapshots or cannot be read.
   *
   * @throws CommandException instead of the warning, if the settings require an unused destination
   */
  void run(ClusterDirectory directory) {
    if (config.snapshotDestination().isEmpty() || (config.embedsS3() && !directory.hasS3Store())) {
      return;
    }
    String destination = config.snapshotDestination().orElseThrow().toString();
    try {
      BucketAccess.during(
          config,
          directory,
          () ->
              owner()
                  .ifPresent(
                      owner ->
                          report(
                              "%s contains the snapshots of %s. %s"
                                  .formatted(destination, owner, S3SnapshotStore.RESTORE_ADVICE))));
    } catch (IOException e) {
      report(
          "cannot find out whether %s contains snapshots to restore: %s. Test the store with 'cluster snapshots --check'"
              .formatted(destination, LocalFiles.reason(e)));
    }
  }

  private Optional<SnapshotOwner> owner() throws IOException {
    if (isRequired) {
      return S3SnapshotStore.ownerOfSnapshots(config);
    }
    FutureTask<Optional<SnapshotOwner>> task =
        new FutureTask<>(() -> S3SnapshotStore.ownerOfSnapshots(config));
    LocalNode.daemon(task, "destination-check");
    try {
      return task.get(WARNING_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
    } catch (TimeoutException e) {
      throw new IOException("no answer within " + WARNING_SECONDS + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  private void report(String problem) {
    if (isRequired) {
      throw new CommandException(
          "%s. No cluster was created, because %s is true"
              .formatted(problem, Settings.REQUIRE_UNUSED_DESTINATION.name()));
    }
    warn.accept("the new cluster is empty: " + problem);
  }
}
