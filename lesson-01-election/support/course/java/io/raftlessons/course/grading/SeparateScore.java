package io.raftlessons.course.grading;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.testrun.Grade;
import io.raftlessons.course.testrun.Outcome;
import io.raftlessons.course.testrun.Outcome.Colour;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The score of a {@link SeparateExercise}.
 *
 * @param key the {@link SeparateExercise#key} of the exercise
 * @param report the lines for the student, of which the last one has the points
 * @param note why the files were not graded, or "" if they were graded
 */
public record SeparateScore(String key, int points, List<String> report, String note) {
  /** The name that selects the separate exercise instead of a test. */
  public static final String JOB = "separate exercise";

  /** The length of the longest report in characters. A report must fit into an outcome. */
  private static final int MAX_REPORT = 16_000;

  public SeparateScore {
    report = List.copyOf(report);
  }

  /** Grades the separate exercise in this JVM, and returns the score as the outcome of a test. */
  public static Outcome gradeHere() {
    try {
      SeparateScore score = SeparateExercise.of(Lesson.current()).orElseThrow().grade();
      Grade grade =
          new Grade(JOB, Grade.State.PASSED, score.points, score.points, 0, score.text(), "");
      return new Outcome(JOB, Colour.GREEN, 0, "", grade);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return failed("the grading was interrupted");
    } catch (IOException | RuntimeException | Error e) {
      // Without an outcome, the grader would wait until the time limit.
      return failed(e.getMessage() == null ? e.toString() : e.getMessage());
    }
  }

  private static Outcome failed(String why) {
    return new Outcome(
        JOB, Colour.RED, 0, why.replaceAll("\\s+", " "), Grade.notRun(JOB, "not graded"));
  }

  /** Returns the report as one text. A report that is too long loses its middle. */
  private String text() {
    String text = String.join("\n", report);
    int half = MAX_REPORT / 2;
    return text.length() <= MAX_REPORT
        ? text
        : text.substring(0, half) + "\n...\n" + text.substring(text.length() - half);
  }

  /** Returns the score that {@link #gradeHere} has sent, or 0 points with the reason. */
  public static SeparateScore of(SeparateExercise exercise, Outcome outcome) {
    if (outcome.colour() != Colour.GREEN) {
      String line = exercise.title() + ": 0 points, not graded: " + outcome.why();
      return new SeparateScore(exercise.key(), 0, List.of(line), outcome.why());
    }
    Grade grade = outcome.grade();
    return new SeparateScore(exercise.key(), grade.clean(), grade.why().lines().toList(), "");
  }

  /** Returns the lines that follow the report of the lesson. */
  public List<String> lines() {
    List<String> lines =
        new ArrayList<>(List.of("", "This score does not count for the points of the lesson:"));
    lines.addAll(report);
    return lines;
  }

  /** Returns the field that a JSON file of the lesson's score gets. Gradescope keeps this field. */
  public Map<String, Object> json() {
    return Map.of("extra_data", Map.of(key, points));
  }
}
