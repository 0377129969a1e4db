package io.raftlessons.snapshots;

import io.raftlessons.replication.RaftLog;
import io.raftlessons.snapshots.SnapshotConfig.Adaptive;
import io.raftlessons.wire.SnapshotMeta;

/**
 * Compares the log with the newest snapshot, to decide whether the next one is due (section 5.1.2
 * of Ongaro's thesis).
 *
 * @param snapshotIndex the last index of the newest snapshot; 0 if there is none
 * @param snapshotBytes the size of that snapshot; 0 if there is none
 * @param logBytes the size of the applied entries after that snapshot
 */
record LogGrowth(long snapshotIndex, long snapshotBytes, long logBytes) {
  /**
   * How many times larger than a snapshot the entries after it become. The log reaches back to the
   * older of two snapshots, so its entries take up to four times the state, plus those that arrive
   * during a snapshot. Snapshots of a state that does not grow write half as many bytes as the log.
   */
  private static final int EXPANSION_FACTOR = 2;

  /**
   * A smaller log is not worth the syncs of an early snapshot, nor the loss of trailing entries.
   */
  private static final long SMALL_LOG_BYTES = 32 << 20;

  /** A snapshot up to this size costs so little that the number of entries alone makes it due. */
  private static final long SMALL_STATE_BYTES = 1 << 20;

  /** Returns the size at which the entries make a snapshot due, however few they are. */
  long limit() {
    return Math.max(EXPANSION_FACTOR * snapshotBytes, SMALL_LOG_BYTES);
  }

  /**
   * Returns whether a snapshot is due.
   *
   * @param entries how many entries were applied after this server's last snapshot
   */
  boolean isDue(SnapshotConfig config, long entries) {
    boolean enough = entries >= config.threshold();
    if (!config.adaptive().contains(Adaptive.THRESHOLD)) {
      return enough;
    }
    boolean cheap =
        snapshotBytes <= SMALL_STATE_BYTES || logBytes >= EXPANSION_FACTOR * snapshotBytes;
    return (enough && cheap) || logBytes >= limit();
  }

  /** Returns how many entries of a new snapshot stay in the log. Call this on the raft loop. */
  static long trailing(SnapshotConfig config, RaftLog log, SnapshotMeta snapshot) {
    if (!config.adaptive().contains(Adaptive.TRAILING)) {
      return config.trailing();
    }
    long maxBytes = Math.max(snapshot.getSize(), SMALL_LOG_BYTES);
    long start = log.startOfLastBytes(snapshot.getIndex(), maxBytes);
    return start == 0
        ? config.trailing()
        : Math.min(config.trailing(), snapshot.getIndex() - start);
  }
}
