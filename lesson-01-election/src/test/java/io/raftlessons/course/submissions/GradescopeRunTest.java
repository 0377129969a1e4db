package io.raftlessons.course.submissions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.exercise.Starter;
import io.raftlessons.course.exercise.StudentPart;
import io.raftlessons.course.grading.GradedTest;
import io.raftlessons.course.grading.GradedTests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Grades submissions for Gradescope in which one part does not end, or makes the grader fail. */
@Tag("slow")
@Tag("release")
class GradescopeRunTest {
  /** The only graded test that runs, to save time. It calls {@code upToDate}. */
  private static final String TEST = "election.VotingTest#onlyACandidateWithAnUpToDateLogGetsAVote";

  private static final Duration LONG = Duration.ofMinutes(5);

  private final Path submission;
  private final Path work;
  private final Path results;

  GradescopeRunTest(@TempDir Path directory) throws IOException {
    submission = Files.createDirectory(directory.resolve("submission"));
    work = Files.createDirectory(directory.resolve("work"));
    results = directory.resolve("results.json");
  }

  @Test
  void resultsHaveThePointsOfTheExercisesWhileTheHuntHangs() throws Exception {
    submit("", "while (Electorate.fixed(CoreFixture.servers(7)) != null) {}");
    ExecutorService thread = Executors.newSingleThreadExecutor();
    try {
      var unused = thread.submit(() -> grade(LONG, Sandbox.best()));
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(results).content().contains("Not graded: the bug hunt"));
      assertThat(Files.readString(results))
          .containsPattern("^\\{\\s*\"score\": [1-9]")
          .doesNotContain("Not graded: the exercises");
    } finally {
      thread.shutdownNow();
      await().until(thread::isTerminated);
    }
  }

  @Test
  void endlessLoopInAnExerciseEndsWithItsShareAndTheHuntFollows() throws Exception {
    submit("if (log.lastIndex() >= 0) { while (true) {} }", "undefined++;");
    assertThat(grade(Duration.ofSeconds(5), Sandbox.best()))
        .containsSubsequence("exceeded its time limit", "MyQuorumTest.java does not compile")
        .doesNotContain("Not graded: ", "did not end within");
  }

  @Test
  void failureOfTheGraderInOnePartIsReportedAndTheNextPartFollows() throws Exception {
    submit("", "undefined++;");
    Sandbox broken = new Sandbox(List.of(work.resolve("no-such-command").toString()), true);
    assertThat(grade(LONG, broken))
        .doesNotContain("\"score\"")
        .containsSubsequence(
            "Not graded: the exercises, because the grader failed with java.io.IOException",
            "MyQuorumTest.java does not compile");
  }

  /** Hands in the solution with statements at the start of {@code upToDate}, and a test. */
  private void submit(String inExercise, String inTest) throws IOException {
    String solved = Starter.solved(StudentPart.of(Lesson.current()).get(0), exercise -> true);
    int body = solved.indexOf("{", solved.indexOf("protected boolean upToDate")) + 1;
    Files.writeString(
        submission.resolve("MyElection.java"), new StringBuilder(solved).insert(body, inExercise));
    Files.writeString(
        submission.resolve("MyQuorumTest.java"),
        """
        package io.raftlessons.core;
        class MyQuorumTest { @org.junit.jupiter.api.Test void own() { %s } }
        """
            .formatted(inTest));
  }

  /** Returns the text of the final results. */
  private String grade(Duration budget, Sandbox sandbox) throws IOException, InterruptedException {
    Lesson lesson = Lesson.current();
    List<GradedTest> tests =
        GradedTests.of(lesson).stream().filter(test -> test.id().equals(TEST)).toList();
    Grader grader = new Grader(lesson, sandbox, new Grader.Limits(LONG, LONG, "256m"), tests, true);
    new GradescopeRun(
            grader, Track.EXERCISES, new TimeBudget(budget, System::nanoTime), "", results)
        .grade(submission, work);
    return Files.readString(results);
  }
}
