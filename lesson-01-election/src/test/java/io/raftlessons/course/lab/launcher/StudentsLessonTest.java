package io.raftlessons.course.lab.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the parts of the launcher that depend on the files in a student's lesson. */
class StudentsLessonTest {
  private static final String MY_RAFT =
      "src/exercise/java/io/raftlessons/emptypage/lesson1/MyRaft.java";

  private final Path lesson;

  StudentsLessonTest(@TempDir Path clone) throws IOException {
    lesson = clone.resolve("lesson-01-election");
    write("pom.xml", "");
  }

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(lesson.resolve(name).resolveSibling(""));
    return Files.writeString(lesson.resolve(name), text);
  }

  @Test
  void restoreCreatesDeletedStartersButNeitherWrittenNorMovedOnes() throws IOException {
    Path zip = Path.of("src/test/resources/released/starters.zip");
    Files.write(write(zip.toString(), ""), Files.readAllBytes(zip));
    Path written = write("src/exercise/java/io/raftlessons/election/MyElection.java", "my work");
    write("src/exercise/java/moved/MyNetwork.java", "");
    assertThat(Starters.notes(lesson)).singleElement().asString().startsWith("MyRaft.java");

    assertThat(Starters.restore(lesson)).hasSize(1);

    assertThat(lesson.resolve(MY_RAFT)).content().contains("class MyRaft");
    assertThat(written).hasContent("my work");
    assertThat(Starters.notes(lesson)).isEmpty();
  }

  @Test
  void bareHintFollowsTheLastReportUntilTheStudentSavesAFile() throws IOException {
    LabCommand hint = LabCommand.typed(lesson, List.of("hint"));
    Files.setLastModifiedTime(write(MY_RAFT, ""), FileTime.fromMillis(20_000));
    LastReport.record(lesson, "raft 7");
    assertThat(LastReport.applyTo(hint).words()).containsExactly("hint", "raft", "7");

    Files.setLastModifiedTime(
        lesson.resolve("target/lab/last-report.txt"), FileTime.fromMillis(10_000));
    assertThat(LastReport.applyTo(hint).words()).containsExactly("hint");
  }

  @ParameterizedTest
  @CsvSource({
    "1.3, 1.3",
    "start 1.3, 1.3",
    "watch raft, raft",
    "raft story 2, raft 2",
    "storage, storage",
    "raft diff, 1.1"
  })
  void bareVerbsContinueFromTheLastCheckAlsoAfterAnExerciseIsSaved(String last, String subject)
      throws IOException {
    LastReport.begin(lesson, List.of("1.1"));
    LastReport.begin(lesson, List.of(last.split(" ")));
    Files.setLastModifiedTime(
        lesson.resolve("target/lab/last-report.txt"), FileTime.fromMillis(10_000));
    write("src/exercise/java/io/raftlessons/election/MyElection.java", "");

    for (String verb : List.of("hint", "watch", "debug")) {
      assertThat(continued(verb)).isEqualTo(verb + " " + subject);
    }
    assertThat(continued("watch", "1.5")).isEqualTo("watch 1.5");
    assertThat(continued("watch", "-Dex=1.5")).isEqualTo("watch");
  }

  @Test
  void watchFollowsABareLabThatEndsBeforeItsReport() throws IOException {
    LastReport.begin(lesson, List.of("raft", "1"));
    LastReport.begin(lesson, List.of());
    assertThat(continued("watch")).isEqualTo("watch");
  }

  private String continued(String... typed) throws IOException {
    return String.join(" ", LastReport.applyTo(LabCommand.typed(lesson, List.of(typed))).words());
  }

  @Test
  void gradedTestMayHaveAPlainWordAsItsName() throws IOException {
    write("src/test/java/SomeTest.java", "@Points(1) @Test void check() {}");
    LabCommand check = LabCommand.typed(lesson, List.of("check"));
    assertThat(check.resolve(lesson.toFile()).words()).containsExactly("check");
  }
}
