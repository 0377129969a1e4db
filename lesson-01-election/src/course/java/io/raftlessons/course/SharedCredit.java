package io.raftlessons.course;

import org.junit.jupiter.api.TestReporter;

/**
 * Reports the partial result of a graded test. The test must call these methods before it fails.
 */
public final class SharedCredit {
  public static final String CLEAN = "graded.clean";
  public static final String TOTAL = "graded.total";
  public static final String SEED = "graded.seed";
  public static final String STEP = "graded.step";
  public static final String PLANNED = "graded.planned";

  private final TestReporter reporter;

  public SharedCredit(TestReporter reporter) {
    this.reporter = reporter;
  }

  /** Reports how many seeds are going to run, for a progress bar. */
  public void planned(int seeds) {
    reporter.publishEntry(PLANNED, Integer.toString(seeds));
  }

  /** Reports how many of all seeds had no failure. */
  public void clean(int clean, int total) {
    reporter.publishEntry(CLEAN, Integer.toString(clean));
    reporter.publishEntry(TOTAL, Integer.toString(total));
  }

  /** Reports the seed and the event to which the failure of the test belongs. */
  public void failed(long seed, long step) {
    reporter.publishEntry(SEED, Long.toString(seed));
    reporter.publishEntry(STEP, Long.toString(step));
  }
}
