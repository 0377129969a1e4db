package io.raftlessons.emptypage.lab;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.submissions.Submission;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that {@code ./lab raft} and the instructor's grader compile the same files. */
@Tag("slow")
class SameFilesTest {
  private static final String PACKAGE = "package io.raftlessons.emptypage;\n";
  private static final String MY_RAFT =
      PACKAGE + "import util.*; /* see Notes */ class MyRaft { Timeouts t; RaftServer s; }";

  private final Path submission;
  private final Path sources;
  private final Path staged;

  SameFilesTest(@TempDir Path root) {
    submission = root.resolve("submission");
    sources = submission.resolve("src/exercise/java");
    staged = root.resolve("staged");
  }

  /** Writes a file, whose path starts in the directory of MyRaft. */
  private Path write(String path, String text) throws IOException {
    Path file = sources.resolve("io/raftlessons/emptypage").resolve(path).normalize();
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  private void writeSolution() throws IOException {
    write("MyRaft.java", MY_RAFT.replace("import util.*;", ""));
    write("Timeouts.java", PACKAGE + "class Timeouts {}");
  }

  private static Set<String> classesIn(Path root) {
    return StudentImplementation.whileTesting(
        root,
        () -> {
          try {
            return RaftFiles.compile(RaftLesson.FIGURE_2).keySet();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  private void assertBothCompile(String... simpleNames) throws IOException {
    Submission.stage(Lesson.current(), List.of(submission), staged);
    assertThat(classesIn(staged))
        .isEqualTo(classesIn(sources))
        .map(name -> name.substring(name.lastIndexOf('.') + 1))
        .containsExactlyInAnyOrder(simpleNames);
  }

  @ParameterizedTest
  @CsvSource({
    "Timeouts.java, package io.raftlessons.emptypage; class Timeouts {}",
    "Helpers.java, package io.raftlessons.emptypage; record Timeouts() {}",
    "helpers/Timeouts.java, /* mine */ package  io.raftlessons.emptypage ; class Timeouts {}",
    "Timeouts (1).java, package io.raftlessons.emptypage; class Timeouts {}"
  })
  void helperIsFoundByTheTypeThatItDeclares(String path, String text) throws IOException {
    write("MyRaft.java", MY_RAFT.replace("import util.*;", ""));
    write(path, text);
    assertBothCompile("MyRaft", "Timeouts");
  }

  @Test
  void helperOfAHelperIsFoundInAnotherPackageAndEncoding() throws IOException {
    write("MyRaft.java", MY_RAFT);
    write("Timeouts.java", "\uFEFFpackage util;\r\npublic class Timeouts { Ticks ticks; }");
    Files.writeString(write("Ticks.java", ""), "package util; class Ticks {} // Jürgen", UTF_16);
    assertBothCompile("MyRaft", "Timeouts", "Ticks");
  }

  @Test
  void strayCopiesAndUnusedFilesAreIgnoredAlthoughTheyDoNotCompile() throws IOException {
    writeSolution();
    for (String path :
        List.of("MyRaft (1).java", "MyRaftOld.java", "old/MyRaft.java", "../MyRaft.java")) {
      write(path, PACKAGE + "class MyRaft { broken }");
    }
    for (String path : List.of("Timeouts-2.java", "TimeoutsOld.java", "old/Timeouts.java")) {
      write(path, PACKAGE + "class Timeouts { broken }");
    }
    write("Notes.java", "broken");
    write("MyNotes.java", PACKAGE + "broken");
    write("RaftServer.java", PACKAGE + "interface RaftServer {}");
    assertBothCompile("MyRaft", "Timeouts");
  }

  @Test
  void twoVersionsOfAnExerciseDoNotCostTheOwnRaft() throws IOException {
    writeSolution();
    write("../a/MyReplication.java", "a");
    write("../b/MyReplication.java", "b");
    assertThatThrownBy(() -> Submission.stage(Lesson.current(), List.of(submission), staged))
        .hasMessageContaining("two versions of MyReplication.java");
    assertThat(classesIn(staged)).isEqualTo(classesIn(sources));
  }

  @Test
  void bothRefuseToChooseBetweenTwoVersionsOfAHelper() throws IOException {
    write("MyRaft.java", MY_RAFT);
    write("a/Timeouts.java", PACKAGE + "class Timeouts {}");
    write("b/Timeouts.java", PACKAGE + "class Timeouts { int ticks; }");
    assertThatThrownBy(() -> classesIn(sources)).hasMessageContaining("two versions of Timeouts");
    assertThatThrownBy(() -> Submission.stage(Lesson.current(), List.of(submission), staged))
        .hasMessageContaining("two versions of Timeouts");
  }
}
