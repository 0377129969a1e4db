package io.raftlessons.course.submissions;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.CommandFailedException;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.exercise.Starter;
import io.raftlessons.course.exercise.StudentPart;
import io.raftlessons.course.grading.GradedTest;
import io.raftlessons.course.grading.GradedTests;
import io.raftlessons.course.grading.SubmittedParts;
import io.raftlessons.course.testrun.Outcome;
import io.raftlessons.course.testrun.Outcome.Colour;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Damages the grader, and checks that a correct submission gets no score instead of 0 points. */
@Tag("slow")
@Tag("release")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "a shell script damages the grader's JVM")
class GraderFailureTest {
  private static final Duration LONG = Duration.ofMinutes(5);

  /** The only graded test that runs, to save time. */
  private static final String TEST = "election.VotingTest#voteIsSavedBeforeItIsSent";

  private final Lesson lesson = Lesson.current();

  @TempDir Path directory;

  /** Returns a grader that starts each JVM through a script, with the command as its arguments. */
  private Grader grader(String script) {
    List<GradedTest> tests =
        GradedTests.of(lesson).stream().filter(test -> test.id().equals(TEST)).toList();
    Sandbox sandbox = new Sandbox(List.of("sh", "-c", script, "sh"), true);
    return new Grader(lesson, sandbox, new Grader.Limits(LONG, LONG, "256m"), tests, true);
  }

  private Path solution() throws IOException {
    Path student = Files.createDirectory(directory.resolve("student"));
    String solved = Starter.solved(StudentPart.of(lesson).get(0), exercise -> true);
    Files.writeString(student.resolve("MyElection.java"), solved);
    return student;
  }

  private void assertNoScore(String script, String reason) throws IOException {
    Path student = solution();
    assertThatThrownBy(() -> grader(script).grade(student, directory.resolve("work")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void testThatAlsoFailsOnOurSolutionGivesNoScore() throws IOException {
    assertNoScore(
        "java=$1; shift; exec \"$java\" -Djunit.jupiter.execution.timeout.default=1ns \"$@\"",
        "our own solution");
  }

  @Test
  void damagedClassOfTheCourseGivesNoScore() throws IOException {
    Path classes = directory.resolve("lesson-01-damaged");
    Path parent = Files.createDirectories(classes.resolve("io/raftlessons/election"));
    Files.writeString(parent.resolve("ReferenceElection.class"), "no class file");
    assertNoScore(
        """
        for each; do
          shift
          if [ "$last" = -cp ]; then each="%s:$each"; fi
          set -- "$@" "$each"
          last=$each
        done
        exec "$@"
        """
            .formatted(classes),
        "our own solution");
  }

  @Test
  void jvmThatTheSystemKillsGivesNoScore() throws IOException {
    assertNoScore("kill -9 $$", "signal 9");
  }

  @Test
  void huntWhoseJvmCannotStartGivesNoScore() throws IOException {
    Files.writeString(
        directory.resolve("MyOwnTest.java"),
        """
        package io.raftlessons.core;
        class MyOwnTest {
          @org.junit.jupiter.api.Test void own() { Electorate.fixed(CoreFixture.servers(7)); }
        }
        """);
    assertThatThrownBy(() -> grader("exit 1").hunt(directory))
        .hasMessageContaining("our own solution");
  }

  @Test
  void zipFileThatThisMachineCannotOpenGivesNoScore() {
    Path gone = directory.resolve("gone.zip");
    assertThatThrownBy(() -> grader("exit 1").grade(gone, directory))
        .isInstanceOf(IOException.class);
  }

  @Test
  void graderThatHangsGivesNoScoreOnGradescope() throws Exception {
    Path pipe = directory.resolve("MyElection.java");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    Path results = directory.resolve("results.json");
    TimeBudget none = new TimeBudget(Duration.ZERO, System::nanoTime);
    GradescopeRun run = new GradescopeRun(grader("exit 1"), Track.EXERCISES, none, "", results);
    // The thread that hangs must not create files while JUnit deletes the directory.
    Path unwritable = Path.of("/dev/null/work");
    // While the pipe is open for writing, the grader waits for the content of the file.
    try (FileChannel writer = FileChannel.open(pipe, READ, WRITE)) {
      writer.write(ByteBuffer.allocate(1));
      assertThat(run.grade(pipe, unwritable)).isFalse();
    }
    assertThat(results).content().doesNotContain("\"score\"");
  }

  @Test
  void exceptionOfTheGraderInTheCheckIsNoVerdict() throws IOException {
    Map<String, String> settings = Map.of("raft.exercises", solution() + "\0");
    Outcome outcome = StudentImplementation.with(settings, SubmittedParts::check);
    assertThat(outcome.colour()).isEqualTo(Colour.BROKEN);
  }

  @Test
  void damagedLibraryIsNoErrorInTheSource() throws IOException {
    Path jar = Files.writeString(directory.resolve("damaged.jar"), "no zip file");
    assertThatThrownBy(
            () ->
                StudentImplementation.with(
                    Map.of(MutantCompiler.COMPILE_PATH, jar.toString()),
                    GraderFailureTest::compileEmptyClass))
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContaining("damaged.jar");
  }

  private static Map<String, byte[]> compileEmptyClass() {
    try (MutantCompiler compiler = new MutantCompiler()) {
      return compiler.compile(Map.of("My.java", "class My {}"), IllegalArgumentException::new);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
