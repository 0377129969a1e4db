package io.raftlessons.course;

import io.raftlessons.course.grading.Score;
import io.raftlessons.course.grading.ScoreFiles;
import io.raftlessons.course.grading.ScoreText;
import io.raftlessons.course.hunt.Hunt;
import io.raftlessons.course.submissions.Grader;
import io.raftlessons.course.submissions.Sandbox;
import io.raftlessons.course.submissions.SeparateScore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Grades one submission for Gradescope. The working directory must be the directory of the lesson.
 */
public final class GradeSubmission {
  private GradeSubmission() {}

  /**
   * Grades the submission and writes the results.
   *
   * @param args the path of the submission, and the path of the file for the results
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    Sandbox sandbox = Sandbox.best();
    Path work = Files.createTempDirectory("submission");
    Grader grader = new Grader(Lesson.current(), sandbox, Grader.Limits.usual());
    Score score = grader.grade(Path.of(args[0]), work);
    List<String> text = new ArrayList<>(List.of(sandbox.inWords()));
    text.addAll(new ScoreText(score, true).lines());
    Optional<Hunt.Result> hunt = grader.hunt(work);
    hunt.ifPresent(result -> text.addAll(result.lines()));
    Optional<SeparateScore> separate = grader.gradeSeparately(work);
    separate.ifPresent(result -> text.addAll(result.lines()));
    Map<String, Object> results = ScoreFiles.gradescope(score, text);
    hunt.ifPresent(result -> results.put("score", score.points() + result.points()));
    separate.ifPresent(result -> results.putAll(result.json()));
    Files.writeString(Path.of(args[1]), Json.readable(results) + "\n");
  }
}
