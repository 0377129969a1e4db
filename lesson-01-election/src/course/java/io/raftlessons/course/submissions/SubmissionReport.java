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

/**
 * The results of all parts of a submission. A part is empty if it was not graded.
 *
 * @param separate the scores of the separate exercises that were graded
 */
record SubmissionReport(
    Track track, Optional<Score> score, Optional<Hunt.Result> hunt, List<SeparateScore> separate) {
  /**
   * Returns whether a separate exercise gives the grade, or such exercises are the student's only
   * work.
   */
  boolean showsOnlySeparateExercise() {
    return track.isSeparate()
        || (!separate.isEmpty()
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

  /** Returns the separate scores that the student sees: that of the track, or else all. */
  List<SeparateScore> shown() {
    return separate.stream()
        .filter(each -> !track.isSeparate() || each.key().equals(track.name()))
        .toList();
  }

  /** Returns the points for Gradescope, Moodle and Canvas. */
  int grade() {
    return track.isSeparate()
        ? shown().stream().mapToInt(SeparateScore::points).sum()
        : score.map(Score::points).orElse(0) + hunt.map(Hunt.Result::points).orElse(0);
  }

  /** Returns the report for the student. Its first line has the score that matters. */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    if (showsOnlySeparateExercise()) {
      for (SeparateScore each : shown()) {
        lines.add(each.summary());
        lines.addAll(each.report().subList(0, each.report().size() - 1));
      }
      lines.add(
          track.isSeparate()
              ? "The exercises and the bug hunt do not count for this grade."
              : "The exercises of lesson %s have a score of their own. This submission contains none of them."
                  .formatted(score.orElseThrow().lesson().number()));
      return lines;
    }
    score.ifPresent(result -> lines.addAll(new ScoreText(result, true).lines()));
    hunt.ifPresent(result -> lines.addAll(result.lines()));
    separate.forEach(result -> lines.addAll(result.lines()));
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
    json.putAll(SeparateScore.json(separate));
    return json;
  }
}
