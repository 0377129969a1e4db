package io.raftlessons.cluster.log.driver;

/**
 * Measures the time during which a loop was able to run. The clock stops while the loop's periodic
 * timer is overdue, for example during a garbage collection or when the process gets no processor.
 * Messages that arrive during such a pause are still unread at its end, so the pause must not count
 * towards the timeouts of other nodes.
 */
final class RunningClock {
  /** When the timer is due; {@code Long.MAX_VALUE} while it is not set. */
  private long dueAt = Long.MAX_VALUE;

  /** The total length of the pauses that have ended, in nanoseconds. */
  private long paused;

  /** Returns {@code now} minus all pauses. The result never decreases. */
  long at(long now) {
    return Math.min(now, dueAt) - paused;
  }

  /** Notes that the timer has run, and is due again after {@code delay} nanoseconds. */
  void timerSet(long now, long delay) {
    paused = now - at(now);
    dueAt = now + delay;
  }
}
