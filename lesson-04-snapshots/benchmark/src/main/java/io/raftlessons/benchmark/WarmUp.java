package io.raftlessons.benchmark;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleSupplier;

/** Runs windows of load on a cluster, so that its JVMs have compiled the code to be measured. */
final class WarmUp {
  private static final double WINDOW_SECONDS = 3;

  /** Number of windows in each of the two groups that {@link #hasLevelledOff} compares. */
  private static final int GROUP = 3;

  /** Largest ratio between the rates of two groups that does not count as a rise. */
  private static final double TOLERANCE = 1.03;

  /** A short run of the loads of all columns. */
  interface Window {
    /** Runs the loads for the given time in all, and returns their mean rate. */
    double run(double seconds) throws IOException, InterruptedException;
  }

  /** The duration of a warm-up, and whether its limit ended it before the rates levelled off. */
  record Result(double seconds, boolean reachedLimit) {
    String text() {
      return Math.round(seconds) + " s" + (reachedLimit ? " (time limit)" : "");
    }
  }

  private final Window window;

  /** Seconds since any fixed moment. */
  private final DoubleSupplier clock;

  WarmUp(Window window, DoubleSupplier clock) {
    this.window = window;
    this.clock = clock;
  }

  /** Runs windows for a fixed time. */
  Result runFor(double seconds) throws IOException, InterruptedException {
    double start = clock.getAsDouble();
    double elapsed = 0;
    while (elapsed < seconds) {
      window.run(Math.min(WINDOW_SECONDS, seconds - elapsed));
      elapsed = clock.getAsDouble() - start;
    }
    return new Result(elapsed, false);
  }

  /** Runs windows until the rates no longer rise, or until no further window fits in the limit. */
  Result runUntilLevel(double limitSeconds) throws IOException, InterruptedException {
    double start = clock.getAsDouble();
    double elapsed = 0;
    List<Double> rates = new ArrayList<>();
    while (!hasLevelledOff(rates) && elapsed + WINDOW_SECONDS <= limitSeconds) {
      rates.add(window.run(WINDOW_SECONDS));
      elapsed = clock.getAsDouble() - start;
    }
    return new Result(elapsed, !hasLevelledOff(rates));
  }

  /** Compares the medians of the last two groups, so that a single stall decides nothing. */
  private static boolean hasLevelledOff(List<Double> rates) {
    int count = rates.size();
    if (count < 2 * GROUP) {
      return false;
    }
    double earlier = Spread.of(rates.subList(count - 2 * GROUP, count - GROUP)).median();
    double latest = Spread.of(rates.subList(count - GROUP, count)).median();
    return latest > 0 && latest <= TOLERANCE * earlier;
  }
}
