package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.services.machine.wire.InvocationState;
import java.util.Comparator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The timers of one partition. Sleeps, delayed calls and retries use quorum time, because services
 * compute their wake-up times from a wall clock. Deadlines use log time, so that a jump of the
 * clocks neither discards an input that is still arriving nor stalls a retry.
 */
final class Timers {
  /**
   * A timer at a time in milliseconds.
   *
   * @param order the order of the invocation, so that timers of the same moment have a fixed order
   * @param completion the completion id of a sleep; {@link #NO_COMPLETION} if the invocation or its
   *     next attempt starts
   */
  record Timer(long time, long order, long completion, String invocation) {
    static final long NO_COMPLETION = -1;

    static Timer of(Invocation invocation, long time, long completion) {
      return new Timer(time, invocation.state().getOrder(), completion, invocation.id());
    }
  }

  private static final Comparator<Timer> ORDER =
      Comparator.comparingLong(Timer::time)
          .thenComparingLong(Timer::order)
          .thenComparingLong(Timer::completion)
          .thenComparing(Timer::invocation);

  private final TreeSet<Timer> wakeUps = new TreeSet<>(ORDER);
  private final TreeSet<Timer> deadlines = new TreeSet<>(ORDER);

  /**
   * Returns a time of the service protocol, which is unsigned, as a quorum time. A handler that
   * sleeps for Long.MAX_VALUE milliseconds sends a time beyond the range of a long.
   */
  static long ofUnsigned(long millis) {
    return millis < 0 ? Long.MAX_VALUE / 2 : millis;
  }

  void add(Timer sleep) {
    wakeUps.add(sleep);
  }

  void remove(Timer sleep) {
    wakeUps.remove(sleep);
  }

  /** Sets the timers of an invocation that waits for its input, its start or its next attempt. */
  void addStart(Invocation invocation) {
    InvocationState state = invocation.state();
    (state.getMissing() > 0 ? deadlines : wakeUps).add(start(invocation, state.getNotBefore()));
    if (state.getRetryDeadline() > 0) {
      deadlines.add(start(invocation, state.getRetryDeadline()));
    }
  }

  void removeStart(Invocation invocation) {
    InvocationState state = invocation.state();
    (state.getMissing() > 0 ? deadlines : wakeUps).remove(start(invocation, state.getNotBefore()));
    deadlines.remove(start(invocation, state.getRetryDeadline()));
  }

  private static Timer start(Invocation invocation, long time) {
    return Timer.of(invocation, time, Timer.NO_COMPLETION);
  }

  /** Returns the quorum time of the next wake-up; Long.MAX_VALUE if there is none. */
  long nextWakeUp() {
    return wakeUps.isEmpty() ? Long.MAX_VALUE : wakeUps.first().time();
  }

  /** Returns the log time of the next deadline; Long.MAX_VALUE if there is none. */
  long nextDeadline() {
    return deadlines.isEmpty() ? Long.MAX_VALUE : deadlines.first().time();
  }

  boolean hasDue(long logTime, long quorumTime) {
    return nextDeadline() <= logTime || nextWakeUp() <= quorumTime;
  }

  /** Removes and returns the first timer that is due; null if there is none. */
  @Nullable Timer pollDue(long logTime, long quorumTime) {
    boolean wakesUp = nextWakeUp() <= quorumTime;
    if (nextDeadline() <= logTime
        && (!wakesUp || ORDER.compare(deadlines.first(), wakeUps.first()) < 0)) {
      return deadlines.pollFirst();
    }
    return wakesUp ? wakeUps.pollFirst() : null;
  }
}
