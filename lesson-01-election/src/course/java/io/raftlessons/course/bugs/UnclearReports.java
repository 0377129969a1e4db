package io.raftlessons.course.bugs;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.Section;
import io.raftlessons.course.grading.GradedTest;
import io.raftlessons.course.grading.GradedTests;
import io.raftlessons.course.testrun.Failure;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds reports of graded tests that do not tell a student what the server should have done. */
final class UnclearReports {
  /** The first lesson whose reports are checked. */
  private static final int FIRST_LESSON = 3;

  private static final Pattern EXCEPTION = Pattern.compile("^\\w+(Exception|Error): ");

  /** A sentence about the right behavior, or the name of a violated invariant. */
  private static final Pattern RIGHT_BEHAVIOR =
      Pattern.compile("\\b(should|must|may)\\b|^([A-Z][a-z]+){2,}: ");

  private final List<String> checked;

  /** Checks all graded tests of a lesson except simulations, whose reports are traces. */
  UnclearReports(Lesson lesson) {
    checked =
        GradedTests.of(lesson).stream()
            .filter(test -> Integer.parseInt(test.lesson()) >= FIRST_LESSON)
            .filter(test -> test.section() != Section.SIMULATION)
            .map(GradedTest::id)
            .toList();
  }

  /** Returns what is wrong with the report of a failed test; empty if the report is clear. */
  Optional<String> flaw(String test, String report) {
    return checked.contains(test) ? flaw(report) : Optional.empty();
  }

  static Optional<String> flaw(String report) {
    if (Failure.isComparison(report)) {
      return Optional.of("only compares two values");
    }
    if (EXCEPTION.matcher(report).lookingAt()) {
      return Optional.of("only shows an exception");
    }
    if (report.lines().anyMatch(line -> line.endsWith("..."))) {
      return Optional.of("is cut off");
    }
    return RIGHT_BEHAVIOR.matcher(report).find()
        ? Optional.empty()
        : Optional.of("does not say what should have happened");
  }
}
