package io.raftlessons.emptypage.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.GradeSubmission;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.grading.SeparateExercise;
import io.raftlessons.course.grading.SeparateScore;
import io.raftlessons.course.submissions.EqualCode;
import io.raftlessons.course.submissions.GradeFolder;
import io.raftlessons.course.submissions.Roster;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the instructor's grader on submissions that contain only MyRaft. */
class SubmittedRaftTest {
  private static final String CLEAR = "votes.clear();";
  private static final String TRACK = "grade.track";

  private final Path root;

  SubmittedRaftTest(@TempDir Path root) {
    this.root = root;
  }

  /** Hands in PlainRaft as MyRaft, with one replacement. */
  private Path submit(String student, String text, String replacement) throws IOException {
    String source = RaftLesson.FIGURE_2.asStudentsClass(TextFile.readString(Variant.PLAIN_RAFT));
    assertThat(source).contains(text);
    Path directory = Files.createDirectories(root.resolve("in").resolve(student));
    Files.writeString(directory.resolve("MyRaft.java"), source.replace(text, replacement));
    return directory;
  }

  private void gradeFolder() throws IOException, InterruptedException {
    Lesson lesson = Lesson.current();
    PrintStream out = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
    new GradeFolder(lesson, root.resolve("out"), Roster.none(), new EqualCode(lesson), out)
        .grade(root.resolve("in"));
  }

  @AfterEach
  void restoreDefaultTrack() {
    System.clearProperty(TRACK);
  }

  @Test
  void lessons2To5HaveASeparateExercise() throws IOException {
    assertThat(Lesson.all())
        .filteredOn(lesson -> !SeparateExercise.of(lesson).isEmpty())
        .extracting(Lesson::number)
        .containsExactly("2", "3", "4", "5");
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void tableHasTheScoreOfMyRaftOrTheReasonBesideThePointsOfTheLesson() throws Exception {
    Files.writeString(
        submit("a-right", CLEAR, CLEAR + "new Timeouts();").resolve("Timeouts.java"),
        "package io.raftlessons.emptypage; class Timeouts {}");
    submit("b-forgets", "votedFor = saved.votedFor();", "votedFor = NOBODY;");
    submit("c-clock", CLEAR, "System.nanoTime();");
    submit(
        "d-ours",
        CLEAR,
        "new io.raftlessons.emptypage.lesson2.PlainRaft(me, servers, null, outside);");
    submit("e-broken", CLEAR, "undefined++;");
    submit("f-package", "package io.raftlessons.emptypage;", "");
    Files.createDirectories(root.resolve("in/g-nothing"));
    gradeFolder();

    List<String> rows = Files.readAllLines(root.resolve("out/grades.csv"));
    assertThat(rows.get(0)).endsWith(",note,equal_code,own_raft,own_raft_note");
    assertThat(rows.get(1)).startsWith("\"a-right\",0,0,0,0,0,0,").endsWith(",100,\"\"");
    int partial = Integer.parseInt(rows.get(2).replaceFirst(".*,(\\d+),\"\"$", "$1"));
    assertThat(partial).as("two stages, and at most half of the third").isBetween(71, 85);
    assertThat(rows.get(3)).contains(",0,\"MyRaft uses java.lang.System.nanoTime", "calls of tick");
    assertThat(rows.get(4)).contains(",0,\"MyRaft uses io.raftlessons.emptypage.lesson2.PlainRaft");
    assertThat(rows.get(5)).contains("cannot find symbol");
    assertThat(rows.get(6)).contains(",0,\"MyRaft.java must begin with 'package");
    assertThat(rows.get(7))
        .endsWith(",0,\"the submission has no MyRaft.java with the package of this lesson\"");
    assertThat(rows).noneMatch(row -> row.contains("MyReplication"));
    assertThat(Files.readAllLines(root.resolve("out/e-broken/report.txt")))
        .anyMatch(line -> line.matches("MyRaft.java:\\d+: error: cannot find symbol"))
        .anyMatch(line -> line.matches(" +\\^"));
    assertThat(root.resolve("out/b-forgets/report.txt"))
        .content()
        .containsSubsequence(
            "Your own Raft: " + partial + " of 100 points", "Stage 3", "one candidate")
        .doesNotContain("0/100");
    assertThat(root.resolve("out/b-forgets/score.html"))
        .content()
        .contains("<h1>Your own Raft: " + partial + " of 100 points");
    assertThat(root.resolve("out/a-right/score.json"))
        .content()
        .containsIgnoringWhitespaces("\"own_raft\": 100");
    assertThat(Files.readAllLines(root.resolve("out/leaderboard.csv")))
        .containsExactly(
            "student,own_raft,idle_messages,failover_ticks,commit_ticks,burst_messages,burst_entries,burst_saves,repair_round_trips",
            "\"a-right\",100,80,20.1,2,4.04,29,3.02,1001");
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void gradescopeShowsTheScoreOfMyRaftAndKeepsThatOfTheLesson() throws Exception {
    System.setProperty(TRACK, "exercises");
    Path results = root.resolve("results.json");
    GradeSubmission.main(new String[] {submit("a", CLEAR, CLEAR).toString(), results.toString()});
    assertThat(Files.readString(results).replaceAll("\\s", ""))
        .startsWith("{\"score\":0,")
        .contains("YourownRaft:100of100points", "\"extra_data\":{\"own_raft\":100}")
        .contains("\"leaderboard\":[{\"name\":\"idle_messages\",\"order\":\"asc\",\"value\":80},");
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void pointsOfMyRaftAreTheGradeIfNobodyHasWorkedOnTheExercises() throws Exception {
    Path jane = Files.createDirectories(root.resolve("in/Jane Doe_1_assignsubmission_file"));
    Files.writeString(jane.resolve("MyRaft.java"), ElectionStep.oursAsMyRaft());
    submit("Tom Roe_2_assignsubmission_file", "emptypage;", "emptypage.lesson3;");
    gradeFolder();

    assertThat(root.resolve("out/moodle.csv"))
        .content()
        .containsPattern("Jane Doe.*,30,")
        .doesNotContain("Tom Roe");
    assertThat(root.resolve("out/grades.csv"))
        .content()
        .contains("has no MyRaft.java with the package of this lesson");

    System.setProperty(TRACK, "own_raft");
    Path results = root.resolve("results.json");
    GradeSubmission.main(new String[] {jane.toString(), results.toString()});
    assertThat(Files.readString(results).replaceAll("\\s", ""))
        .startsWith("{\"score\":30,")
        .contains("YourownRaft:30of100points")
        .doesNotContain("max_score");
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void studentsWhoStartFromOurElectionAreNotSuspectedOfCopying() throws Exception {
    for (String student : List.of("ann", "bob")) {
      Path directory = Files.createDirectories(root.resolve("in").resolve(student));
      Files.writeString(directory.resolve("MyRaft.java"), ElectionStep.oursAsMyRaft());
    }
    gradeFolder();

    List<String> rows = Files.readAllLines(root.resolve("out/grades.csv"));
    assertThat(rows.get(1)).startsWith("\"ann\"").doesNotContain("bob");
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void skippedStepKeepsItsPointsAndIsNamedInTheTableAndTheReport() throws Exception {
    String ours = OurSteps.studentFilesAfter(OurSteps.labelled("6.1", "skip")).get("MyRaft.java");
    Files.writeString(Files.createDirectories(root.resolve("in/ann")).resolve("MyRaft.java"), ours);
    submit("bob", CLEAR, CLEAR);
    gradeFolder();

    List<String> rows = Files.readAllLines(root.resolve("out/grades.csv"));
    assertThat(rows.get(1)).contains(",\"the reference (skipped step 6.1)\",100,");
    assertThat(rows.get(2)).contains(",\"the reference\",100,");
    assertThat(root.resolve("out/ann/report.txt")).content().contains("skipped step 6.1");
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void damagedZipIsCalledDamagedInTheTrackOfMyRaft() throws Exception {
    System.setProperty(TRACK, "own_raft");
    Path ann = Files.createDirectories(root.resolve("in/ann"));
    Files.writeString(ann.resolve("raft.zip"), "PK");
    gradeFolder();
    Files.writeString(ann.resolve("Helper.java"), "class Helper {}");
    Path results = root.resolve("results.json");
    GradeSubmission.main(new String[] {ann.toString(), results.toString()});

    for (Path report : List.of(root.resolve("out/ann/report.txt"), results)) {
      assertThat(report).content().contains("raft.zip", "damaged").doesNotContain("has no MyRaft");
    }
  }

  @Test
  void unknownTrackIsRefusedWithTheKnownOnes() {
    System.setProperty(TRACK, "raft");
    assertThatThrownBy(this::gradeFolder).hasMessageContaining("Choose exercises or own_raft");
  }

  @Test
  void adviceForAnIngressOrAnArchiveNamesOnlyWhatThatClassHas() {
    String random = "java.util.UUID.randomUUID()";
    assertThat(SolutionRules.insteadOf("MyIngress.java", random).orElseThrow())
        .contains("outside.newClient()");
    for (String used : List.of(random, "java.lang.System.nanoTime()", "java.lang.Thread")) {
      assertThat(SolutionRules.insteadOf("MyArchive.java", used).orElseThrow())
          .doesNotContain("outside", "tick");
    }
  }

  @Test
  void lowerBoundKeepsItsTextAndHasNoRankOnGradescope() {
    SeparateScore score =
        new SeparateScore("own_raft", 100, List.of(), "", Map.of("trips", "more than 714"));
    assertThat(score.figure("trips")).isEqualTo("more than 714");
    assertThat(SeparateScore.json(List.of(score))).containsOnlyKeys("extra_data");
  }
}
