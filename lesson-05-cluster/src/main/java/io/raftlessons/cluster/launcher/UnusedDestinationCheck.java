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

  /** How long an automatic creation waits for the store, so that a slow store is still heard. */
  private static final long AUTOMATIC_SECONDS = 60;

  private final ClusterConfig config;
  private final Consumer<String> warn;
  private final boolean isRequired;

  /** Whether snapshots prevent the creation. An unreadable store does so only if required. */
  private final boolean refusesSnapshots;

  /** Returns the check for a node. If it waits for other nodes, no operator reads a warning. */
  static UnusedDestinationCheck ofNode(ClusterConfig config, Consumer<String> warn) {
    return new UnusedDestinationCheck(config, warn, config.expectedNodes() > 1);
  }

  UnusedDestinationCheck(ClusterConfig config, Consumer<String> warn) {
    this(config, warn, false);
  }

  private UnusedDestinationCheck(ClusterConfig config, Consumer<String> warn, boolean isAutomatic) {
    this.config = config;
    this.warn = warn;
    isRequired = config.get(Settings.REQUIRE_UNUSED_DESTINATION);
    refusesSnapshots = config.isSet(Settings.REQUIRE_UNUSED_DESTINATION) ? isRequired : isAutomatic;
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
                              refusesSnapshots,
                              "%s contains the snapshots of %s. %s"
                                  .formatted(destination, owner, S3SnapshotStore.RESTORE_ADVICE))));
    } catch (IOException e) {
      report(
          isRequired,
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
    long seconds = refusesSnapshots ? AUTOMATIC_SECONDS : WARNING_SECONDS;
    try {
      return task.get(seconds, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
    } catch (TimeoutException e) {
      throw new IOException("no answer within " + seconds + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  private void report(boolean refuses, String problem) {
    if (refuses) {
      throw new CommandException(
          "%s. No cluster was created. To create an empty one anyway, set %s to false"
              .formatted(problem, Settings.REQUIRE_UNUSED_DESTINATION.name()));
    }
    warn.accept("the new cluster is empty: " + problem);
  }
}
