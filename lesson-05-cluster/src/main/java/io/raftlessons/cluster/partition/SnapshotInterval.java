package io.raftlessons.cluster.partition;

/**
 * How much the logs of a node grow between two snapshots.
 *
 * @param records the number of records after which a snapshot is due
 * @param followsBytes whether the size of the records also counts, as in section 5.1.2 of the
 *     thesis. False if the user has chosen the number of records
 */
public record SnapshotInterval(long records, boolean followsBytes) {
  /** The part of a snapshot that is too cheap to wait for, in bytes. */
  private static final long FREE_BYTES = 1 << 20;

  /** The size up to which the logs may grow however small the state is, in bytes. */
  private static final long MIN_LOG_BYTES = 16 << 20;

  /** Returns whether the logs have grown enough to justify the cost of another snapshot. */
  boolean isWorthwhile(long logBytes, long snapshotBytes) {
    return !followsBytes || logBytes >= snapshotBytes - FREE_BYTES;
  }

  /** Returns whether the logs have outgrown the state, even if they have few records. */
  boolean isOverdue(long logBytes, long snapshotBytes) {
    return followsBytes && logBytes >= Math.max(MIN_LOG_BYTES, snapshotBytes);
  }
}
