package io.raftlessons.course.grading;

import io.raftlessons.console.QuietTests;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.exercise.StudentCode;
import io.raftlessons.course.testrun.Grade;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.platform.launcher.TestPlan;

/**
 * Prints and writes the score after the tests of a lesson. The listener does nothing if none of the
 * tests is graded.
 *
 * <p>Several JVMs can share the tests of a lesson. Each JVM adds its results to a file, and the JVM
 * that completes the results prints the score. If there is only one JVM ({@code score.forks} is 1),
 * this JVM always prints the score.
 */
public final class ScoreListener extends GradeListener {
  private static final String COLLECTED = "collected.tsv";

  private final Lesson lesson;
  private final Path directory;
  private final PrintStream out;

  /**
   * Identifies the build, or this JVM if there is no build. The grades of another build are
   * discarded.
   */
  private final String run;

  /** Whether no other JVM runs tests of this lesson. */
  private final boolean alone;

  /** Whether the command line selects single tests, so that there is no score. */
  private final boolean part;

  /**
   * Creates the listener with the settings of this JVM. JUnit's launcher calls this constructor.
   */
  public ScoreListener() {
    this(
        Lesson.current(),
        Path.of("target/score").toAbsolutePath(),
        System.out,
        System.getProperty("score.run", "JVM " + ProcessHandle.current().pid()),
        Integer.getInteger("score.forks", 1) == 1,
        !System.getProperty("test", "").isEmpty());
  }

  ScoreListener(
      Lesson lesson, Path directory, PrintStream out, String run, boolean alone, boolean part) {
    super(lesson.number());
    this.lesson = lesson;
    this.directory = directory;
    this.out = out;
    this.run = run;
    this.alone = alone;
    this.part = part;
  }

  @Override
  public void testPlanExecutionFinished(TestPlan plan) {
    // The score of the reference would only repeat that the tests have passed.
    if (StudentImplementation.isChosen() || !QuietTests.isQuiet(plan)) {
      finished(grades());
    }
  }

  void finished(List<Grade> grades) {
    if (grades.isEmpty()) {
      return;
    }
    try {
      Files.createDirectories(directory);
      try (FileChannel lock =
          FileChannel.open(
              directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        lock.lock(); // closing the channel releases the lock
        report(collected(grades));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Adds these grades to those of the other JVMs in the same build, and returns all of them. */
  private List<Grade> collected(List<Grade> grades) throws IOException {
    Path file = directory.resolve(COLLECTED);
    List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
    List<String> kept = new ArrayList<>();
    kept.add(run);
    if (!lines.isEmpty() && lines.get(0).equals(run)) {
      kept.addAll(lines.subList(1, lines.size()));
    }
    grades.forEach(grade -> kept.add(grade.line()));
    Files.write(file, kept);
    return kept.stream().skip(1).map(Grade::parse).toList();
  }

  private void report(List<Grade> grades) throws IOException {
    Score score =
        Score.of(lesson, TestedImplementation.inWords(), GradedTests.of(lesson), grades)
            .with(
                StudentImplementation.isChosen()
                    ? StudentCode.compile(lesson).warnings()
                    : List.of());
    if (alone || score.complete()) {
      ScoreText told = new ScoreText(score, StudentImplementation.isChosen());
      List<String> text = part ? told.ofPart() : told.lines();
      if (part) {
        ScoreFiles.writeText(directory, text);
      } else {
        ScoreFiles.write(directory, score, text);
      }
      text.forEach(out::println);
    }
  }
}
