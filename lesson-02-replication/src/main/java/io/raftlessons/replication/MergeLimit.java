package io.raftlessons.replication;

/**
 * Chooses how many waiting entries a state machine on its own thread gets in one call. A large call
 * saves the machine's fixed costs, such as a transaction, but answers no caller before its end. So
 * the limit follows the measured time of the calls, like the {@link BatchLimit} of the direct mode.
 */
final class MergeLimit {
  private final long targetNanos;

  /**
   * The number of entries up to which batches are merged. It only doubles with each full call,
   * because a few quick commands say little about the time of many others.
   */
  private long merged = 1;

  /** The number of entries that fit into the allowed time, judging by the latest call. */
  private int fitting = Integer.MAX_VALUE;

  /** The shortest call since the latest one with a single command, in nanoseconds. */
  private long fixedNanos = Long.MAX_VALUE;

  /**
   * @param targetNanos how long a call should take at most
   */
  MergeLimit(long targetNanos) {
    this.targetNanos = targetNanos;
  }

  /**
   * Returns the limit for the next call, which is at least 1.
   *
   * @param oldestBatch the size of the oldest waiting batch. It stays whole if it fits into the
   *     time
   */
  int entries(int oldestBatch) {
    return (int) Math.min(fitting, Math.max(oldestBatch, merged));
  }

  /** Adapts the limit to a call that took {@code nanos} for at least one command. */
  void measured(int commands, long nanos) {
    fixedNanos = commands == 1 ? nanos : Math.min(fixedNanos, nanos);
    // A machine whose fixed cost exceeds the target would otherwise get single commands forever.
    double allowed = Math.max(targetNanos, 2.0 * fixedNanos);
    fitting =
        (int)
            Math.max(
                1,
                Math.round(Math.min(Integer.MAX_VALUE, commands * allowed / Math.max(1, nanos))));
    merged = Math.min(fitting, Math.max(merged, 2L * commands));
  }
}
