package io.raftlessons.core;

/**
 * Measures how long the sync in flight takes. The I/O loop records the end of the sync itself, so
 * that a busy raft loop is not mistaken for a slow disk.
 */
final class SyncWatch {
  /**
   * A disk hangs if a sync takes this number of election timeouts. A busy disk often stalls for one
   * or two timeouts, and an election would then only delay the group further.
   */
  private static final int HUNG_TIMEOUTS = 20;

  /** The minimum election timeout, in nanoseconds. */
  private final long timeout;

  /** When the latest sync began, in nanoseconds of the raft loop. */
  private long startedAt;

  /**
   * When the I/O loop finished the last sync. Written before {@link #ended} is set, and valid only
   * then.
   */
  private long endedAt;

  private volatile boolean ended = true;

  SyncWatch(RaftConfig config) {
    timeout = config.electionTimeoutNanos();
  }

  /** Called on the raft loop when it hands a sync to the I/O loop. */
  void started(long now) {
    startedAt = now;
    ended = false;
  }

  /** Called on the I/O loop when the sync has ended. */
  void ended(long now) {
    endedAt = now;
    ended = true;
  }

  /** Returns whether the sync in flight has already taken an election timeout. */
  boolean isLate(long now) {
    return hasTaken(timeout, now);
  }

  /** Returns whether the sync in flight has taken so long that it may never end. */
  boolean hangs(long now) {
    return hasTaken(HUNG_TIMEOUTS * timeout, now);
  }

  private boolean hasTaken(long nanos, long now) {
    // In the simulator, a sync may end at a time that the raft loop has not reached yet.
    boolean isOver = ended && now - endedAt >= 0;
    return !isOver && now - startedAt >= nanos;
  }
}
