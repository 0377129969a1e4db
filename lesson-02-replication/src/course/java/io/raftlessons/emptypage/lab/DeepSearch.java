package io.raftlessons.emptypage.lab;

import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Verdict;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Runs {@code ./lab raft --deep}: checks the stages in turn, each time with new seeds. */
final class DeepSearch {
  /** Checks a solution in one stage, with the seeds from {@code firstSeed} on. */
  interface Check {
    Verdict run(Goal goal, long firstSeed) throws InterruptedException;
  }

  private final List<Goal> goals;
  private final ProgressLine progress;

  /** The number of runs in all checks that have passed. */
  private final AtomicLong runs = new AtomicLong();

  DeepSearch(List<Goal> goals, ProgressLine progress) {
    this.goals = goals;
    this.progress = progress;
  }

  /** Shows how far the check of a stage has come. */
  void show(Goal goal, int walks) {
    progress.show("Stage " + goal.number() + ", run " + number(runs.get() + walks - walks % 100));
  }

  /**
   * Searches until a stage fails, the time is up, or the student presses Ctrl-C.
   *
   * @param hasTime is asked after each check of a stage, so that a failure is never cut short
   */
  Optional<Verdict> run(Check check, BooleanSupplier hasTime) throws InterruptedException {
    progress.println("Searching with new seeds. Your score does not change. Press Ctrl-C to stop.");
    Thread atCtrlC = new Thread(() -> progress.end(summary()));
    Runtime.getRuntime().addShutdownHook(atCtrlC);
    try {
      return search(check, hasTime);
    } finally {
      try {
        Runtime.getRuntime().removeShutdownHook(atCtrlC);
      } catch (IllegalStateException shuttingDown) {
        atCtrlC.join(); // Ctrl-C came in the same moment, and the hook prints the last line
      }
    }
  }

  private Optional<Verdict> search(Check check, BooleanSupplier hasTime)
      throws InterruptedException {
    // Round 0 has the seeds of the score.
    for (long round = 1; ; round++) {
      for (Goal goal : goals) {
        long firstSeed = round * goal.walks();
        Verdict verdict = check.run(goal, firstSeed);
        if (!verdict.passed()) {
          progress.println(
              String.format(
                  Locale.ROOT,
                  "Stage %d FAILED with the seeds from %d on.",
                  goal.number(),
                  firstSeed));
          return Optional.of(verdict);
        }
        runs.addAndGet(goal.walks());
        if (!hasTime.getAsBoolean()) {
          progress.println(summary());
          return Optional.empty();
        }
      }
      if (Long.bitCount(round) == 1) { // ever more seldom, so that a night's search fits a screen
        progress.println(number(runs.get()) + " runs have passed.");
      }
    }
  }

  private String summary() {
    return "The search has ended after " + number(runs.get()) + " runs without a failure.";
  }

  private static String number(long value) {
    return String.format(Locale.ROOT, "%,d", value);
  }
}
