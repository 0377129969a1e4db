package io.raftlessons.course.story;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.exercise.Starter;
import io.raftlessons.course.exercise.StudentPart;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the story that a student reads after a failed test. */
@Tag("slow")
@Tag("release")
class StoryReportTest {
  private static final Lesson LESSON = Lesson.current();
  private static final String QUORUM = "electorate.isQuorum(votes::contains)";

  @TempDir Path directory;

  /** Returns the report on the solution with another condition for winning an election. */
  private List<String> report(String quorum) throws IOException {
    StudentPart part = StudentPart.of(LESSON).get(0);
    String solved = Starter.solved(part, exercise -> true);
    assertThat(solved).containsOnlyOnce(QUORUM);
    Path file = directory.resolve(part.file());
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, solved.replace(QUORUM, quorum));
    return StudentImplementation.whileTesting(
        directory,
        () -> {
          try {
            return new StoryReport(LESSON, Duration.ofMinutes(1)).lines();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  @Test
  void storyNamesTheRuleTheCommandsAndThePlay() throws IOException {
    List<String> lines = report("votes.size() >= electorate.members().size() / 2");

    assertThat(String.join("\n", lines))
        .contains(
            "Your servers break this rule: A term has at most one leader.\n",
            "\n  At the last command, term 1 has two leaders: ",
            "\n  Watch it: ./lab play target/story-1.script --mine");
    assertThat(Files.readAllLines(LESSON.directory().resolve("target/story-1.script")))
        .filteredOn(line -> !line.startsWith("#"))
        .isNotEmpty()
        .isEqualTo(lines.stream().filter(l -> l.startsWith("    ")).map(String::strip).toList());
  }

  @Test
  void exceptionOfTheStudentsCodeBecomesAStory() throws IOException {
    assertThat(String.join("\n", report("1 / (votes.size() - 2) > 0")))
        .contains("without an exception", "is down because it stopped: / by zero");
  }

  @Test
  void searchThatDoesNotEndIsAbandoned() {
    StoryReport report = new StoryReport(LESSON, Duration.ofMillis(1));
    CountDownLatch testHasEnded = new CountDownLatch(1);
    PrintStream out = System.out;
    PrintStream err = System.err;
    try {
      List<String> lines =
          report.lines(
              () -> {
                testHasEnded.await();
                return List.of();
              });

      assertThat(lines).singleElement().asString().contains("stopped at its time limit");
      assertThat(report.isStuck()).isTrue();
    } finally {
      testHasEnded.countDown();
      System.setOut(out);
      System.setErr(err);
    }
  }
}
