package io.raftlessons.course.submissions;

import io.raftlessons.course.grading.Score;
import io.raftlessons.course.grading.ScoreFiles;
import io.raftlessons.course.grading.ScoreText;
import io.raftlessons.course.grading.SeparateScore;
import io.raftlessons.course.hunt.Hunt;
import io.raftlessons.course.testrun.Grade;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The results of all parts of a submission. A part is empty if it was not graded. */
record SubmissionReport(
    Track track,
    Optional<Score> score,
    Optional<Hunt.Result> hunt,
    Optional<SeparateScore> separate) {
  /** Returns whether the separate exercise gives the grade, or is the student's only work. */
  boolean showsOnlySeparateExercise() {
    return track.isSeparate()
        || (separate.isPresent()
            && hunt.isEmpty()
            && score.filter(SubmissionReport::isNotStarted).isPresent());
  }

  private static boolean isNotStarted(Score score) {
    return score.grades().values().stream()
        .allMatch(
            grade ->
                grade.state() == Grade.State.NOT_STARTED
                    || (grade.state() == Grade.State.NOT_RUN
                        && grade.why().startsWith(Submission.MISSING)));
  }

  /** Returns the points for Gradescope, Moodle and Canvas. */
  int grade() {
    return track.isSeparate()
        ? separate.map(SeparateScore::points).orElse(0)
        : score.map(Score::points).orElse(0) + hunt.map(Hunt.Result::points).orElse(0);
  }

  /** Returns the report for the student. Its first line has the score that matters. */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    if (showsOnlySeparateExercise()) {
      separate
          .map(SeparateScore::report)
          .ifPresent(
              report -> {
                lines.add(report.get(report.size() - 1));
                lines.addAll(report.subList(0, report.size() - 1));
              });
      lines.add(
          track.isSeparate()
              ? "The exercises and the bug hunt do not count for this grade."
              : "The exercises of lesson %s have a score of their own. This submission contains none of them."
                  .formatted(score.orElseThrow().lesson().number()));
      return lines;
    }
    score.ifPresent(result -> lines.addAll(new ScoreText(result, true).lines()));
    hunt.ifPresent(result -> lines.addAll(result.lines()));
    separate.ifPresent(result -> lines.addAll(result.lines()));
    return lines;
  }

  /** Returns the results in Gradescope's format, with a text as the output. */
  Map<String, Object> gradescope(List<String> text) {
    Map<String, Object> json = new LinkedHashMap<>();
    if (!track.isSeparate()) {
      score.ifPresent(result -> json.putAll(ScoreFiles.gradescope(result, text)));
    }
    json.put("score", grade());
    json.put("output", String.join("\n", text));
    separate.ifPresent(result -> json.putAll(result.json()));
    return json;
  }
}
