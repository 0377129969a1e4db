package io.raftlessons.course.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.Chapter;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.bugs.ZooJvm;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.exercise.OwnTest;
import io.raftlessons.course.exercise.Starter;
import io.raftlessons.course.exercise.StudentPart;
import io.raftlessons.course.hunt.Hunt;
import io.raftlessons.course.steps.StepList;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how lab and Maven run the tests that a student writes. */
@Tag("slow")
class OwnTestReportTest {
  private static final String RAFT = "io.raftlessons.emptypage.lesson1";
  private static final String CAMPAIGN =
      "class Campaign { @Test void wins() { assert MyRaft.votes == 2 : \"has \" + MyRaft.votes; } }";

  private final Lesson lesson;
  private final List<String> report = new ArrayList<>();

  OwnTestReportTest(@TempDir Path root) {
    lesson = new Lesson(root.resolve("lesson-01-election"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"exercise", "test"})
  void testOfAnyNameRunsOnTheSavedClass(String root) throws IOException {
    write(root, RAFT, "Campaign", CAMPAIGN);
    write("exercise", RAFT, "Abandoned", "class MyRaft {");
    writeRaft("1");
    assertThat(runAfter("raft")).isFalse();
    assertThat(report)
        .contains("FAILED  wins", "        has 1", "        in Campaign.java, line 1");

    writeRaft("2");
    assertThat(runAfter("raft", "1")).isTrue();
    assertThat(report).contains("passed  wins");
  }

  @Test
  void nextChapterIsNamedLastAndOnlyIfTheOwnTestPasses() throws Exception {
    String next = StepList.success(Chapter.LOG);
    assertThat(linesWithChecks(next, "30 points")).containsExactly(next, "30 points");

    write("exercise", RAFT, "Campaign", CAMPAIGN);
    writeRaft("1");
    assertThat(linesWithChecks(next, "30 points"))
        .contains("30 points", "FAILED  wins")
        .doesNotContain(next);

    writeRaft("2");
    assertThat(linesWithChecks(next, "30 points")).endsWith("passed  wins", next);
  }

  @Test
  void testThatIsSavedDuringTheChecksRunsAfterThem() throws Exception {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    OwnTestReport.runWithChecks(
        lesson,
        List.of("raft"),
        new PrintStream(output, true, UTF_8),
        out -> {
          write("exercise", RAFT, "Campaign", CAMPAIGN);
          writeRaft("2");
          return true;
        });

    assertThat(output.toString(UTF_8)).contains("passed  wins");
  }

  @Test
  void testThatCannotRunIsNamed() throws IOException {
    write("exercise", RAFT, "EmptyTest", "class EmptyTest { void forgot() {} }");
    write("exercise", RAFT, "Half", "class Half { @Test void");
    write("exercise", RAFT, "Hidden", "class Hidden { @Test private void secret() {} }");
    write(
        "exercise",
        RAFT,
        "Later",
        "class Later { @Nested class In { @Disabled @Test void off() {} } }");

    assertThat(runAfter("raft")).isFalse();
    assertThat(String.join("\n", report))
        .containsSubsequence("has no test", "Half cannot be compiled", "secret", "skipped off");
  }

  @Test
  void scratchFileIsNamedAndFailsNothing() throws IOException {
    write("test", RAFT, "RaftTest", "class RaftTest { public static void main(String[] a) {} }");

    assertThat(runAfter("raft")).isTrue();
    assertThat(report).last().asString().startsWith("Not run: your RaftTest");
    assertThat(OwnTestSuite.ofPlainBuild(lesson, TestNames.ALL, report::add)).isEmpty();
  }

  @Test
  void checkOfOneExerciseOnlyNamesTheTests() throws IOException {
    write("exercise", "io.raftlessons.election", "Half", "class Half { @Test void");

    assertThat(runAfter("1.1")).isTrue();
    assertThat(report).last().asString().endsWith("./lab test Half");
  }

  @Test
  void checkOfASubmissionOnlyNamesItsTests() throws IOException {
    write("exercise", RAFT, "Campaign", CAMPAIGN);
    writeRaft("1");
    System.setProperty("raft.exercises", StudentImplementation.root(lesson).toString());
    try {
      assertThat(runAfter("raft")).isTrue();
      assertThat(report).last().asString().endsWith("./lab test Campaign");
    } finally {
      System.clearProperty("raft.exercises");
    }
  }

  @Test
  void testOfLesson1RunsUntilLesson2HasItsOwnRaftAndIsThenNamed() throws IOException {
    write("exercise", RAFT, "Campaign", CAMPAIGN);
    writeRaft("1");
    Lesson second = new Lesson(lesson.directory().resolveSibling("lesson-02-replication"));
    Path directory =
        Files.createDirectories(
            second.directory().resolve("src/exercise/java/io/raftlessons/emptypage"));
    OwnTestReport tests = new OwnTestReport(second, report::add);
    assertThat(tests.runAfter(List.of("raft"))).isFalse();

    Files.writeString(directory.resolve("MyRaft.java"), "class MyRaft {}");
    assertThat(tests.runAfter(List.of("raft"))).isTrue();
    assertThat(report).last().asString().startsWith("Not run: your Campaign");

    Files.copy(OwnTest.in(lesson).get(0).file(), directory.resolve("Campaign.java"));
    report.clear();
    assertThat(tests.runAfter(List.of("raft"))).isFalse();
    assertThat(report)
        .first()
        .asString()
        .contains("earlier lesson", "'package io.raftlessons.emptypage;'");
  }

  @Test
  void plainBuildNamesTheTestsThatMustNotStopIt() throws IOException {
    write("test", RAFT, "Campaign", CAMPAIGN);
    write("exercise", RAFT, "MyRaftTest", "half written");
    writeRaft("1");
    List<DynamicTest> tests = OwnTestSuite.ofPlainBuild(lesson, TestNames.ALL, report::add);
    assertThat(tests).hasSize(1);
    assertThatThrownBy(tests.get(0).getExecutable()::execute).hasMessageContaining("has 1");
    assertThat(report).last().asString().endsWith("./lab test MyRaftTest");

    writeRaft("half written");
    assertThat(OwnTestSuite.ofPlainBuild(lesson, TestNames.ALL, report::add)).isEmpty();
    assertThat(report).last().asString().endsWith("./lab test MyRaftTest Campaign");
    assertThat(OwnTestSuite.named(lesson, TestNames.of("MyRaftTest"))).hasSize(1);
  }

  @Test
  void nameRunsOneOfOurTestsAndAnUnknownNameFails() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    NamedTestCommand command =
        new NamedTestCommand(Lesson.current(), new PrintStream(out, true, UTF_8));

    assertThat(command.run(List.of("VotingTest#voteSurvivesARestart"))).isTrue();
    assertThat(out.toString(UTF_8)).contains("our code", "Tests: 1 passed, 0 failed");
    assertThatThrownBy(() -> command.run(List.of("VotingTest#none")))
        .isInstanceOf(UsageException.class);
  }

  @Test
  void namedTestPassesOnOurCodeAndEndsWithTheFailureOfTheExercise() throws IOException {
    StudentPart part = StudentPart.of(Lesson.current()).get(0);
    Starter.write(Lesson.current(), lesson.directory(), "1.5"::equals);
    Path file = lesson.directory().resolve(part.file());
    String name = "onlyACandidateWithAnUpToDateLogGetsAVote";
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    NamedTestCommand command =
        new NamedTestCommand(Lesson.current(), new PrintStream(out, true, UTF_8));
    System.setProperty("raft.exercises", lesson.directory().toString());
    try {
      assertThat(command.run(List.of("VotingTest#" + name))).isTrue();
      assertThat(out.toString(UTF_8)).doesNotContain("Your exercise");

      Files.writeString(file, Files.readString(file).replace("lastLogIndex >=", "lastLogIndex >"));
      assertThat(command.run(List.of("VotingTest#" + name))).isTrue();
      assertThat(out.toString(UTF_8).strip())
          .contains("Your exercise 1.5 fails")
          .endsWith("./lab 1.5 " + name);
    } finally {
      System.clearProperty("raft.exercises");
    }
  }

  @Test
  void huntSaysThatATestOfTheOwnRaftCannotFindKnownBugs() throws Exception {
    write(
        "exercise",
        RAFT,
        "MyRaftTest",
        "class MyRaftTest { @Test void starts() { new MyRaft(); } }");
    Path root = StudentImplementation.root(lesson);
    try (ZooJvm jvm = new ZooJvm(Lesson.current().directory(), Duration.ofMinutes(1))) {
      Hunt.Result result =
          new Hunt(Lesson.current(), jvm).run(root, Hunt.tests(root), Duration.ofMinutes(10));
      assertThat(result.problems())
          .singleElement()
          .asString()
          .contains("tests your MyRaft")
          .doesNotContain("compile");
    }
  }

  @Test
  void classForTheNetworkIsCompiledWithItsHelpers() throws IOException {
    OwnClass own = OwnClass.NETWORK;
    write("exercise", own.packageName(), "MyNetwork", "class MyNetwork { Torn torn; }");
    write("exercise", own.packageName(), "Torn", "class Torn extends Exception {}");
    write("exercise", own.packageName(), "Unused", "half written");
    System.setProperty("raft.exercises", StudentImplementation.root(lesson).toString());
    try {
      assertThat(own.compile()).containsOnlyKeys(own.myName(), own.packageName() + ".Torn");
    } finally {
      System.clearProperty("raft.exercises");
    }
  }

  @Test
  void exampleOfTheManualPassesWithOurElection() throws IOException {
    String page = Files.readString(Path.of("../docs/learn/setup.md"));
    String example = page.replaceFirst("(?s).*?```java\\s+package [\\w.]+;(.*?)```.*", "$1");
    write("exercise", RAFT, "MyRaftTest", example.replace("new MyRaft", "new PlainRaft"));

    assertThat(runAfter("raft")).as("%s", report).isTrue();
    assertThat(report).contains("passed  secondCandidateGetsNoVote");
  }

  private List<String> linesWithChecks(String... ourReport) throws Exception {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    OwnTestReport.runWithChecks(
        lesson,
        List.of("raft"),
        new PrintStream(output, true, UTF_8),
        out -> {
          List.of(ourReport).forEach(out::println);
          return true;
        });
    return output.toString(UTF_8).lines().toList();
  }

  private boolean runAfter(String... command) throws IOException {
    return new OwnTestReport(lesson, report::add).runAfter(List.of(command));
  }

  private void writeRaft(String votes) throws IOException {
    write("exercise", RAFT, "MyRaft", "class MyRaft { static int votes = " + votes + "; }");
  }

  private void write(String root, String inPackage, String name, String code) throws IOException {
    Path directory =
        lesson.directory().resolve("src/" + root + "/java/" + inPackage.replace('.', '/'));
    Files.writeString(
        Files.createDirectories(directory).resolve(name + ".java"),
        "package " + inPackage + "; import org.junit.jupiter.api.*; " + code);
  }
}
