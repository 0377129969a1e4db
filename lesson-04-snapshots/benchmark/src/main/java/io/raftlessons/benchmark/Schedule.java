package io.raftlessons.benchmark;

import java.util.Objects;
import java.util.stream.Stream;

/**
 * The time plan of a run. The warm-ups share the time that the other steps leave, so a delay
 * shortens the later warm-ups and does not prolong the run.
 *
 * @param starts number of clusters that the run starts
 * @param fixedSeconds duration of one start without its warm-up
 * @param warmUpSeconds average time for the warm-up of one start
 */
record Schedule(int starts, double fixedSeconds, double warmUpSeconds) {
  /** Estimate of the time in which a cluster starts, catches up and stops, in seconds. */
  private static final double OVERHEAD_SECONDS = 5 + LeaderWatch.STABLE_SECONDS;

  /** Number of later starts from which a warm-up may borrow time. */
  private static final int LENDERS = 3;

  /** The part of its share that each of those starts lends. */
  private static final double LOAN = 0.25;

  static Schedule of(Options options) {
    double measuredSeconds =
        Stream.concat(Step.beforeWarmUp(options).stream(), Step.afterWarmUp(options).stream())
            .mapToDouble(step -> step.load().totalSeconds())
            .sum();
    return new Schedule(
        options.rounds * options.engines.size(),
        OVERHEAD_SECONDS + measuredSeconds,
        Objects.requireNonNullElse(options.warmUpSeconds, options.warmUpBudgetSeconds));
  }

  /** Returns the duration of the run if the warm-ups use all their time. */
  double totalSeconds() {
    return starts * (fixedSeconds + warmUpSeconds);
  }

  /** Returns the longest warm-up, in seconds, for the next start of the run. */
  double warmUpLimit(int finishedStarts, double elapsedSeconds) {
    int startsLeft = starts - finishedStarts;
    double share = Math.max(0, (totalSeconds() - elapsedSeconds) / startsLeft - fixedSeconds);
    // Engines need very different times, and an equal limit would favour those with less code.
    return share * (1 + LOAN * Math.min(LENDERS, startsLeft - 1));
  }
}
