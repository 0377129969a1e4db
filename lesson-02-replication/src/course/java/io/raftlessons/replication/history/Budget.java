package io.raftlessons.replication.history;

import java.util.function.LongSupplier;

/**
 * Limits how long a check may search. The problem is NP-complete, so the size of a history does not
 * limit the work. A budget is for one check only. Not thread-safe.
 */
public interface Budget {
  /** Uses one step of the budget. Returns false if none is left. */
  boolean take();

  /** Returns a budget of this many steps. With it, the verdict is the same in every run. */
  static Budget ofSteps(long steps) {
    return new Budget() {
      private long left = steps;

      @Override
      public boolean take() {
        return left-- > 0;
      }
    };
  }

  /**
   * Returns a budget of time.
   *
   * @param clock returns nanoseconds
   */
  static Budget ofNanos(long nanos, LongSupplier clock) {
    long start = clock.getAsLong();
    return () -> clock.getAsLong() - start < nanos;
  }
}
