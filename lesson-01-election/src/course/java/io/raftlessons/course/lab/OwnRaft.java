package io.raftlessons.course.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.raftlessons.course.UsageException;
import io.raftlessons.course.exercise.CompilerErrors;
import io.raftlessons.course.lab.launcher.CheckerBuild;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * Runs {@code ./lab raft} for a JUnit test. The student's classes run in the JVM of the test, so
 * breakpoints work.
 */
public final class OwnRaft {
  /** The tag of the tests of a student's classes. Maven runs them only if -Dtest names them. */
  public static final String TAG = "own-raft";

  private OwnRaft() {}

  /**
   * Compiles the student's saved files, and checks one stage.
   *
   * @throws AssertionError with the open step, the story of a failure, or the compiler's errors
   */
  public static void assertPassesStage(int stage) throws Exception {
    Optional<LessonCommand> raft = LessonCommand.named("raft");
    if (raft.isPresent()) {
      check(raft.get(), stage);
    } else {
      try (CheckerLoader loader = new CheckerLoader(CheckerBuild.classPath())) {
        loader.callOwnRaft("assertPassesStage", stage);
      }
    }
  }

  /** Returns a test for each step and each stage of a lesson. JUnit closes the stream. */
  public static Stream<DynamicTest> stepsOfLesson(int lesson) throws Exception {
    Optional<LessonCommand> raft = LessonCommand.named("raft");
    if (raft.isPresent()) {
      return raft.get().editorTests(lesson).stream();
    }
    CheckerLoader loader = new CheckerLoader(CheckerBuild.classPath());
    Stream<?> tests = (Stream<?>) requireNonNull(loader.callOwnRaft("stepsOfLesson", lesson));
    return tests
        .map(DynamicTest.class::cast)
        .map(test -> dynamicTest(test.getDisplayName(), () -> loader.execute(test.getExecutable())))
        .onClose(loader::close);
  }

  private static void check(LessonCommand raft, int stage)
      throws IOException, InterruptedException {
    ByteArrayOutputStream report = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(report, true, UTF_8);
    try {
      if (raft.run(List.of(Integer.toString(stage)), out)) {
        System.out.print(report.toString(UTF_8));
        return;
      }
    } catch (CompilerErrors | UsageException cannotRun) {
      out.println(cannotRun.getMessage());
    }
    String heading = "Stage " + stage + " does not pass yet. OwnStepsTest tests each step.";
    throw new AssertionError(heading + "\n" + report.toString(UTF_8));
  }
}
