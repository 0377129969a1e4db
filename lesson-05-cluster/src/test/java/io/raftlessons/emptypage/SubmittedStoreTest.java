package io.raftlessons.emptypage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.CommandFailedException;
import io.raftlessons.course.GradeSubmission;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.submissions.EqualCode;
import io.raftlessons.course.submissions.GradeFolder;
import io.raftlessons.course.submissions.Roster;
import io.raftlessons.course.submissions.Submission;
import io.raftlessons.emptypage.lab.RaftLesson;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the instructor's grader of lesson 5 on a student's own Raft, store, ingress and archive. */
@Tag("slow")
@Tag("release")
class SubmittedStoreTest {
  private static final String PACKAGE = "package io.raftlessons.emptypage.lesson5; ";

  private final Path root;

  SubmittedStoreTest(@TempDir Path root) {
    this.root = root;
  }

  /** Hands in a class of our solution, such as Raft or Store, as the student's class. */
  private Path submit(String student, RaftLesson lesson, String kind) throws IOException {
    Path sources = Path.of("..", lesson.solutionDirectory());
    String text = TextFile.readString(sources.resolve("Plain" + kind + ".java"));
    Path directory = root.resolve("in").resolve(student).resolve(lesson.directory());
    return Files.writeString(
        Files.createDirectories(directory).resolve("My" + kind + ".java"),
        lesson.asStudentsClass(text));
  }

  /** Hands in a file, whose path begins with the name of the student. */
  private void write(String path, String text) throws IOException {
    Path file = root.resolve("in").resolve(path);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  @AfterEach
  void restoreDefaults() {
    System.clearProperty("grade.track");
    System.clearProperty("grade.heap");
  }

  /** Grades all submissions, and returns the rows of the table. */
  private List<String> grade() throws IOException, InterruptedException {
    Lesson lesson = Lesson.current();
    PrintStream out = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
    new GradeFolder(lesson, root.resolve("out"), Roster.none(), new EqualCode(lesson), out)
        .grade(root.resolve("in"));
    return Files.readAllLines(root.resolve("out/grades.csv"));
  }

  @Test
  void onlyTheRaftAndTheStoreOfThisLessonAreGraded() throws Exception {
    for (RaftLesson lesson : RaftLesson.rafts()) {
      submit("a-all", lesson, "Raft");
    }
    submit("a-all", RaftLesson.STORE, "Store");
    write("a-all/MyIngress.java", "class MyIngress {}");
    submit("b-earlier", RaftLesson.SNAPSHOTS, "Raft");
    submit("c-ours", RaftLesson.STORE, "Raft");
    Files.writeString(
        submit("c-ours", RaftLesson.STORE, "Store"),
        "package io.raftlessons.emptypage.lesson5;\n"
            + "class MyStore { Object ours = new PlainStore(null); }");

    List<String> rows = grade();
    assertThat(rows.get(0))
        .endsWith(",note,equal_code,own_raft,own_raft_note,ingress_archive,ingress_archive_note");
    assertThat(rows.get(1)).contains(",100,\"\",0,\"MyIngress.java must begin with 'package");
    assertThat(rows.get(2)).endsWith(",\"\"".repeat(4));
    assertThat(rows.get(3)).contains(",0,\"MyStore uses io.raftlessons.emptypage.lesson5.Plain");
  }

  @Test
  void classThatIsNotGradedCostsOnlyItsOwnPoints() throws Exception {
    submit("ann", RaftLesson.INGRESS, "Ingress");
    write("ann/one/MyArchive.java", PACKAGE + "class MyArchive {}");
    write("ann/two/MyArchive.java", PACKAGE + "class MyArchive { int kept; }");
    write("bob/MyIngress.java", PACKAGE + "class MyIngress { PlainIngress ours; }");

    List<String> rows = grade();
    assertThat(rows.get(1))
        .contains("\"the reference\",\"\",\"\",50,\"there are two versions of MyArchive.java");
    assertThat(rows.get(2))
        .containsSubsequence(
            ",0,", "lesson5.PlainIngress, which is not allowed", "has no MyArchive.java");
    assertThat(root.resolve("out/ann/report.txt"))
        .content()
        .containsSubsequence(
            "Your own ingress and archive: 50 of 100 points", "Stage 7", "two versions");
    assertThat(root.resolve("out/ann/score.json"))
        .content()
        .containsIgnoringWhitespaces("\"extra_data\": {\"ingress_archive\": 50}");
  }

  @Test
  void archiveWithAChecksumOfTheJdkIsTheGradeInItsTrack() throws Exception {
    Path archive = submit("ann", RaftLesson.ARCHIVE, "Archive");
    Files.writeString(
        archive, Files.readString(archive).replace("state.hashCode()", "Sum.of(state)"));
    write(
        "ann/lesson-05-cluster/Sum.java",
        PACKAGE
            + """
            class Sum {
              static long of(String text) {
                java.util.zip.Checksum sum = new java.util.zip.CRC32();
                sum.update(text.getBytes(java.nio.charset.StandardCharsets.UTF_8));
                return sum.getValue();
              }
            }
            """);
    write("ann/ingress/MyIngress.java", PACKAGE + "class MyIngress { Sum sum; }");
    write("ann/ingress/Sum.java", PACKAGE + "class Sum { Undefined field; }");
    write("ann/raft/MyRaft.java", PACKAGE + "class MyRaft {}");
    System.setProperty("grade.track", "ingress_archive");
    Path results = root.resolve("results.json");
    GradeSubmission.main(new String[] {root.resolve("in/ann").toString(), results.toString()});

    assertThat(Files.readString(results).replaceAll("\\s", ""))
        .startsWith("{\"score\":50,")
        .contains("cannotfindsymbol", "Yourownarchive:50of50points")
        .as("the exercise of the track is graded first")
        .contains("{\"ingress_archive\":50,\"own_raft\":0}");
  }

  @Test
  void failureOfTheGraderLeavesTheScoreEmptyAndFailsTheCommand() throws Exception {
    submit("ann", RaftLesson.INGRESS, "Ingress");
    System.setProperty("grade.track", "exercises");
    System.setProperty("grade.heap", "512MB");
    assertThatThrownBy(this::grade)
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContaining("ann, only ingress_archive");
    assertThat(root.resolve("out/grades.csv"))
        .content()
        .containsSubsequence(
            ",\"\",\"Your own ingress: not graded: ", "Your own archive: 0 points");
  }

  @Test
  void eachTrackHasItsOwnColumnAndKeepsTheResultsOfTheOther() throws Exception {
    write("ann_101_1_MyIngress.java", PACKAGE + "class MyIngress {}");
    write("ann_101_2_MyRaft.java", PACKAGE + "class MyRaft {}");
    grade();
    assertThat(root.resolve("out/canvas.csv")).as("the track is unclear").doesNotExist();

    for (String track : List.of("own_raft", "ingress_archive")) {
      System.setProperty("grade.track", track);
      grade();
    }

    assertThat(root.resolve("out-own_raft/canvas.csv"))
        .content()
        .contains("\"Lesson 5: Your own Raft\"");
    assertThat(root.resolve("out/canvas.csv"))
        .content()
        .contains("\"Lesson 5: Your own ingress and archive\"");
  }

  @Test
  void exercisesAreCompiledWithTheirOwnHelpersAndWithoutTheIngress() throws Exception {
    write("ann/MyIngress.java", "class MyIngress { MyCall call; MyArchive shared; }");
    write("ann/MyCall.java", "broken");
    write("ann/MyArchive.java", "package io.raftlessons.cluster.log;\nclass MyArchive {}");
    write(
        "ann/MySequencer.java",
        "package io.raftlessons.cluster.log; class MySequencer { MyArchive helper; }");
    Lesson lesson = Lesson.current();
    Path staged = root.resolve("staged");
    Submission.stage(lesson, List.of(root.resolve("in/ann")), staged);

    System.setProperty("raft.exercises", staged.toString());
    try {
      assertThat(StudentImplementation.files(lesson))
          .map(file -> file.getFileName().toString())
          .contains("MyArchive.java")
          .doesNotContain("MyIngress.java", "MyCall.java");
    } finally {
      System.clearProperty("raft.exercises");
    }
  }

  @Test
  void studentsWhoStartFromOurSolutionAreNotSuspectedOfCopying() throws Exception {
    for (String student : List.of("ann", "bob")) {
      Path file = submit(student, RaftLesson.SNAPSHOTS, "Raft");
      Files.writeString(file, Files.readString(file).replace("lesson4", "lesson5"));
    }
    assertThat(grade().get(1)).startsWith("\"ann\"").doesNotContain("bob");
  }
}
