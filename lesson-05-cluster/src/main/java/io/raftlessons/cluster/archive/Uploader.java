package io.raftlessons.cluster.archive;

import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.snapshots.SnapshotSource;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads this node's newest snapshot, and has the node take one if an upload needs it. The
 * archive's loop owns the state.
 */
final class Uploader {
  private static final Logger log = LoggerFactory.getLogger(Uploader.class);

  /** How many of this node's snapshots keep their coverage. Only the newest one is uploaded. */
  private static final int MAX_COVERAGES = 4;

  /** How long the Raft server may take to list or open its snapshots. */
  private static final long ANSWER_SECONDS = 60;

  private final EventLoop loop;
  private final Archive.Destination destination;
  private final Supplier<Archive.Node> node;
  private final ArchiveView view;
  private final Backlog backlog;

  /** The coverage of this node's latest snapshots, by their index. */
  private final ConcurrentSkipListMap<Long, Coverage> coverages = new ConcurrentSkipListMap<>();

  /** See {@link Archive#refreshWith}. */
  private Supplier<CompletableFuture<?>> refresher = () -> CompletableFuture.completedFuture(null);

  /** The snapshot for which the next upload waits; null if none was requested. */
  private @Nullable CompletableFuture<?> refresh;

  /** When the last {@link #refresh} was requested, by the loop's clock. */
  private long lastRefresh;

  /** The index of the last snapshot whose upload has failed; 0 if none has. */
  private long failedIndex;

  private long uploads;
  private Optional<String> pruneProblem = Optional.empty();

  Uploader(
      EventLoop loop,
      Archive.Destination destination,
      Supplier<Archive.Node> node,
      ArchiveView view,
      Backlog backlog) {
    this.loop = loop;
    this.destination = destination;
    this.node = node;
    this.view = view;
    this.backlog = backlog;
  }

  void refreshWith(Supplier<CompletableFuture<?>> newRefresher) {
    refresher = newRefresher;
  }

  /** See {@link Archive#snapshotTaken}. May be called by any thread. */
  void snapshotTaken(SnapshotMeta meta, long[] lsns) {
    coverages.put(meta.getIndex(), backlog.coverage(meta.getIndex(), lsns, meta.getTime()));
    if (coverages.size() > MAX_COVERAGES) {
      coverages.pollFirstEntry();
    }
  }

  long uploads() {
    return uploads;
  }

  Optional<String> pruneProblem() {
    return pruneProblem;
  }

  boolean awaitsSnapshot() {
    return refresh != null;
  }

  /** Forgets the work of a leader, because this node follows. */
  void standBy() {
    refresh = null;
    pruneProblem = Optional.empty();
  }

  void prune() throws IOException {
    pruneProblem = destination.prune();
  }

  /** Returns whether an upload is due and has its snapshot. Requests the snapshot if necessary. */
  boolean isReadyToUpload() throws IOException {
    if (view.isComplete() || (view.coverage().hasPositions() && !view.hasIntervalPassed())) {
      refresh = null;
      return false;
    }
    if (refresh == null && needsSnapshot()) {
      lastRefresh = loop.now();
      refresh = refresher.get();
    }
    if (refresh != null && !refresh.isDone()) {
      return false;
    }
    refresh = null;
    return true;
  }

  private boolean needsSnapshot() throws IOException {
    List<SnapshotMeta> kept = await(node.get().snapshots().get());
    if (kept.isEmpty()) {
      return backlog.hasWrites(); // A new node takes its first snapshot by itself.
    }
    Coverage coverage = coverages.get(kept.get(0).getIndex());
    if (coverage == null || kept.get(0).getIndex() <= view.highestIndex()) {
      return true;
    }
    // While uploads fail, a snapshot for each attempt would be written for nothing.
    return failedIndex > view.newest().getIndex()
        ? loop.now() - lastRefresh >= view.interval().toNanos()
        : !backlog.isCoveredBy(coverage);
  }

  void uploadNewest() throws IOException {
    refresh = null;
    List<SnapshotMeta> kept = await(node.get().snapshots().get());
    if (kept.isEmpty() || view.hasArrived(kept.get(0))) {
      view.requireSameHistory();
      return;
    }
    SnapshotMeta newest = kept.get(0);
    Coverage coverage = coverages.getOrDefault(newest.getIndex(), Coverage.estimate(newest));
    try (SnapshotSource source = await(node.get().openSnapshot().apply(newest.getId()))) {
      destination.upload(source, coverage);
    } catch (IOException e) {
      failedIndex = newest.getIndex();
      view.read();
      if (!view.hasArrived(newest)) {
        throw e;
      }
      view.requireSameHistory();
      // Another leader was faster, or a step has failed after the snapshot was published.
      log.warn(
          "the upload of snapshot {} has failed, but {} has this snapshot or a newer one: {}",
          newest.getId(),
          destination,
          Reasons.of(e));
      return;
    }
    view.read();
    if (!view.hasArrived(newest)) {
      failedIndex = newest.getIndex();
      throw new IOException(
          "snapshot " + newest.getId() + " is missing or damaged after its upload");
    }
    uploads++;
    log.info("snapshot {} was uploaded to {}", newest.getId(), destination);
    prune();
  }

  /** Marks an archived snapshot that blocks the one which this leader has just taken. */
  void compareWithNewest() throws IOException {
    List<SnapshotMeta> kept = await(node.get().snapshots().get());
    if (kept.isEmpty() || !view.hasArrived(kept.get(0))) {
      return;
    }
    SnapshotMeta other = view.newest();
    if (other.getIndex() != kept.get(0).getIndex() || other.getTime() != kept.get(0).getTime()) {
      view.markDiverged();
    }
    view.read(); // The archive may also have lost the snapshot after the last read.
  }

  private static <T> T await(CompletableFuture<T> answer) throws IOException {
    try {
      return answer.get(ANSWER_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IOException(Reasons.of(cause), cause);
    } catch (TimeoutException e) {
      throw new IOException(
          "could not read this node's snapshots within " + ANSWER_SECONDS + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }
}
