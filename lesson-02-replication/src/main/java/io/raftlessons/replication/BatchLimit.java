package io.raftlessons.replication;

/**
 * Chooses how many entries the state machine gets in one call on the raft loop. The server cannot
 * interrupt a call, so the limit starts at one entry and follows the measured time of the calls.
 */
final class BatchLimit {
  /**
   * The highest limit of a {@link BatchingStateMachine}, which gains from large batches. Any other
   * machine gets single entries, because a measurement says nothing about later commands.
   */
  private static final int MAX_ENTRIES_IF_BATCHING = 1_024;

  /** How many slices of a call may count as its fixed cost. */
  private static final int MAX_FIXED_SLICES = 4;

  private final long sliceNanos;
  private final int maxEntries;
  private int entries = 1;

  /**
   * Nanoseconds that the latest call with one entry took. Smaller batches cannot save this time.
   * Without this allowance, a machine with a high cost per call would get single commands forever.
   */
  private long fixedNanos;

  BatchLimit(long sliceNanos, StateMachine machine) {
    this.sliceNanos = sliceNanos;
    maxEntries = machine instanceof BatchingStateMachine ? MAX_ENTRIES_IF_BATCHING : 1;
  }

  /** Returns the limit for the next call, which is at least 1. */
  int entries() {
    return entries;
  }

  /** Adapts the limit to a call that took {@code nanos} for {@code count} entries. */
  void measured(int count, long nanos) {
    if (count == 1) {
      fixedNanos = Math.min(nanos, MAX_FIXED_SLICES * sliceNanos);
    }
    long allowed = sliceNanos + fixedNanos;
    long fitting = count * allowed / Math.max(1, nanos);
    if (nanos > allowed) {
      entries = (int) Math.max(1, fitting);
    } else if (count == entries) {
      entries = (int) Math.min(maxEntries, Math.max(count + 1, Math.min(2L * count, fitting)));
    }
  }
}
