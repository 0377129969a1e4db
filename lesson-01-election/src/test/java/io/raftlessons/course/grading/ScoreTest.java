package io.raftlessons.course.grading;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlessons.course.ExerciseId;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.NotStarted;
import io.raftlessons.course.Section;
import io.raftlessons.course.TestNote;
import io.raftlessons.course.exercise.Assignment;
import io.raftlessons.course.testrun.Failure;
import io.raftlessons.course.testrun.Grade;
import io.raftlessons.course.testrun.Grade.State;
import io.raftlessons.course.testrun.TestTally;
import io.raftlessons.course.testrun.TestTimeLimit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the score, the report on the console, and the files. */
class ScoreTest {
  private static final Lesson LESSON = Lesson.current();

  @TempDir Path directory;

  private static GradedTest test(String exercise, int points, Section section) {
    String id = "election.XTest#" + section.inWords() + exercise.replace(".", "");
    return new GradedTest(
        id, id.substring(9), points, section, List.of(exercise), List.of("FOL-2"), List.of("E01"));
  }

  private static Grade failed(GradedTest test, String why) {
    return new Grade(test.id(), State.FAILED, 0, 1, 7, why, "");
  }

  private static Grade passed(GradedTest test) {
    return new Grade(test.id(), State.PASSED, 1, 1, 7, "", "");
  }

  private static List<String> text(List<GradedTest> tests, List<Grade> grades) throws IOException {
    return new ScoreText(Score.of(LESSON, "yours", tests, grades), true).lines();
  }

  @Test
  void failedTestsComeFirstInTheReport() throws IOException {
    GradedTest good = test("1.1", 10, Section.RULES);
    GradedTest bad = test("1.2", 10, Section.RULES);
    GradedTest open = test("1.3", 20, Section.RULES);
    GradedTest seeds = test("1.3", 30, Section.SIMULATION);
    List<String> text =
        text(
            List.of(good, bad, open, seeds),
            List.of(
                passed(good),
                new Grade(bad.id(), State.FAILED, 0, 1, 7, "two votes", "target/traces/X-1.html"),
                new Grade(open.id(), State.NOT_STARTED, 0, 1, 7, "1.3", ""),
                new Grade(seeds.id(), State.FAILED, 1, 2, 7, "seed 42 event 57: oh", "")));
    String command = "  repeat: ./lab ";
    String title = Assignment.find(Assignment.of(LESSON), "1.2").title();
    assertThat(text)
        .containsExactly(
            "Lesson 1: yours   25/70   0.0 s",
            "rules12 (exercise 1.2, rule FOL-2)",
            "  two votes",
            "  page: target/traces/X-1.html",
            command + "rules12",
            "simulation: simulation13 (exercise 1.3, rule FOL-2)",
            "  seed 42 event 57: oh",
            command + "simulation13 -Dsim.seed=42",
            "  done: 1.1",
            "  not started: 1.3",
            "  rules 10/40   scenarios 0/20   simulation 15/30 (1 of 2 seeds clean)"
                + "   exploration 0/10",
            "Next: exercise 1.2 " + title + ". Hint: ./lab hint 1.2");
  }

  @Test
  void commonReasonOfAllFailuresIsReportedOnce() throws IOException {
    String broken = "your files do not compile: line 7 of MyElection.java: ';' expected";
    GradedTest rule = test("1.1", 10, Section.RULES);
    GradedTest seeds = test("1.2", 30, Section.SIMULATION);
    List<GradedTest> both = List.of(rule, seeds);
    assertThat(text(both, List.of(failed(rule, broken), failed(seeds, "seed 1: " + broken))))
        .hasSize(2)
        .element(1)
        .isEqualTo("  " + broken);
    String refused = "MyElection uses java.io.File, which is not allowed";
    assertThat(
            text(
                both, List.of(Grade.notRun(rule.id(), refused), Grade.notRun(seeds.id(), refused))))
        .hasSize(2)
        .element(1)
        .isEqualTo("  " + refused);
    assertThat(
            text(
                both,
                List.of(passed(rule), Grade.notRun(seeds.id(), "the JVM ended during the test"))))
        .contains("  not run: 1 of 2 graded tests, because the JVM ended during the test");
    assertThat(
            text(
                both,
                List.of(passed(rule), Grade.notRun(seeds.id(), "not run: splitVote did not end"))))
        .contains("  not run: 1 of 2 graded tests, because splitVote did not end");
  }

  @Test
  void firstWarningIsShownWithTheNumberOfOthers() throws IOException {
    GradedTest rule = test("1.1", 10, Section.RULES);
    Score score = Score.of(LESSON, "yours", List.of(rule), List.of(passed(rule)));
    assertThat(new ScoreText(score.with(List.of("warning: a", "warning: b")), true).lines())
        .contains("  warning: a (and 1 more)");
  }

  @Test
  void noteOfAPassedTestIsShownAndCostsNoPoints() throws IOException {
    GradedTest rule = test("1.1", 10, Section.RULES);
    TestTally tally = new TestTally(rule.id());
    TestNote.addIf(true, tally::noteEntries, "s1 is slow.");
    tally.finished("", null);

    assertThat(text(List.of(rule), List.of(tally.grade())))
        .anyMatch(line -> line.contains("10/10"))
        .contains("  Note on 1.1, which costs no points: s1 is slow.");
  }

  private static GradedTest ofRule(String rule, int points, Section section) {
    GradedTest test = test("1.5", points, section);
    return new GradedTest(
        test.id() + points,
        test.selector(),
        points,
        section,
        test.exercises(),
        List.of(rule),
        test.bugs());
  }

  @Test
  void brokenRuleThatProtectsDataLimitsTheScoreToSixty() throws IOException {
    GradedTest vote = ofRule("RV-2", 5, Section.RULES);
    GradedTest timer = ofRule("FOL-2", 95, Section.RULES);
    List<GradedTest> both = List.of(vote, timer);
    Score broken = Score.of(LESSON, "yours", both, List.of(failed(vote, "x"), passed(timer)));
    assertThat(broken.points()).isEqualTo(60);
    assertThat(new ScoreText(broken, true).lines())
        .contains("  at most 60 points while RV-2 is broken, because this rule protects data");
    assertThat(new ScorePage(broken).html()).contains("at most 60 points while RV-2 is broken");
    Score late = Score.of(LESSON, "yours", both, List.of(passed(vote), failed(timer, "x")));
    assertThat(late.points()).isEqualTo(5);
    assertThat(late.limit()).isEmpty();
    GradedTest other = ofRule("CAN-2", 60, Section.RULES);
    Score low =
        Score.of(
            LESSON, "yours", List.of(vote, other), List.of(failed(vote, "x"), failed(other, "x")));
    assertThat(low.limit()).as("the score is below the limit anyway").isEmpty();
  }

  @Test
  void harmlessFailureOfARuleThatProtectsDataCostsFivePoints() throws IOException {
    GradedTest vote = ofRule("RV-2", 1, Section.RULES);
    GradedTest rest = ofRule("FOL-2", 99, Section.RULES);
    Throwable cautious = catchThrowable(() -> HarmlessFailure.throwIf(true, "The voter refused."));
    Grade refused = failed(vote, new Failure(cautious).text(Map.of()));
    Score score = Score.of(LESSON, "yours", List.of(vote, rest), List.of(refused, passed(rest)));
    assertThat(score.limit()).contains("at most 95 points while RV-2 is broken");
  }

  @Test
  void failedSetUpIsReportedLastAndCountsAsNeitherHarmlessNorDangerous() throws IOException {
    GradedTest vote = ofRule("RV-2", 1, Section.RULES);
    GradedTest count = ofRule("CAN-2", 2, Section.RULES);
    GradedTest rest = ofRule("FOL-2", 97, Section.RULES);
    String setUp = catchThrowable(() -> HarmlessFailure.throwIfSetUpFailed(true, "x")).getMessage();
    String cautious = catchThrowable(() -> HarmlessFailure.throwIf(true, "y")).getMessage();
    List<Grade> grades = List.of(failed(vote, setUp), failed(count, cautious), passed(rest));

    Score score = Score.of(LESSON, "yours", List.of(vote, count, rest), grades);

    assertThat(setUp).doesNotContain("does not endanger data");
    assertThat(score.points()).isEqualTo(90);
    assertThat(score.lines()).extracting(Score.Line::test).endsWith(count, vote);
  }

  /** A mistake in any exercise can fail an exploration, whichever rule the exploration names. */
  @Test
  void limitAfterAFailedExplorationNamesNoRule() throws IOException {
    GradedTest all = ofRule("SN-4", 10, Section.EXPLORATION);
    GradedTest rest = ofRule("FOL-2", 90, Section.RULES);
    Score score =
        Score.of(LESSON, "yours", List.of(all, rest), List.of(failed(all, "x"), passed(rest)));
    assertThat(score.limit())
        .contains("at most 60 points while the exploration finds a run that endangers data");
  }

  @Test
  void eachOtherBrokenRuleCostsAtLeastFivePoints() throws IOException {
    GradedTest timer = ofRule("FOL-2", 1, Section.RULES);
    GradedTest transfer = ofRule("MC-6", 2, Section.RULES);
    GradedTest rest = ofRule("CAN-1", 97, Section.RULES);
    List<GradedTest> all = List.of(timer, transfer, rest);
    Score one =
        Score.of(LESSON, "yours", all, List.of(failed(timer, "x"), passed(transfer), passed(rest)));
    assertThat(one.points()).isEqualTo(95);
    assertThat(one.limit()).contains("at most 95 points while FOL-2 is broken");
    Score two =
        Score.of(
            LESSON, "yours", all, List.of(failed(timer, "x"), failed(transfer, "x"), passed(rest)));
    assertThat(two.points()).isEqualTo(90);
    assertThat(two.limit()).contains("at most 90 points while FOL-2, MC-6 are broken");
  }

  @Test
  void simulationLimitsTheScoreOnlyIfItsFailureConcernsData() throws IOException {
    GradedTest seeds = ofRule("CAN-2", 30, Section.SIMULATION);
    GradedTest timer = ofRule("FOL-2", 70, Section.RULES);
    for (String why :
        List.of("ElectionSafety: n1 and n2 lead", "Liveness: no leader", "no such thing")) {
      Grade grade = new Grade(seeds.id(), State.FAILED, 299, 300, 7, "seed 4 event 57: " + why, "");
      Score score = Score.of(LESSON, "yours", List.of(seeds, timer), List.of(grade, passed(timer)));
      assertThat(score.points()).as(why).isEqualTo(why.startsWith("Election") ? 60 : 99);
    }
  }

  private static GradeDetails details(Score score, String alone, String atFault, String... open) {
    return new GradeDetails(
        Optional.of(alone).filter(e -> !e.isEmpty()).map(ExerciseId::of),
        Set.of(open),
        score.lines(),
        Optional.of(atFault).filter(e -> !e.isEmpty()).map(ExerciseId::of),
        List.of());
  }

  private static String next(List<GradedTest> tests, List<Grade> grades, String atFault)
      throws IOException {
    Score score = Score.of(LESSON, "yours", tests, grades);
    return new NextExercise(score, details(score, "", atFault)).inWords();
  }

  private static Grade waits(GradedTest test, String exercise) {
    return new Grade(test.id(), State.NOT_STARTED, 0, 1, 7, exercise, "");
  }

  @Test
  void firstExerciseThatIsNotSolvedIsNext() throws IOException {
    GradedTest written = test("1.2", 10, Section.RULES);
    GradedTest rule = test("1.7", 10, Section.RULES);
    GradedTest script = test("1.8", 20, Section.SCENARIOS);
    List<GradedTest> all = List.of(written, rule, script);
    assertThat(next(all, List.of(waits(written, "1.4"), failed(rule, "x"), passed(script)), ""))
        .as("the student has written 1.2, but its test needs 1.4")
        .startsWith("Next: exercise 1.4 ");
    assertThat(next(all, List.of(passed(written), failed(rule, "x"), failed(script, "y")), ""))
        .startsWith("Next: exercise 1.7 ");
    assertThat(next(all, List.of(passed(written), passed(rule), failed(script, "y")), ""))
        .startsWith("Next: the first red test above.");
    assertThat(next(all, List.of(passed(written), passed(rule), passed(script)), ""))
        .contains("./lab hunt");
  }

  @Test
  void exerciseAtFaultIsNextAndNotTheGradedOne() throws IOException {
    GradedTest script = test("1.8", 20, Section.SCENARIOS);
    List<Grade> red = List.of(failed(script, "y"));
    assertThat(next(List.of(script), red, "1.3")).startsWith("Next: exercise 1.3 ");
    Score score = Score.of(LESSON, "yours", List.of(script), red);
    assertThat(new ScoreText(score, true, details(score, "", "1.3")).lines())
        .contains("scenario: scenarios18 (exercise 1.3)");
  }

  @Test
  void reportOnASingleExerciseHasAVerdictAndNamesTheNextExercise() throws IOException {
    GradedTest rule = test("1.2", 10, Section.RULES);
    Score right = Score.of(LESSON, "yours", List.of(rule), List.of(passed(rule)));
    assertThat(new ScoreText(right, true, details(right, "1.2", "", "1.4", "1.5")).ofAlone())
        .containsExactly("1.2 is right.", "Next: ./lab 1.4 (Count votes and become the leader)");
    assertThat(new ScoreText(right, true, details(right, "1.2", "")).ofAlone())
        .containsExactly("1.2 is right.", "Next: ./lab grades all exercises together");
    Score wrong = Score.of(LESSON, "yours", List.of(rule), List.of(failed(rule, "x")));
    assertThat(new ScoreText(wrong, true, details(wrong, "1.2", "")).ofAlone())
        .startsWith("1.2 is not right yet.")
        .last()
        .asString()
        .startsWith("Next: exercise 1.2 ");
  }

  /** An exercise can pass its own tests and still break a scenario. */
  @Test
  void exerciseAtFaultIsNotDone() throws IOException {
    GradedTest rule = test("1.2", 10, Section.RULES);
    GradedTest script = test("1.8", 20, Section.SCENARIOS);
    Score score =
        Score.of(
            LESSON, "yours", List.of(rule, script), List.of(passed(rule), failed(script, "y")));
    assertThat(new ScoreText(score, true, details(score, "", "1.2")).lines())
        .noneMatch(line -> line.startsWith("  done:"));
  }

  @Test
  void startedExerciseNamesTheExerciseThatItNeeds() throws IOException {
    GradedTest first = test("1.1", 10, Section.RULES);
    GradedTest written = test("1.4", 10, Section.RULES);
    Score score =
        Score.of(
            LESSON,
            "yours",
            List.of(first, written),
            List.of(waits(first, "1.1"), waits(written, "1.1")));
    assertThat(new ScoreText(score, true, details(score, "", "", "1.1")).lines())
        .contains("  not started: 1.1 1.4 (needs 1.1)");
    assertThat(new ScoreText(score, true, details(score, "", "", "1.1", "1.4")).lines())
        .contains("  not started: 1.1 1.4");
  }

  @Test
  void onlyTheFirstRedTestShowsWhatWasPrinted() throws IOException {
    GradedTest first = test("1.2", 10, Section.RULES);
    GradedTest second = test("1.7", 10, Section.RULES);
    Score score =
        Score.of(
            LESSON,
            "yours",
            List.of(first, second),
            List.of(failed(first, "x"), failed(second, "y")));
    GradeDetails details =
        new GradeDetails(
            Optional.empty(),
            Set.of(),
            score.lines(),
            Optional.empty(),
            List.of("votes 0", "votes 1", "votes 2", "votes 3"));
    assertThat(new ScoreText(score, true, details).lines())
        .filteredOn(line -> line.contains("printed"))
        .containsExactly("  printed: votes 1", "  printed: votes 2", "  printed: votes 3");
  }

  /** After a repetition of single tests there is no score, and the files keep the last score. */
  @Test
  void runOfSomeTestsKeepsTheLastScore() throws IOException {
    List<GradedTest> all = GradedTests.of(LESSON);
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
    new ScoreListener(LESSON, directory, out, "first", true, false)
        .finished(all.stream().map(ScoreTest::passed).toList());
    said.reset();
    new ScoreListener(LESSON, directory, out, "second", true, true)
        .finished(List.of(failed(all.get(0), "two votes"), passed(all.get(1))));
    assertThat(said.toString(StandardCharsets.UTF_8))
        .contains("1 of 2 tests green")
        .contains("two votes")
        .doesNotContain("Next");
    assertThat(Files.readString(directory.resolve("score.json"))).contains("\"points\": 100");
  }

  @Test
  void reportHasAtMostTwentyLines() throws IOException {
    List<GradedTest> tests = new ArrayList<>();
    List<Grade> grades = new ArrayList<>();
    for (int i = 1; i <= 15; i++) {
      tests.add(test("1." + i, 2, Section.RULES));
      grades.add(failed(tests.get(i - 1), "wrong ".repeat(100)));
    }
    List<String> text = text(tests, grades);
    assertThat(ScreenLines.height(text)).isLessThanOrEqualTo(20);
    assertThat(text)
        .anyMatch(line -> line.matches("\\.\\.\\. and \\d+ more red tests: .*score.html"));
  }

  /** Only a run without any failure may get all points. */
  @Test
  void pointsForAPartialResultAreRoundedDown() throws IOException {
    GradedTest seeds = test("1.1", 30, Section.SIMULATION);
    assertThat(seeds.pointsFor(new Grade("x", State.FAILED, 299, 300, 0, "", ""))).isEqualTo(29);
    assertThat(seeds.pointsFor(new Grade("x", State.PASSED, 300, 300, 0, "", ""))).isEqualTo(30);
    assertThat(seeds.pointsFor(new Grade("x", State.FAILED, 0, 0, 0, "", ""))).isZero();
  }

  @Test
  void filesContainTheScoreAndEscapeSpecialCharacters() throws IOException {
    GradedTest bad = test("1.2", 10, Section.RULES);
    Score score = Score.of(LESSON, "yours", List.of(bad), List.of(failed(bad, "<b>\"a\"\\")));
    ScoreFiles.write(directory, score, List.of("text"));
    assertThat(Files.readString(directory.resolve("score.json")))
        .contains("\"points\": 0", "\"max\": 10", "\"why\": \"<b>\\\"a\\\"\\\\\"");
    assertThat(Files.readString(directory.resolve("results.json")))
        .contains("\"score\": 0", "\"max_score\": 10", "\"output\": \"text\"");
    assertThat(Files.readString(directory.resolve("score.html")))
        .contains("&lt;b&gt;&quot;a&quot;\\")
        .doesNotContain("<b>")
        .doesNotContain("http");
  }

  @Test
  void gradeIsStoredAsOneLine() throws IOException {
    Grade grade = new Grade("x", State.FAILED, 1, 2, 3, "a\tb\nc", "");
    assertThat(grade.line()).hasLineCount(1);
    assertThat(Grade.parse(grade.line()))
        .isEqualTo(new Grade("x", State.FAILED, 1, 2, 3, "a b\nc", ""));
  }

  @Test
  void listenerPrintsNothingWithoutAGradedTest() throws IOException {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    ScoreListener listener =
        new ScoreListener(
            LESSON,
            directory,
            new PrintStream(said, true, StandardCharsets.UTF_8),
            "run",
            true,
            false);
    listener.finished(List.of());
    assertThat(said.size()).isZero();
    assertThat(directory).isEmptyDirectory();
  }

  /** Two JVMs share the tests of a lesson. The grades of another build are discarded. */
  @Test
  void severalJvmsPrintOneScore() throws IOException {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
    List<Grade> all = GradedTests.of(LESSON).stream().map(ScoreTest::passed).toList();
    List<Grade> half = all.subList(0, all.size() / 2);
    List<Grade> rest = all.subList(all.size() / 2, all.size());
    new ScoreListener(LESSON, directory, out, "first", false, false).finished(half);
    new ScoreListener(LESSON, directory, out, "second", false, false).finished(rest);
    assertThat(said.size()).as("output before all grades exist").isZero();
    new ScoreListener(LESSON, directory, out, "second", false, false).finished(half);
    assertThat(said.toString(StandardCharsets.UTF_8))
        .startsWith("Lesson 1: the reference   100/100")
        .containsOnlyOnce("Lesson 1");
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void assertionWithoutADescriptionShowsWhatItChecked() {
    int votes = 3;
    Throwable bare = catchThrowable(() -> assertThat(Math.max(votes, 4)).isEqualTo(5));
    assertThat(new Failure(bare).text(Map.of())).startsWith("[Math.max(votes, 4)]\nexpected: 5");
    Throwable described = catchThrowable(() -> assertThat(votes).as("votes of s1").isZero());
    assertThat(new Failure(described).text(Map.of())).startsWith("[votes of s1]\nexpected: 0");
  }

  @Test
  void failureIsReadFromTheCausesOfAnException() throws IOException {
    Throwable deep = new IllegalStateException("x", new RuntimeException(new NotStarted("1.4")));
    assertThat(new Failure(deep).notStarted()).isEqualTo("1.4");
    assertThat(new Failure(new TestTimeLimit.NotRun("splitVote")).text(Map.of()))
        .isEqualTo("not run: splitVote did not end");
    assertThat(new Failure(new AssertionError("a\n\tat x.Y.z(Y.java:7)\nb")).text(Map.of()))
        .isEqualTo("a\nb");
    assertThat(new Failure(new AssertionError("see /a/target/traces/T-4.html now")).trace())
        .isEqualTo("/a/target/traces/T-4.html");
  }
}
