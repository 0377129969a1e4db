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

  /** Largest average number of busy JIT compilers, in all replicas together, of a warm engine. */
  private static final double QUIET_COMPILERS = 0.1;

  /**
   * The result of a window.
   *
   * @param rate mean number of commands per second
   * @param busyCompilers time that the JIT compilers have worked, divided by the elapsed time
   */
  record Sample(double rate, double busyCompilers) {}

  /** A short run of the loads of all columns. */
  interface Window {
    /** Runs the loads for the given time in all. */
    Sample run(double seconds) throws IOException, InterruptedException;
  }

  /** The duration of a warm-up, and whether its limit ended it before the engine was warm. */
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

  /** Runs windows until the engine is warm, or until no further window fits in the limit. */
  Result runUntilLevel(double limitSeconds) throws IOException, InterruptedException {
    double start = clock.getAsDouble();
    double elapsed = 0;
    List<Sample> samples = new ArrayList<>();
    while (!isWarm(samples) && elapsed + WINDOW_SECONDS <= limitSeconds) {
      samples.add(window.run(WINDOW_SECONDS));
      elapsed = clock.getAsDouble() - start;
    }
    return new Result(elapsed, !isWarm(samples));
  }

  /** On slow cores, the rates stay level for a long time while the compilers are still at work. */
  private static boolean isWarm(List<Sample> samples) {
    if (!hasLevelledOff(samples.stream().map(Sample::rate).toList())) {
      return false;
    }
    // The JVM counts a compilation only at its end, so a median would hide a long one.
    List<Sample> latest = samples.subList(samples.size() - GROUP, samples.size());
    return latest.stream().mapToDouble(Sample::busyCompilers).sum() / GROUP <= QUIET_COMPILERS;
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
