package io.raftlessons.benchmark;

import java.io.IOException;
import java.util.function.DoubleSupplier;

/**
 * Repeats a measurement if other processes or virtual machines used the processors during it. All
 * repetitions of a run share one time budget. The rate never decides whether a measurement is
 * repeated, because that would favour good results.
 */
final class Repetitions {
  /** One measurement of a load. */
  interface Attempt {
    Measurement run() throws IOException, InterruptedException;
  }

  private final double budgetSeconds;

  /** Seconds since any fixed moment. */
  private final DoubleSupplier clock;

  /** Duration of all repetitions so far. */
  private double usedSeconds;

  Repetitions(double budgetSeconds, DoubleSupplier clock) {
    this.budgetSeconds = budgetSeconds;
    this.clock = clock;
  }

  /** Returns the first undisturbed measurement, or the last one if no time is left. */
  Measurement untilUndisturbed(Attempt attempt) throws IOException, InterruptedException {
    Measurement result = attempt.run();
    while (result.disturbed() && usedSeconds < budgetSeconds) {
      double start = clock.getAsDouble();
      result = attempt.run();
      usedSeconds += clock.getAsDouble() - start;
    }
    return result;
  }

  double usedSeconds() {
    return usedSeconds;
  }
}
