package io.raftlessons.cluster.partition;

/**
 * Tells a partition that is catching up from one that is a few records behind under load. It
 * measures time and not records: how long this node needs to apply what it knows to be committed.
 */
final class LagWatch {
  /** How long a node may take to apply a committed record before it is reported as lagging. */
  static final long LIMIT_NANOS = 2_000_000_000;

  /** The last record that was known to be committed at {@link #targetAt}. */
  private long target;

  private long targetAt;
  private boolean isBehind;

  /**
   * Notes the state of the partition, and returns whether it is catching up. The result stays true
   * until the partition has reached a target in time, or has applied all records.
   */
  boolean isBehind(long now, long committed, long applied) {
    if (applied < target) {
      isBehind |= now - targetAt > LIMIT_NANOS;
    } else {
      isBehind &= applied < committed && now - targetAt > LIMIT_NANOS;
      target = committed;
      targetAt = now;
    }
    return isBehind;
  }
}
