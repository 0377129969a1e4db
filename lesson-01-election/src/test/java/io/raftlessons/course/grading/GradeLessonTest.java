package io.raftlessons.course.grading;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.ExerciseId;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.exercise.CompilerErrors;
import io.raftlessons.course.exercise.Starter;
import io.raftlessons.course.exercise.StudentPart;
import io.raftlessons.course.testrun.Grade;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the report that a student sees after a mistake. */
@Tag("slow")
@Tag("release")
class GradeLessonTest {
  private static final Lesson LESSON = Lesson.current();

  @TempDir Path directory;

  private Path file() throws IOException {
    return directory.resolve(StudentPart.of(LESSON).get(0).file());
  }

  /** Writes the solution with one mistake in it. */
  private void write(String right, String wrong) throws IOException {
    String solved = Starter.solved(StudentPart.of(LESSON).get(0), exercise -> true);
    assertThat(solved).containsOnlyOnce(right);
    Files.createDirectories(file().resolveSibling(""));
    Files.writeString(file(), solved.replace(right, wrong));
  }

  /** Runs some graded tests on the solution with one mistake in it, and returns the report. */
  private List<String> report(String tests, String right, String wrong) throws IOException {
    write(right, wrong);
    return report(Map.of("test", tests));
  }

  /** Grades the student's file with these system properties, and returns the printed lines. */
  private List<String> report(Map<String, String> settings) {
    Map<String, String> properties =
        new HashMap<>(
            Map.of("raft.impl", "mine", "raft.exercises", directory.toString(), "test", ""));
    properties.putAll(settings);
    PrintStream err = System.err;
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    try (PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8)) {
      System.setErr(out);
      StudentImplementation.with(properties, () -> run(out));
    } finally {
      System.setErr(err);
    }
    return said.toString(StandardCharsets.UTF_8).lines().toList();
  }

  private static Optional<ExerciseId> atFault(Score.Line red) {
    try {
      return ExerciseAtFault.of(red);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean run(PrintStream out) {
    try {
      return GradeLesson.run(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void reportOnAWrongMajorityShowsExpectationAndOutput() throws IOException {
    String right = "    if (votes.contains(step.self()) && electorate.isQuorum(votes::contains)) {";
    String wrong =
        "System.out.println(\"counted \" + votes);\n"
            + right.replace(
                "electorate.isQuorum(votes::contains)",
                "votes.size() >= electorate.members().size() / 2");
    assertThat(report("majorityOfVotesMakesALeader", right, wrong))
        .containsExactly(
            "Lesson 1: 0 of 1 tests green. The other tests were not run",
            "majority of votes makes a leader (exercise 1.4, rule CAN-2)",
            "  a group of 2 needs 1 more votes:",
            "  s1 has 1 of 2 votes, including its own (all members vote).",
            "  The role of s1 is LEADER, but should be CANDIDATE.",
            "  printed: counted [s1]",
            "  printed: counted [s1]",
            "  printed: counted [s1]");
  }

  /** A server that refuses equal logs gives no votes at all, so nearly every test fails. */
  @Test
  void testsOfTheExerciseAtFaultComeFirst() throws IOException {
    assertThat(
            report(
                "VotingTest", "lastLogIndex >= log.lastIndex()", "lastLogIndex > log.lastIndex()"))
        .element(1)
        .isEqualTo("only a candidate with an up to date log gets a vote (exercise 1.5, rule RV-2)");
  }

  @Test
  void exerciseThatFailsAShortTestIsReportedWithoutTheLongTests() throws IOException {
    write("lastLogIndex >= log.lastIndex()", "lastLogIndex > log.lastIndex()");

    assertThat(report(Map.of("ex", "1.5")))
        .startsWith("1.5 is not right yet.")
        .noneMatch(line -> line.contains("long tests"));
  }

  @Test
  void unwrittenExerciseShowsItsGivenMembersWithTheirTypes() throws IOException {
    Starter.write(LESSON, directory, exercise -> false);

    assertThat(report(Map.of("ex", "1.5")))
        .containsSequence("  Given for upToDate:", "    long log.lastTerm()")
        .endsWith("./lab start 1.5 adds this to MyElection");
  }

  @Test
  void resultOfTheShortTestsIsPrintedBeforeTheScore() throws IOException {
    write("lastLogIndex >= log.lastIndex()", "lastLogIndex > log.lastIndex()");

    List<String> lines = report(Map.of("grade.seeds", "1"));

    assertThat(lines.get(0)).matches("Rules and scenarios: \\d+ of \\d+ tests red, first \".+");
    assertThat(lines.get(1)).startsWith("Lesson 1: ");
  }

  /** The mistake in 1.5 also fails tests of 1.3 and 1.6, which need a granted vote. */
  @Test
  void voterThatRefusesTooOftenFailsOnlyItsOwnExerciseAndEndangersNoData() throws IOException {
    write("lastLogIndex >= log.lastIndex()", "lastLogIndex > log.lastIndex()");

    assertThat(report(Map.of("grade.seeds", "1")))
        .anyMatch(line -> line.startsWith("  done: 1.1 1.2 1.3 1.4 1.6 1.7 1.8"))
        .anyMatch(line -> line.contains("This failure does not endanger data."));
  }

  @Test
  void voterThatDoesNotRepeatItsVoteWhileItHearsALeaderGetsNoAdviceAboutEquals()
      throws IOException {
    assertThat(
            String.join(
                " ",
                report(
                    "followerThatHeardItsLeaderRefusesAVoteInATermItAlreadyHas",
                    "!again && step.leaderHeardRecently()",
                    "step.leaderHeardRecently()")))
        .contains("must repeat its vote")
        .doesNotContain("equals");
  }

  @Test
  void callOfSuperIsNamedAsTheReasonForNotStarted() throws IOException {
    write("    return lastLogTerm >", "    return super.upToDate(0, 0) || lastLogTerm >");

    assertThat(report(Map.of()))
        .contains(
            "  warning: exercise 1.5 counts as not started, because your code calls super.upToDate");
  }

  @Test
  void reportNamesTheExerciseAtFaultAndNotTheGradedOne() throws IOException {
    assertThat(report("ElectionTest#duplicateVotesCountOnce", "    step.becomeCandidate();", ""))
        .element(1)
        .isEqualTo("duplicate votes count once (exercise 1.2)");
  }

  @Test
  void endlessLoopIsAttributedToTheExerciseThatContainsIt() throws IOException {
    write("    return lastLogTerm >", "    return lastLogTerm + 0 >");
    long line = Files.readString(file()).lines().takeWhile(l -> !l.contains(" + 0 >")).count() + 1;
    GradedTest test = GradedTests.named(GradedTests.of(LESSON), "splitVote").get(0);
    String why = "not finished after 15 s: the test is in MyElection.java, line " + line;
    Score.Line red = new Score.Line(test, Grade.failed(test.id(), 15_000, why));
    assertThat(StudentImplementation.whileTesting(directory, () -> atFault(red)))
        .contains(ExerciseId.of("1.5"));
  }

  @Test
  void solutionMayUseEveryLibraryOfTheLesson() throws IOException {
    String right = "step.becomeLeader();";
    String other = "com.google.common.base.Verify.verify(true); " + right;
    assertThat(report("splitVote", right, other).get(0)).contains("1 of 1 tests green");
  }

  @Test
  void missingSemicolonIsReportedWithoutAScore() {
    assertThatThrownBy(() -> report("splitVote", "step.becomeLeader();", "step.becomeLeader()"))
        .isInstanceOf(CompilerErrors.class)
        .hasMessageMatching("(?s).*MyElection\\.java:\\d+: error: ';' expected\n.*");
  }

  @Test
  void unknownTestSuggestsTheMostSimilarName() {
    assertThatThrownBy(
            () ->
                report(
                    "VotingTest#candidateThatSteppedDownKeepItsVote",
                    "step.becomeLeader();",
                    "step.becomeLeader();"))
        .isInstanceOf(UsageException.class)
        .hasMessage(
            "there is no graded test 'VotingTest#candidateThatSteppedDownKeepItsVote'."
                + " Did you mean 'VotingTest#candidateThatSteppedDownKeepsItsVote'?");
  }
}
