package io.raftlessons.emptypage.lab;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.grading.GraderWarnings;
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
@Tag("release")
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
  void helpersWithOneNameAreFoundInTwoPackages() throws IOException {
    write("MyRaft.java", PACKAGE + "class MyRaft { Log mine; util.Log other; }");
    write("Log.java", PACKAGE + "class Log {}");
    write("util/Log.java", "package util; public class Log {}");
    assertBothCompile("MyRaft", "Log", "Log");
  }

  @Test
  void fileIsNoHelperIfItsClassIsNestedOrImportedFromElsewhere() throws IOException {
    write(
        "MyRaft.java",
        PACKAGE + "import java.util.List; class MyRaft { class Log {} List<Log> all; }");
    write("Log.java", PACKAGE + "class Log { broken }");
    write("List.java", PACKAGE + "class List { broken }");
    assertBothCompile("MyRaft", "MyRaft$Log");
  }

  @Test
  void classOfTheCourseInACloneIsNoHelper() throws IOException {
    write("MyRaft.java", PACKAGE + "class MyRaft { io.raftlessons.emptypage.check.Goal goal; }");
    Path ours = submission.resolve("support/own-raft/java/io/raftlessons/emptypage/check");
    String goal = "package io.raftlessons.emptypage.check; public class Goal {}";
    Files.writeString(Files.createDirectories(ours).resolve("Goal.java"), goal);
    write("Goal.java", goal);
    assertBothCompile("MyRaft");
  }

  @Test
  void copiedPackageLineAndHelpersWithOneNameAreCarriedIntoLesson3() throws IOException {
    write(
        "MyRaft.java",
        "package io.raftlessons.emptypage.lesson1;\nclass MyRaft { io.raftlessons.emptypage.util.Log log; other.Log second; }");
    Path second = write("other/Log.java", "package other; public class Log {}");
    Path first =
        write("util/Log.java", "package io.raftlessons.emptypage.util; public class Log {}");
    System.setProperty("raft.exercises", sources.toString());
    try {
      assertThat(WrittenClasses.compile(RaftLesson.FIGURE_2)).containsKey(SolutionRules.MY_RAFT);
      new LessonStep(RaftLesson.MEMBERS).startFromMine();
      // In a clone, lesson 3 has its own source root and cannot see the originals.
      Files.delete(first);
      Files.delete(second);
      assertThat(RaftFiles.compile(RaftLesson.MEMBERS))
          .containsKey(SolutionRules.mainClass(RaftLesson.MEMBERS));
    } finally {
      System.clearProperty("raft.exercises");
    }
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
  void failedSearchForWarningsIsAWarning() {
    assertThat(
            StudentImplementation.whileTesting(
                sources, () -> RaftFiles.findWarnings(RaftLesson.FIGURE_2).join()))
        .singleElement()
        .asString()
        .startsWith("warning: cannot check");
  }

  @Test
  void labWarnsOfAHelperInATestOfTheHunt() throws IOException {
    String header = "package io.raftlessons.replication;\n";
    write("../replication/Fixtures.java", header + "class Fixtures {}");
    Path test = write("../replication/MyLogTest.java", header + "class MyLogTest { Fixtures f; }");
    System.setProperty("raft.exercises", sources.toString());
    try {
      assertThat(GraderWarnings.ofTest(test, Lesson.current()))
          .singleElement()
          .asString()
          .startsWith("warning: MyLogTest.java:2 uses Fixtures");
    } finally {
      System.clearProperty("raft.exercises");
    }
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
    Submission.stage(Lesson.current(), List.of(submission), staged);
    assertThat(staged.resolve("separate/MyRaft/refusal.txt"))
        .content()
        .contains("two versions of Timeouts");
  }
}
