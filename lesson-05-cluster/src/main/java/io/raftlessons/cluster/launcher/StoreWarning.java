package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.s3.S3SnapshotStore;
import io.raftlessons.cluster.s3.SnapshotOwner;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Warns the user who starts a cluster if its snapshots cannot be uploaded to S3. The nodes notice
 * this too, but they report it only in their logs and in {@code /health}.
 */
final class StoreWarning {
  private StoreWarning() {}

  /**
   * Tests the store in the background. Does nothing if the launcher runs the store itself.
   *
   * @param config configuration of a cluster that has started
   * @param warn receives the warning on another thread
   * @return a future that completes after the test
   */
  static CompletableFuture<Void> begin(ClusterConfig config, Consumer<String> warn) {
    return config.snapshotDestination().isEmpty() || config.embedsS3()
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.runAsync(
            () -> test(config, warn), task -> LocalNode.daemon(task, "store-warning"));
  }

  /**
   * Tests the store as {@link #begin} does, and waits for the result.
   *
   * @param timeout how long to wait for the store. If the store has not answered by then, that is
   *     the warning
   */
  static void await(ClusterConfig config, Duration timeout, Consumer<String> warn) {
    boolean answered =
        begin(config, warn)
            .thenApply(done -> true)
            .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
            .join();
    if (!answered) {
      warn.accept(
          String.format(
              Locale.ROOT,
              "warning: %s at %s has not answered within %d s. Test it with 'cluster snapshots --check'",
              config.snapshotDestination().orElseThrow(),
              config.s3Endpoint(),
              timeout.toSeconds()));
    }
  }

  private static void test(ClusterConfig config, Consumer<String> warn) {
    try {
      ClusterIdentity cluster = ClusterIdentity.read(config.dataDirectory());
      SnapshotOwner owner = new SnapshotOwner(cluster.name(), cluster.fingerprint());
      try (S3SnapshotStore store = S3SnapshotStore.of(config, owner).orElseThrow()) {
        store.check();
      }
    } catch (IOException e) {
      warn.accept(
          "warning: cannot upload snapshots to %s: %s"
              .formatted(config.snapshotDestination().orElseThrow(), Reasons.of(e)));
    }
  }
}
