package io.raftlessons.snapshots;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Step;
import io.raftlessons.replication.PeerListener;
import io.raftlessons.replication.Progress;
import io.raftlessons.replication.Replication;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.SnapshotMeta;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Decides how much of its log a leader keeps for followers that are behind. A link, a disk or a
 * restore may be slow, and a follower that loses its next entries must start over with a snapshot.
 *
 * <p>For a follower that answers, the leader keeps up to 1 GiB of log, or as many bytes as the
 * newest snapshot has if that is more. Without a limit, one follower could fill the leader's disk.
 */
final class LogRetention {
  /** The limit while the newest snapshot is smaller than this number of bytes. */
  private static final long MIN_BYTES = 1 << 30;

  /**
   * How many election timeouts a follower may be silent while it catches up. On a slow link,
   * heartbeats wait behind large messages, and a restore can cause long garbage collections.
   */
  private static final int TIMEOUTS_TO_CATCH_UP = 30;

  private final RaftConfig config;
  private final Replication replication;
  private final LogReach reach = new LogReach();
  private final TreeSet<String> followers = new TreeSet<>();

  /**
   * Whether the log waits for all followers. A number of trailing entries that the user set wins.
   */
  private final boolean waitsForAll;

  /** The index after which each follower needs the log. Empty except in a step that compacts. */
  private final TreeMap<String, Long> needs = new TreeMap<>();

  /** The followers that were beyond the limit at their last check, and are already logged. */
  private final TreeSet<String> logged = new TreeSet<>();

  LogRetention(RaftConfig config, SnapshotConfig bounds, Replication replication) {
    waitsForAll = bounds.adaptive().contains(SnapshotConfig.Adaptive.TRAILING);
    this.config = config;
    this.replication = replication;
  }

  void appended(List<Entry> entries) {
    reach.appended(entries);
  }

  void truncated(long from) {
    reach.truncated(from);
  }

  /** Notes that this leader sends a snapshot to a follower. */
  void add(String follower) {
    followers.add(follower);
  }

  /** Forgets all followers, because this server has become leader or has stopped being leader. */
  void clear() {
    followers.clear();
    logged.clear();
  }

  /**
   * Returns the followers for which the log may wait. Receivers of a snapshot are always included.
   */
  SortedSet<String> followers() {
    return waitsForAll ? replication.followers() : Collections.unmodifiableSortedSet(followers);
  }

  /** Returns whether this server has not heard from a follower for this many election timeouts. */
  boolean isSilent(Step step, String peer, int timeouts) {
    return step.now() - step.heardAt(peer) >= timeouts * config.electionTimeoutNanos();
  }

  /**
   * Returns the index after which the follower needs the log, within the size limit. The result is
   * Long.MAX_VALUE if nothing is kept for the follower, because it is silent, has left the group,
   * or cannot store a snapshot.
   *
   * @param sending the snapshot that is being sent to the follower; null if there is none
   * @param newest the newest snapshot of this server
   */
  long neededBehind(Step step, String peer, @Nullable Outgoing sending, SnapshotMeta newest) {
    boolean paused = sending != null && sending.isPaused();
    int timeouts = sending == null || sending.offset() > 0 ? TIMEOUTS_TO_CATCH_UP : 1;
    if (isSilent(step, peer, timeouts) || paused || !replication.followers().contains(peer)) {
      return Long.MAX_VALUE;
    }
    long index =
        sending == null ? replication.progress(peer).matchIndex() : sending.meta().getIndex();
    // While the leader probes, matchIndex may be far below the end of the follower's log.
    if (replication.progress(peer).state() != Progress.State.PROBE) {
      needs.put(peer, index);
    }
    return Math.max(index, reach.startOfLast(Math.max(newest.getSize(), MIN_BYTES)));
  }

  /** Reports the followers whose entries this step has deleted because of the limit. */
  void reportLosses(Step step, SnapshotMeta newest) {
    long limit = Math.max(newest.getSize(), MIN_BYTES);
    needs.forEach(
        (peer, index) -> {
          if (index < Math.min(replication.compactedIndex(), reach.startOfLast(limit))) {
            reportLoss(step, peer, limit);
          } else {
            logged.remove(peer);
          }
        });
    needs.clear();
  }

  private void reportLoss(Step step, String peer, long limit) {
    String why =
        peer
            + " cannot catch up, because it is behind by more than the "
            + (limit >> 20)
            + " MiB of log that the leader keeps for a follower. It needs a new snapshot."
            + " Write less, or speed up its link, its disk or its restore";
    if (logged.add(peer)) {
      LoggerFactory.getLogger(LogRetention.class).warn("leader {}: {}", step.self(), why);
    }
    step.tell(PeerListener.class, l -> l.retentionExceeded(step, peer, why));
  }
}
