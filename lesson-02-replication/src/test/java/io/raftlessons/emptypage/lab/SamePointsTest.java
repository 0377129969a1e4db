package io.raftlessons.emptypage.lab;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.GradeSubmission;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.exercise.Starter;
import io.raftlessons.course.grading.GradeLesson;
import io.raftlessons.course.submissions.EqualCode;
import io.raftlessons.course.submissions.GradeFolder;
import io.raftlessons.course.submissions.Roster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Gives unusual work to {@code ./lab} and to the instructor's grader. Both must give the same
 * points, or {@code ./lab} must warn. A grading takes seconds, so a test combines several oddities.
 */
@Tag("slow")
class SamePointsTest {
  private static final Lesson LESSON = Lesson.current();
  private static final String RAFT_1 = "io/raftlessons/emptypage/lesson1/MyRaft.java";
  private static final String RAFT_2 = "io/raftlessons/emptypage/MyRaft.java";
  private static final String REPLICATION = "io/raftlessons/replication/MyReplication.java";
  private static final String END_OF_CONSTRUCTOR = "gate, clock);";

  private final Properties before = (Properties) System.getProperties().clone();
  private final Path root;
  private final Path clone;
  private final Path lesson;

  /** The source roots of lessons 1 and 2 in the clone. */
  private final Path sources1;

  private final Path sources2;

  /** The directory whose contents the student hands in. */
  private final Path handedIn;

  SamePointsTest(@TempDir Path root) throws IOException {
    this.root = root;
    clone = root.resolve("clone");
    lesson = clone.resolve(LESSON.name());
    sources1 = clone.resolve(RaftLesson.FIRST_MODULE).resolve("src/exercise/java");
    sources2 = lesson.resolve("src/exercise/java");
    handedIn = Files.createDirectories(root.resolve("in/ada"));
  }

  @AfterEach
  void restoreProperties() {
    System.setProperties(before);
  }

  @Test
  void builtLessonFolderWithHelpersAndOldCopiesGetsThePointsOfLab() throws Exception {
    writeExercise("io.raftlessons.replication.util.Numbers.two();");
    write(
        sources2.resolve("io/raftlessons/replication/util/Numbers.java"),
        """
        package io.raftlessons.replication.util;
        import mine.*;
        public class Numbers { public static int two() { return new MyOne().value() + 1; } }
        """);
    Files.writeString(
        write(sources2.resolve("mine/MyOne.java"), ""),
        "package mine;\r\npublic class MyOne implements java.io.Serializable { // Jürgen\r\n"
            + "public int value() { return 1; } }",
        UTF_16);
    write(sources2.resolve("MyNotes.java"), "broken");
    write(sources2.resolve(REPLICATION).resolveSibling("MyReplication (1).java"), "broken");
    for (String ours : List.of("target/lab/rehearsal", "earlier-work/1/src/exercise/java")) {
      Starter.write(LESSON, lesson.resolve(ours), exercise -> true);
    }
    Starter.write(LESSON, root.resolve("old/src/exercise/java"), exercise -> false);
    zip(root.resolve("old"), lesson.resolve("old.zip"));
    zip(lesson, handedIn.resolve("lesson.zip"));

    String report = labExercises();
    assertThat(report).doesNotContain("warning");
    assertThat(gradedRow())
        .startsWith("\"ada\"," + pointsOfExercises(report) + ",")
        .contains("the grader chose lesson.zip/src/exercise/java/" + REPLICATION, "old.zip/")
        .doesNotContain("target/", "earlier-work/");
  }

  @Test
  void downloadedFilesBesideAnUntouchedCloneGetThePointsOfLab() throws Exception {
    Starter.write(LESSON, sources2, exercise -> false);
    writeStarterOfRaft();
    zip(clone, handedIn.resolve("clone.zip"));
    writeExercise("");
    write(sources1.resolve(RAFT_1), ourRaft(1));
    Files.copy(sources2.resolve(REPLICATION), handedIn.resolve("MyReplication(1).java"));
    Files.copy(sources1.resolve(RAFT_1), handedIn.resolve("MyRaft.java"));

    assertThat(labRaft()).contains("30 of 100");
    assertThat(gradedRow())
        .startsWith("\"ada\"," + pointsOfExercises(labExercises()) + ",")
        .contains("the grader chose MyReplication(1).java")
        .endsWith(",30,\"\"");
  }

  @Test
  void copiedPackageLineInAZipOfTheCloneGetsThePointsOfLabOnGradescope() throws Exception {
    write(sources1.resolve(RAFT_1), ourRaft(1));
    write(
        sources2.resolve(RAFT_2),
        ourRaft(2)
            .replace(".lesson2;", ".lesson1; import io.raftlessons.emptypage.util.Quorum;")
            .replace("servers / 2", "Quorum.half(servers)"));
    write(
        sources2.resolve("io/raftlessons/emptypage/util/Quorum.java"),
        "package io.raftlessons.emptypage.util;"
            + " public class Quorum { public static int half(int n) { return n / 2; } }");
    String earlier = "package io.raftlessons.emptypage; class MyRaft { int earlier; }";
    write(lesson.resolve("earlier-work/1-before-4.2/" + RAFT_2 + ".txt"), earlier);
    write(lesson.resolve("earlier-work/2-before-4.3/" + RAFT_2), earlier);
    zip(clone, handedIn.resolve("clone.zip"));

    assertThat(labRaft())
        .contains("100 of 100", "warning: MyRaft.java:1 ", "'package io.raftlessons.emptypage;'");
    System.setProperty("grade.track", "own_raft");
    Path results = root.resolve("results.json");
    GradeSubmission.main(new String[] {handedIn.toString(), results.toString()});
    assertThat(results)
        .content()
        .contains("100 of 100", "counts for lesson 2 because of its folder")
        .doesNotContain("earlier-work");
  }

  @Test
  void labWarnsOfEachLineForWhichTheGraderRefusesTheExercises() throws Exception {
    writeExercise("\nSystem.nanoTime();\nclass Log {\njava.io.File file; }");
    Files.copy(sources2.resolve(REPLICATION), handedIn.resolve("MyReplication.java"));
    int line = Files.readAllLines(sources2.resolve(REPLICATION)).indexOf("System.nanoTime();") + 1;

    String report = labExercises();
    assertThat(pointsOfExercises(report)).isPositive();
    assertThat(report)
        .contains("warning: MyReplication.java:" + line + " uses java.lang.System.nanoTime")
        .contains("warning: MyReplication.java:" + (line + 2) + " uses java.io.File");
    assertThat(gradedRow()).startsWith("\"ada\",0,").contains("System.nanoTime");
  }

  /** Solves the first exercise, and adds statements to the constructor of MyReplication. */
  private void writeExercise(String statements) throws IOException {
    Starter.write(LESSON, sources2, "2.1"::equals);
    Path file = sources2.resolve(REPLICATION);
    assertThat(file).content().containsOnlyOnce(END_OF_CONSTRUCTOR);
    write(
        file, Files.readString(file).replace(END_OF_CONSTRUCTOR, END_OF_CONSTRUCTOR + statements));
  }

  private void writeStarterOfRaft() throws IOException {
    try (FileSystem released =
        FileSystems.newFileSystem(Path.of("src/test/resources/released/starters.zip"))) {
      write(sources2.resolve(RAFT_2), Files.readString(released.getPath(RAFT_2)));
    }
  }

  private static String ourRaft(int lesson) throws IOException {
    return TextFile.readString(Variant.solutionFiles(lesson).get(0)).replace("PlainRaft", "MyRaft");
  }

  private String labExercises() throws IOException {
    ByteArrayOutputStream report = new ByteArrayOutputStream();
    System.setProperty("raft.exercises", sources2.toString());
    System.setProperty("raft.impl", "mine");
    System.setProperty("test", "");
    GradeLesson.run(new PrintStream(report, true, UTF_8));
    System.setProperties((Properties) before.clone());
    return report.toString(UTF_8);
  }

  private static int pointsOfExercises(String report) {
    Matcher points = Pattern.compile("([1-9]\\d*)/100").matcher(report);
    assertThat(points.find()).as("more than 0 points in: %s", report).isTrue();
    return Integer.parseInt(points.group(1));
  }

  /** Runs {@code ./lab raft}, which reads both lessons from one root outside of a real clone. */
  private String labRaft() throws IOException, InterruptedException {
    Path both = root.resolve("both");
    for (Path sources : List.of(sources1, sources2)) {
      for (Path file : filesBelow(sources)) {
        write(both.resolve(sources.relativize(file)), Files.readString(file));
      }
    }
    ByteArrayOutputStream report = new ByteArrayOutputStream();
    System.setProperty("raft.exercises", both.toString());
    new RaftCommand(RaftLesson.FIGURE_2, root.resolve("raft.script"))
        .run(List.of(), new PrintStream(report, true, UTF_8));
    System.clearProperty("raft.exercises");
    return report.toString(UTF_8);
  }

  /** Runs the grader, and returns the student's row of grades.csv. */
  private String gradedRow() throws IOException, InterruptedException {
    PrintStream out = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
    new GradeFolder(LESSON, root.resolve("out"), Roster.none(), new EqualCode(LESSON), out)
        .grade(root.resolve("in"));
    return Files.readAllLines(root.resolve("out/grades.csv")).get(1);
  }

  private static Path write(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  private static List<Path> filesBelow(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private static void zip(Path directory, Path zip) throws IOException {
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip))) {
      for (Path file : filesBelow(directory)) {
        out.putNextEntry(new ZipEntry(directory.relativize(file).toString().replace('\\', '/')));
        Files.copy(file, out);
      }
    }
  }
}
