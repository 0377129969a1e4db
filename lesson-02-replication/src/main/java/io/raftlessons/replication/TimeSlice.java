package io.raftlessons.replication;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.runtime.EventLoop;

/**
 * Limits how long one kind of work holds the raft loop in the direct mode. The time adds up over
 * tasks, because a loop may run many tasks before it looks at its messages and timers. When the
 * slice is used up, the work pauses until the loop has looked at them. Used on the apply loop.
 */
final class TimeSlice {
  /**
   * How many slices fit into the minimum election timeout. Commands, queries and callbacks have one
   * slice each, so together they delay a heartbeat by about a sixth of the timeout.
   */
  private static final int PER_ELECTION_TIMEOUT = 20;

  private final EventLoop apply;
  private final long nanos;
  private final Runnable resume;

  /** Nanoseconds of work since the last pause. */
  private long used;

  /**
   * @param nanos the length of the slice
   * @param resume continues the work after a pause, on the apply loop
   */
  TimeSlice(EventLoop apply, long nanos, Runnable resume) {
    this.apply = apply;
    this.nanos = nanos;
    this.resume = resume;
  }

  /** Returns the length of a slice in nanoseconds. */
  static long nanos(RaftConfig config) {
    return config.electionTimeoutNanos() / PER_ELECTION_TIMEOUT;
  }

  /** Returns whether the work has to pause. */
  boolean isUsedUp() {
    return used >= nanos;
  }

  /** Counts work that was done on the raft loop, and starts a pause if the slice is used up. */
  void use(long workNanos) {
    used += workNanos;
    if (isUsedUp()) {
      // Unlike a task, a timer lets the thread of a transport read its sockets first.
      apply.schedule(
          0,
          () -> {
            used = 0;
            resume.run();
          });
    }
  }
}
