package io.raftlessons.cluster.partition;

import io.raftlessons.core.Role;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.wire.SnapshotMeta;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a snapshot of this node when its partitions have applied enough records. The log of the
 * Raft group hardly grows, so Raft itself would rarely take one.
 *
 * <p>A newer snapshot must have a higher log index, so the leader appends an empty entry before it
 * takes one. The other nodes wait for such an entry.
 */
final class SnapshotSchedule {
  // These times only limit how often snapshots are taken. No answer has to arrive within them.

  /** The time between two checks whether a snapshot is due. */
  private static final long CHECK_NANOS = 1_000_000_000;

  private static final long PAUSE_NANOS = 1_000_000_000;

  /** The pause after a snapshot, in multiples of the time that the snapshot took. */
  private static final long PAUSE_FACTOR = 20;

  /**
   * After a change of segments, the leader appends one more empty entry after this time. A follower
   * may have taken its snapshot before it knew the changes of all partitions. It then needs a new
   * entry for another snapshot.
   */
  private static final long SECOND_ENTRY_NANOS = 5_000_000_000L;

  private static final Logger log = LoggerFactory.getLogger(SnapshotSchedule.class);

  private final EventLoop loop;
  private final Raft raft;
  private final LongSupplier applied;
  private final Supplier<Optional<List<String>>> segments;
  private final long interval;

  /** The last segments of the partitions when the last snapshot was taken. */
  private List<String> segmentsBefore = List.of();

  /** How many records had been applied when the last snapshot was taken. */
  private long appliedBefore;

  /** When the pause after the last snapshot ends. */
  private long pauseEnd;

  /** When the leader appends an empty entry for followers; {@code Long.MAX_VALUE} if never. */
  private long nextEntry = Long.MAX_VALUE;

  /**
   * @param applied returns how many records all partitions together have applied
   * @param segments returns the ids of the partitions' last segments; empty if this node has not
   *     applied all older records. After a change, a snapshot is taken without a pause: the older
   *     records must not depend on the disk of a removed node, and the user waits until it can be
   *     deleted
   * @param interval how many more records must be applied before the next snapshot
   */
  SnapshotSchedule(
      EventLoop loop,
      Raft raft,
      LongSupplier applied,
      Supplier<Optional<List<String>>> segments,
      long interval) {
    this.segments = segments;
    this.loop = loop;
    this.raft = raft;
    this.applied = applied;
    this.interval = interval;
  }

  void start() {
    appliedBefore = applied.getAsLong();
    pauseEnd = loop.now() + PAUSE_NANOS;
    loop.schedule(PAUSE_NANOS, this::check);
  }

  private void check() {
    long now = applied.getAsLong();
    List<String> segmentsNow = segments.get().orElse(segmentsBefore);
    boolean isChanged = !segmentsNow.equals(segmentsBefore);
    boolean isDue = isChanged || (now - appliedBefore >= interval && loop.now() >= pauseEnd);
    boolean leads = raft.state() == Role.LEADER;
    if (!isDue || (!leads && !hasNewEntries())) {
      helpFollowers(leads);
      loop.schedule(CHECK_NANOS, this::check);
      return;
    }
    long begin = loop.now();
    CompletableFuture<?> before = leads ? raft.barrier() : CompletableFuture.completedFuture(null);
    before
        .thenCompose(done -> raft.snapshot())
        .whenComplete(
            (meta, failure) ->
                loop.execute(
                    () -> {
                      if (failure == null) {
                        appliedBefore = now;
                        segmentsBefore = segmentsNow;
                        if (isChanged) {
                          nextEntry = loop.now() + SECOND_ENTRY_NANOS;
                        }
                      } else {
                        log.debug("no snapshot was taken", failure);
                      }
                      long pause = Math.max(PAUSE_NANOS, PAUSE_FACTOR * (loop.now() - begin));
                      pauseEnd = loop.now() + pause;
                      // After a failure, the next attempt waits in any case.
                      loop.schedule(failure == null ? CHECK_NANOS : pause, this::check);
                    }));
  }

  /** Returns whether this node has applied entries that are not in its newest snapshot. */
  private boolean hasNewEntries() {
    long newest = raft.latestSnapshot().map(SnapshotMeta::getIndex).orElse(0L);
    return raft.indexes().lastApplied() > newest;
  }

  private void helpFollowers(boolean leads) {
    if (loop.now() < nextEntry) {
      return;
    }
    nextEntry = Long.MAX_VALUE;
    if (leads) {
      raft.barrier()
          .whenComplete(
              (done, failure) -> {
                if (failure != null) {
                  log.debug("no entry for followers was appended", failure);
                }
              });
    }
  }
}
