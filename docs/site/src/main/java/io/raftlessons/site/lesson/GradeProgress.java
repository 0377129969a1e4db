package io.raftlessons.site.lesson;

import io.raftlessons.course.grading.GradedTest;
import io.raftlessons.site.worker.Page;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reports the progress of a grading to the page. The static methods do nothing while no grading is
 * running.
 */
public final class GradeProgress {
  /** The share of a long test in the progress bar. A short test has a share of 1. */
  private static final int LONG_TEST = 100;

  /** The time between two reports within a test. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private static @Nullable GradeProgress current;

  private final Set<String> started = new HashSet<>();
  private int total = 1;
  private String title;
  private long reportedAt;

  /** The sum of the shares of the finished tests in the progress bar. */
  private int done;

  /** The share of the running test; 0 if this test is a repetition. */
  private int share;

  /** How many runs the running test has made, and how many it will make; 0 if that is unknown. */
  private int runs;

  private int plannedRuns;

  private GradeProgress(String title) {
    this.title = title;
  }

  static GradeProgress begin(String title) {
    GradeProgress progress = new GradeProgress(title);
    current = progress;
    return progress;
  }

  static void end() {
    current = null;
  }

  void planned(List<GradedTest> tests) {
    total = Math.max(1, tests.stream().mapToInt(GradeProgress::shareOf).sum());
  }

  private static int shareOf(GradedTest test) {
    return test.section().isShort() ? 1 : LONG_TEST;
  }

  /** Reports the result of the rules and scenarios. */
  void firstVerdict(Map<String, Object> result) {
    Map<String, Object> data = data();
    data.put("first", result);
    Page.progress(data);
  }

  static void testStarts(GradedTest test) {
    GradeProgress progress = current;
    if (progress != null) {
      boolean first = progress.started.add(test.id());
      progress.share = first ? shareOf(test) : 0;
      progress.title = first ? test.inWords() : "looking for the exercise at fault";
      progress.report();
    }
  }

  static void testEnds() {
    GradeProgress progress = current;
    if (progress != null) {
      progress.done += progress.share;
      progress.share = 0;
      progress.runs = 0;
      progress.plannedRuns = 0;
    }
  }

  /** Sets the expected number of runs of the current test, unless that number is already known. */
  public static void runsPlanned(int count) {
    if (current != null && current.plannedRuns == 0) {
      current.plannedRuns = count;
    }
  }

  public static void runEnds() {
    if (current != null) {
      current.runs++;
    }
    stillWorking();
  }

  /** Reports the progress at intervals, so that the page's watchdog does not stop a long test. */
  static void stillWorking() {
    if (current != null && System.nanoTime() - current.reportedAt > PAUSE_NANOS) {
      current.report();
    }
  }

  private void report() {
    reportedAt = System.nanoTime();
    Page.progress(data());
  }

  private Map<String, Object> data() {
    Map<String, Object> data = new LinkedHashMap<>();
    boolean counts = plannedRuns > 0;
    data.put("done", done + (counts ? share * runs / plannedRuns : 0));
    data.put("total", total);
    data.put("title", counts ? title + " (" + runs + " of " + plannedRuns + ")" : title);
    return data;
  }
}
