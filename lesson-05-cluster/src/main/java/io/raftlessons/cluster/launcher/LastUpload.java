package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.admin.ClusterView;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.diagnosis.ClusterViews;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Brings the last writes to S3 before the launcher stops its nodes. Thread-safe. */
final class LastUpload {
  /** Time after which the user learns that the stop waits for an upload. */
  private static final long QUICK_UPLOAD_SECONDS = 3;

  private final ClusterConfig config;
  private final LocalNodes nodes;
  private final LocalAdminClient admin;
  private final Launcher.Console console;

  /** Tells the caller of {@code cluster down} why the stop waits. */
  private volatile Consumer<String> stopProgress = reason -> {};

  /** The warning that S3 may lack the last writes; "" if there is none. */
  private volatile String uploadWarning = "";

  LastUpload(
      ClusterConfig config, LocalNodes nodes, LocalAdminClient admin, Launcher.Console console) {
    this.config = config;
    this.nodes = nodes;
    this.admin = admin;
    this.console = console;
  }

  void reportProgressTo(Consumer<String> waiting) {
    stopProgress = waiting;
  }

  String warning() {
    return uploadWarning;
  }

  /**
   * Lets one node bring the last writes to S3, while the others still form a quorum.
   *
   * @param loss what has happened to the data directory; null unless the directory is gone
   */
  void run(@Nullable String loss) {
    if (!nodes.isReady() || config.snapshotDestination().isEmpty()) {
      return;
    }
    List<LocalNode> alive = nodes.all().stream().filter(LocalNode::hasConfirmedDrain).toList();
    if (alive.isEmpty() && loss != null) {
      return; // Each node has reported its own last upload.
    }
    if (alive.isEmpty()) {
      uploadWarning =
          console.announce(
              "warning: no node answers, so %s may lack the last writes. The nodes keep all writes on their disks, and upload them when they run"
                  .formatted(config.snapshotDestination().orElseThrow()));
      return;
    }
    // A node that is cut off does not know the last writes, so the leader is the best choice.
    List<ClusterView> views =
        alive.stream().flatMap(node -> admin.ask(node).join().stream()).toList();
    String leader = ClusterViews.leader(views).orElse("");
    CompletableFuture<String> warning =
        alive.stream()
            .filter(node -> node.name().equals(leader))
            .findFirst()
            .orElse(alive.get(0))
            .upload();
    if (!warning
        .thenApply(any -> true)
        .completeOnTimeout(false, QUICK_UPLOAD_SECONDS, TimeUnit.SECONDS)
        .join()) {
      stopProgress
          .andThen(console::waiting)
          .accept(
              String.format(
                  Locale.ROOT,
                  "the upload of the last writes to %s gets up to %d s",
                  config.snapshotDestination().orElseThrow(),
                  config.get(Settings.STOP_TIMEOUT).toSeconds()));
    }
    if (!warning.join().isEmpty()) {
      uploadWarning = console.announce("warning: " + warning.join());
    }
  }
}
