package io.raftlessons.course.lab;

import io.raftlessons.course.DoesNotCompileException;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.exercise.Assignment;
import io.raftlessons.course.exercise.CompilerErrors;
import io.raftlessons.course.exercise.StudentCode;
import io.raftlessons.course.grading.GradeLesson;
import io.raftlessons.course.grading.GradeReport;
import io.raftlessons.course.grading.GradedTest;
import io.raftlessons.course.grading.GradedTests;
import io.raftlessons.course.testrun.ShownCheck;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Repeats graded tests on the student's exercises, after they have run on our code. */
record ExerciseVerdict(Lesson lesson) {
  /** Returns a sentence and a command if the student's code fails one of the named tests. */
  Optional<String> failure(TestNames names) throws IOException {
    List<GradedTest> tests =
        GradedTests.of(lesson).stream().filter(test -> isNamed(test, names)).toList();
    try {
      return tests.isEmpty() ? Optional.empty() : firstFailure(tests);
    } catch (CompilerErrors | DoesNotCompileException | UsageException cannotRun) {
      return Optional.of("Your exercises fail to compile. To see why: ./lab");
    }
  }

  private static boolean isNamed(GradedTest test, TestNames names) {
    String inPackage = "io.raftlessons." + test.id().substring(0, test.id().lastIndexOf('.') + 1);
    String[] classAndMethod = test.selector().split("#", 2);
    return names.selects(inPackage + classAndMethod[0], classAndMethod[1]);
  }

  private Optional<String> firstFailure(List<GradedTest> tests) throws IOException {
    Set<String> open = StudentCode.compile(lesson).open();
    List<String> written =
        Assignment.of(lesson).stream()
            .map(Assignment::id)
            .filter(id -> !open.contains(id))
            .toList();
    // A test that needs an unwritten exercise runs only if a written one is graded alone.
    for (String exercise : written) {
      List<GradedTest> partlyWritten =
          tests.stream()
              .filter(test -> test.exercises().contains(exercise))
              .filter(test -> !written.containsAll(test.exercises()))
              .toList();
      Optional<String> failure = grade(partlyWritten, exercise);
      if (failure.isPresent()) {
        return failure;
      }
    }
    return grade(tests.stream().filter(test -> written.contains(test.exercise())).toList(), "");
  }

  /** Runs tests on one exercise alone, or on all exercises if {@code alone} is "". */
  private static Optional<String> grade(List<GradedTest> tests, String alone) throws IOException {
    if (tests.isEmpty()) {
      return Optional.empty();
    }
    String ids = String.join(",", tests.stream().map(GradedTest::id).toList());
    Map<String, String> settings = Map.of("raft.impl", "mine", "ex", alone, "test", ids);
    List<GradeReport.Red> red = StudentImplementation.with(settings, ExerciseVerdict::report).red();
    if (red.isEmpty()) {
      return Optional.empty();
    }
    GradeReport.Red first = red.get(0);
    String exercise = alone.isEmpty() ? first.exercise() : alone;
    if (StudentImplementation.isInClone()) {
      ShownCheck.of("exercises").save(first.test().id());
      GradeLesson.recordFailure(first.test(), exercise);
    }
    return Optional.of(
        "Your exercise %s fails the test \"%s\".%nTo see why: %s"
            .formatted(exercise, first.test().inWords(), first.repeat()));
  }

  private static GradeReport report() {
    try {
      return GradeLesson.report(firstVerdict -> {});
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
