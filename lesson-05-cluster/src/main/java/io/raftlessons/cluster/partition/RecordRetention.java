package io.raftlessons.cluster.partition;

/**
 * Decides whether a node keeps records that it could delete, because it sends a snapshot. The
 * receiver needs the records after that snapshot, and would otherwise need another snapshot.
 *
 * <p>The node keeps them during the transfer, and for as long again afterwards. It gives up when
 * the new records are larger than a snapshot, because another snapshot is then the cheaper way.
 */
final class RecordRetention {
  /** The size of the new records that is allowed however small the snapshot is. */
  static final long MIN_BYTES = 8 << 20;

  private final long minNanos;
  private boolean isKeeping;

  /** When the first of the recent transfers began. Valid while {@link #isKeeping} is true. */
  private long begunAt;

  /** When a transfer was last seen. Valid while {@link #isKeeping} is true. */
  private long sendingAt;

  /** The size of all records at {@link #begunAt}, in bytes. */
  private long bytesBefore;

  /**
   * @param minNanos the shortest time for which the records are kept after a transfer
   */
  RecordRetention(long minNanos) {
    this.minNanos = minNanos;
  }

  /**
   * Returns whether no records may be deleted now. Must be called at regular intervals.
   *
   * @param recordBytes the size of all records that this node has received since its start
   */
  boolean keeps(long now, boolean isSending, long recordBytes, long snapshotBytes) {
    if (isSending) {
      sendingAt = now;
      if (!isKeeping) {
        isKeeping = true;
        begunAt = now;
        bytesBefore = recordBytes;
      }
    }
    isKeeping &=
        now - sendingAt <= Math.max(minNanos, sendingAt - begunAt)
            && recordBytes - bytesBefore <= Math.max(MIN_BYTES, snapshotBytes);
    return isKeeping;
  }
}
