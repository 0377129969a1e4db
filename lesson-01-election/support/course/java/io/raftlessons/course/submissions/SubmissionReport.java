package io.raftlessons.course.submissions;

import io.raftlessons.course.grading.Score;
import io.raftlessons.course.grading.ScoreText;
import io.raftlessons.course.grading.SeparateScore;
import io.raftlessons.course.hunt.Hunt;
import io.raftlessons.course.testrun.Grade;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The results of all parts of a submission. A part is empty if it was not graded. */
record SubmissionReport(
    Optional<Score> score, Optional<Hunt.Result> hunt, Optional<SeparateScore> separate) {
  /** Returns whether the student has worked on the separate exercise and on nothing else. */
  boolean hasOnlySeparateExercise() {
    return separate.isPresent()
        && hunt.isEmpty()
        && score.filter(SubmissionReport::isNotStarted).isPresent();
  }

  private static boolean isNotStarted(Score score) {
    return score.grades().values().stream()
        .allMatch(
            grade ->
                grade.state() == Grade.State.NOT_STARTED
                    || (grade.state() == Grade.State.NOT_RUN
                        && grade.why().startsWith(Submission.MISSING)));
  }

  /** Returns the report for the student. Its first line has the score that matters. */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    if (hasOnlySeparateExercise()) {
      List<String> report = separate.orElseThrow().report();
      lines.add(report.get(report.size() - 1));
      lines.addAll(report.subList(0, report.size() - 1));
      lines.add(
          "The exercises of lesson %s have a score of their own. This submission contains none of them."
              .formatted(score.orElseThrow().lesson().number()));
      return lines;
    }
    score.ifPresent(result -> lines.addAll(new ScoreText(result, true).lines()));
    hunt.ifPresent(result -> lines.addAll(result.lines()));
    separate.ifPresent(result -> lines.addAll(result.lines()));
    return lines;
  }
}
