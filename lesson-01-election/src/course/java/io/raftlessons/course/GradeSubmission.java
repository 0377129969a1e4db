package io.raftlessons.course;

import io.raftlessons.course.submissions.Grader;
import io.raftlessons.course.submissions.GradescopeRun;
import io.raftlessons.course.submissions.Sandbox;
import io.raftlessons.course.submissions.TimeBudget;
import io.raftlessons.course.submissions.Track;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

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
    TimeBudget budget = TimeBudget.usual();
    Sandbox sandbox = Sandbox.best();
    Lesson lesson = Lesson.current();
    Grader grader = new Grader(lesson, sandbox, Grader.Limits.usual());
    boolean hasScore =
        new GradescopeRun(
                grader, Track.required(lesson), budget, sandbox.inWords(), Path.of(args[1]))
            .grade(Path.of(args[0]), Files.createTempDirectory("submission"));
    if (!hasScore) {
      throw new IOException(
          "the grader has failed, and gives no score: " + Files.readString(Path.of(args[1])));
    }
  }
}
