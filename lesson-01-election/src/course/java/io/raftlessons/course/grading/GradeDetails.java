package io.raftlessons.course.grading;

import io.raftlessons.course.ExerciseId;
import io.raftlessons.course.grading.Score.Line;
import io.raftlessons.course.testrun.Grade;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Details that a report shows in addition to the score. These details are known only if the
 * student's own JVM ran the tests.
 *
 * @param alone the exercise that was graded alone, while the reference's code replaced the
 *     exercises after it
 * @param open the exercises that the student has not started
 * @param lines the tests with their results. If an exercise was graded alone, these results can
 *     differ from those in the score
 * @param atFault the exercise that makes the first failed test fail, if it is known
 * @param printed the lines that were printed during the first failed test
 */
record GradeDetails(
    Optional<ExerciseId> alone,
    Set<String> open,
    List<Line> lines,
    Optional<ExerciseId> atFault,
    List<String> printed) {
  GradeDetails {
    open = Set.copyOf(open);
    lines = List.copyOf(lines);
    printed = List.copyOf(printed);
  }

  /** Returns details that contain only the results in the score. */
  static GradeDetails of(Score score) {
    return new GradeDetails(Optional.empty(), Set.of(), score.lines(), Optional.empty(), List.of());
  }

  List<Line> red() {
    return lines.stream().filter(line -> line.grade().state() == Grade.State.FAILED).toList();
  }
}
