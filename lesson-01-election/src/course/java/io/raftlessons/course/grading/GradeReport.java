package io.raftlessons.course.grading;

import io.raftlessons.course.ExerciseId;
import io.raftlessons.course.grading.Score.Line;
import io.raftlessons.course.testrun.Grade;
import io.raftlessons.course.testrun.Grade.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of a grading, as text for the console and in parts for a page.
 *
 * @param lines the text for the console
 * @param score the score; empty unless the whole lesson was graded
 * @param warnings what the student should know about the files and about tests that have passed,
 *     one line each
 * @param red the failed tests, of which the first says best what is wrong
 * @param output what the student's code printed in the first failed test, or else in the first test
 *     in which it printed
 */
public record GradeReport(
    boolean passed,
    List<String> lines,
    Optional<Score> score,
    List<String> warnings,
    List<Row> rows,
    List<Red> red,
    Optional<Output> output) {
  /**
   * The result of the rule tests of an exercise, or of a section that covers all exercises.
   *
   * @param state the worst state of these tests, such as "not started"
   */
  public record Row(String id, String title, int points, int max, String state) {}

  /**
   * A failed test.
   *
   * @param exercise the exercise at fault if it is known, or else the one that the test grades
   * @param repeat the command that repeats only this test
   */
  public record Red(GradedTest test, Grade grade, String exercise, String repeat) {}

  /** The lines that were printed during a test. */
  public record Output(GradedTest test, List<String> lines) {}

  /** Returns a report for which no test has run. */
  public static GradeReport ofText(boolean passed, List<String> lines) {
    return new GradeReport(
        passed, lines, Optional.empty(), List.of(), List.of(), List.of(), Optional.empty());
  }

  /** Returns the report on all tests of a lesson. Exercises that are not started do not fail it. */
  static GradeReport ofLesson(
      Score score, GradeDetails details, List<String> lines, Optional<Output> output) {
    return new GradeReport(
        details.red().isEmpty(),
        lines,
        Optional.of(score),
        warnings(score),
        rows(score),
        red(score, details),
        output);
  }

  /** Returns the report on some tests, which must all pass. */
  static GradeReport ofPart(
      Score score, GradeDetails details, List<String> lines, Optional<Output> output) {
    return new GradeReport(
        details.lines().stream().allMatch(line -> line.grade().state() == State.PASSED),
        lines,
        Optional.empty(),
        warnings(score),
        rows(score),
        red(score, details),
        output);
  }

  private static List<String> warnings(Score score) {
    return Stream.concat(score.warnings().stream(), score.notes().stream()).toList();
  }

  private static List<Row> rows(Score score) {
    return score.rows().stream()
        .map(row -> new Row(row.id(), row.title(), row.points(), row.max(), state(row)))
        .toList();
  }

  private static String state(Score.Row row) {
    return Stream.of(State.FAILED, State.NOT_STARTED, State.NOT_RUN)
        .filter(row::any)
        .findFirst()
        .orElse(State.PASSED)
        .inWords();
  }

  private static List<Red> red(Score score, GradeDetails details) {
    List<Red> red = new ArrayList<>();
    for (Line line : details.red()) {
      Optional<ExerciseId> atFault = red.isEmpty() ? details.atFault() : Optional.empty();
      red.add(
          new Red(
              line.test(),
              line.grade(),
              atFault.map(ExerciseId::toString).orElse(line.test().exercise()),
              new RedTest(score.lesson(), line, true, details.alone(), true).command()));
    }
    return red;
  }
}
