package io.raftlessons.cluster.partition;

import io.raftlessons.cluster.partition.CatchUpStatus.Snapshot;
import io.raftlessons.cluster.partition.SnapshotFetcher.Progress;
import io.raftlessons.cluster.state.ClusterMachine.Content;
import io.raftlessons.runtime.EventLoop;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets a snapshot of another node for the partitions that lack deleted records. A snapshot contains
 * all partitions, and so does the one that the Raft group's leader sends with InstallSnapshot. So
 * at most one snapshot is on its way at a time, and it may take as long as it makes progress.
 *
 * <p>The loop {@code log} owns this object.
 */
final class CatchUp {
  /**
   * The time without new bytes after which a transfer has stalled. It is long, because the other
   * node first verifies its snapshot. A download from a dead node ends sooner.
   */
  static final long STALL_NANOS = 60_000_000_000L;

  private static final Logger log = LoggerFactory.getLogger(CatchUp.class);

  /** Notices when the progress of a transfer stops. */
  private final class Transfer {
    /** Any thread may report the progress. */
    volatile Progress progress = Progress.NONE;

    private Progress checked = Progress.NONE;
    private long changedAt = loop.now();

    boolean hasStalled() {
      Progress now = progress;
      if (!now.equals(checked)) {
        checked = now;
        changedAt = loop.now();
      }
      // A complete snapshot is being loaded, which depends only on this node.
      return !now.isComplete() && loop.now() - changedAt >= STALL_NANOS;
    }

    Snapshot status(String from) {
      Progress now = progress;
      return new Snapshot(from, now.bytes(), now.totalBytes());
    }
  }

  private record Download(String from, Transfer transfer, CompletableFuture<Content> content) {}

  private final EventLoop loop;
  private final SnapshotFetcher others;
  private final Supplier<Optional<Progress>> fromLeader;
  private final BooleanSupplier isNeeded;
  private final Function<Content, CompletableFuture<Void>> restore;

  /** The download that is running or being restored; null if there is none. */
  private @Nullable Download download;

  /** The InstallSnapshot of the Raft group; null if there is none. It may have stalled. */
  private @Nullable Transfer install;

  /** Whether a snapshot has arrived since the start of this node. */
  private boolean hasReceived;

  /** For each partition, the LSN of its last request since the last snapshot has arrived. */
  private final Map<Integer, Long> requested = new HashMap<>();

  /**
   * @param fromLeader returns the progress of the snapshot that the Raft group is receiving or
   *     restoring; empty if there is none
   * @param isNeeded returns whether any partition still lacks records
   * @param restore gives a snapshot to the partitions. Its future may complete on any thread
   */
  CatchUp(
      EventLoop loop,
      SnapshotFetcher others,
      Supplier<Optional<Progress>> fromLeader,
      BooleanSupplier isNeeded,
      Function<Content, CompletableFuture<Void>> restore) {
    this.loop = loop;
    this.others = others;
    this.fromLeader = fromLeader;
    this.isNeeded = isNeeded;
    this.restore = restore;
  }

  /**
   * Starts a download, unless a snapshot is on its way. A partition repeats its request until it
   * has the record, so this method may ignore a request.
   *
   * @param lsn the record that the partition lacks
   * @param node a node whose snapshot probably contains the record
   */
  void request(int partition, long lsn, String node) {
    check();
    if (isReceiving()) {
      return;
    }
    // The sender of the last snapshot keeps the records after it, but other nodes may have deleted
    // them. So the partition first gets the time to ask all nodes for the record.
    Long before = requested.put(partition, lsn);
    if (hasReceived && (before == null || before != lsn)) {
      return;
    }
    log.info("partition {} lacks old records: reading a snapshot of {}", partition, node);
    Transfer transfer = new Transfer();
    Download started =
        new Download(node, transfer, others.newest(node, bytes -> transfer.progress = bytes));
    download = started;
    started
        .content()
        .thenCompose(restore)
        .whenComplete((done, failure) -> loop.execute(() -> ended(started, failure)));
  }

  private void ended(Download which, @Nullable Throwable failure) {
    if (which.content().isCancelled()) {
      return;
    }
    download = null;
    if (failure == null) {
      log.info("the partitions continue after the snapshot of {}", which.from());
      received();
    } else {
      log.warn("cannot read a snapshot of {}: {}", which.from(), failure.toString());
    }
  }

  private void received() {
    hasReceived = true;
    requested.clear();
  }

  /** Cancels a download that has stalled or is not needed. Must be called at regular intervals. */
  void check() {
    Progress installed = fromLeader.get().orElse(null);
    if (installed != null) {
      install = install == null ? new Transfer() : install;
      install.progress = installed;
    } else if (install != null) {
      install = null;
      received();
    }
    boolean isInstalling = isInstalling();
    Download running = download;
    if (running == null) {
      return;
    }
    if (isInstalling && running.content().cancel(false)) {
      // The Raft group cannot do without its snapshot, but the partitions can use either one.
      download = null;
      log.info("the leader sends a snapshot, so that of {} is not needed", running.from());
    } else if (!isNeeded.getAsBoolean() && running.content().cancel(false)) {
      // A leader sends records from its memory, even if it has deleted them from its disk.
      download = null;
      log.info("the records have arrived, so the snapshot of {} is not needed", running.from());
    } else if (running.transfer().hasStalled() && running.content().cancel(false)) {
      download = null;
      log.warn(
          "cannot read a snapshot of {}: no data has arrived for {} s",
          running.from(),
          STALL_NANOS / 1_000_000_000);
    }
  }

  private boolean isInstalling() {
    return install != null && !install.hasStalled();
  }

  /** Returns whether a snapshot is on its way, or is being restored. */
  boolean isReceiving() {
    return download != null || isInstalling();
  }

  /** Returns the snapshot that is on its way; empty if there is none. */
  Optional<Snapshot> status() {
    return download != null
        ? Optional.of(download.transfer().status(download.from()))
        : Optional.ofNullable(install)
            .filter(transfer -> !transfer.hasStalled())
            .map(transfer -> transfer.status("the leader"));
  }
}
