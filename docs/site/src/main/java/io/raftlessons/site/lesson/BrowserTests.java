package io.raftlessons.site.lesson;

import static java.util.Objects.requireNonNull;

import io.raftlessons.course.Section;
import io.raftlessons.course.SharedCredit;
import io.raftlessons.course.grading.GradedTest;
import io.raftlessons.course.testrun.Grade;
import io.raftlessons.course.testrun.NeedsExercises;
import io.raftlessons.course.testrun.TestTally;
import io.raftlessons.course.testrun.TestTimeLimit;
import io.raftlessons.course.trace.Resources;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs the graded tests without JUnit's engine, from a list that the build has written. */
public final class BrowserTests {
  /**
   * The resource with a line for each test. A line holds the components of a {@link GradedTest},
   * and then JUnit's name for each case of the test, all separated by tabs.
   */
  public static final String RESOURCE = "io/raftlessons/site/lesson/graded-tests.txt";

  /**
   * A test with its cases.
   *
   * @param firstCase the number of the first case for {@link LessonCode#runCase}
   */
  private record Listed(GradedTest test, int firstCase, List<String> cases) {}

  private static final Map<String, Listed> TESTS = read();

  /** The name of the test method that the last endless loop has stopped. */
  private static String endless = "";

  private BrowserTests() {}

  private static Map<String, Listed> read() {
    Map<String, Listed> tests = new LinkedHashMap<>();
    int number = 0;
    for (String line : Resources.text(BrowserTests.class, "/" + RESOURCE).lines().toList()) {
      List<String> cells = List.of(line.split("\t"));
      GradedTest test =
          new GradedTest(
              cells.get(0),
              cells.get(1),
              Integer.parseInt(cells.get(2)),
              Section.valueOf(cells.get(3)),
              List.of(cells.get(4).split(",")),
              List.of(cells.get(5).split(",")),
              List.of(cells.get(6).split(",")));
      List<String> cases = cells.subList(7, cells.size());
      tests.put(test.id(), new Listed(test, number, cases));
      number += cases.size();
    }
    return tests;
  }

  /** Returns the graded tests of the lesson, in the order of {@code GradedTests.of}. */
  public static List<GradedTest> all() {
    return TESTS.values().stream().map(Listed::test).toList();
  }

  /**
   * Runs all cases of a test.
   *
   * @param whenItFails called after the first case that does not pass
   */
  public static Grade run(String id, Runnable whenItFails) {
    Listed listed = requireNonNull(TESTS.get(id), id);
    GradeProgress.testStarts(listed.test());
    TestTally tally = new TestTally(id);
    boolean failed = false;
    for (int i = 0; i < listed.cases().size(); i++) {
      tally.started();
      Throwable failure = failureOf(listed.test(), listed.firstCase() + i, tally);
      tally.finished(listed.cases().get(i), failure);
      if (failure != null && !failed) {
        failed = true;
        whenItFails.run();
      }
    }
    GradeProgress.testEnds();
    return NullFailures.reworded(tally.grade());
  }

  private static @Nullable Throwable failureOf(GradedTest test, int number, TestTally tally) {
    if (StudentServers.stop().isPresent()) {
      return new TestTimeLimit.NotRun(endless);
    }
    Throwable failure = null;
    try {
      NeedsExercises.require(test.exercises(), test.section());
      LessonCode.runCase(number, entries -> noteEntries(entries, tally));
    } catch (Throwable thrown) {
      failure = thrown;
    }
    // The test or a server may have caught the failure that stopped the loop.
    if (StudentServers.stop().isPresent()) {
      endless = test.id().substring(test.id().indexOf('#') + 1);
      return StudentServers.stop().get();
    }
    return failure;
  }

  private static void noteEntries(Map<String, String> entries, TestTally tally) {
    tally.noteEntries(entries);
    String seeds = entries.get(SharedCredit.PLANNED);
    if (seeds != null) {
      GradeProgress.runsPlanned(Integer.parseInt(seeds));
    }
  }
}
