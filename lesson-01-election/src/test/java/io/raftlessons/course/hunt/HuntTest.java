package io.raftlessons.course.hunt;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Bug;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.bugs.ZooJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Hunts bugs with tests that detect some, with a test that always fails, and with a test that is
 * not allowed.
 */
@Tag("slow")
@Tag("release")
class HuntTest {
  @TempDir Path exercises;

  @Test
  void testThatFailsOnlyOnABugDetectsIt() throws Exception {
    Hunt.Result result =
        hunt(
            """
            @org.junit.jupiter.api.Test
            void halfIsNoQuorum() {
              Electorate four = Electorate.fixed(CoreFixture.servers(4));
              assertThat(four.isQuorum(CoreFixture.servers(2)::contains)).isFalse();
              assertThat(four.members()).extracting(String::length).containsOnly(2);
              assertThat(four.members()).extracting(String::length, String::isEmpty).hasSize(4);
            }
            @org.junit.jupiter.api.Test
            void anOldPreVoteIsAnswered() {
              assertThat(TermRule.of(CoreFixture.preVote("s2", 4, 0, 0), 4))
                  .isEqualTo(TermRule.Verdict.ANSWER);
            }
            @org.junit.jupiter.api.Test
            void alwaysRed() {
              assertThat(1).isEqualTo(2);
            }
            """);
    assertThat(result.counted())
        .containsExactlyInAnyOrder(
            "core.MyQuorumTest#halfIsNoQuorum", "core.MyQuorumTest#anOldPreVoteIsAnswered");
    assertThat(result.problems())
        .singleElement()
        .asString()
        .startsWith("core.MyQuorumTest#alwaysRed fails on the reference");
    assertThat(result.detected()).extracting(Bug::id).containsExactly("B18", "E10", "E12");
    assertThat(result.points())
        .isEqualTo((int) Math.ceil(Hunt.BONUS * 3.0 / Lesson.current().bugs().size()))
        .isPositive();
  }

  @Test
  void endlessLoopOnTheReferenceEndsWithTheTimeLimitOfTheHunt() throws Exception {
    Hunt.Result result =
        hunt(
            "core/MyQuorumTest.java",
            "package io.raftlessons.core; class MyQuorumTest {"
                + " @org.junit.jupiter.api.Test void loops() {"
                + " while (Electorate.fixed(CoreFixture.servers(7)) != null) {} } }",
            Duration.ofSeconds(2));
    assertThat(result.points()).isZero();
    assertThat(result.problems())
        .containsExactly(
            "core.MyQuorumTest#loops did not end on the reference within the time limit of the hunt");
  }

  @Test
  void testThatReadsFilesIsNotRun() throws Exception {
    Hunt.Result result =
        hunt(
            """
            @org.junit.jupiter.api.Test
            void cheats() {
              assertThat(new java.io.File("src/test/bugs")).exists();
            }
            """);
    assertThat(result.counted()).isEmpty();
    assertThat(result.detected()).isEmpty();
    assertThat(result.problems()).singleElement().asString().contains("uses java.io.File");
  }

  @Test
  void publicTestsDoNotCountUnderOtherNames() throws Exception {
    Path original = Path.of("src/test/java/io/raftlessons/core/ElectorateTest.java");
    String renamed =
        Files.readString(original)
            .replace("ElectorateTest", "MyQuorumTest")
            .replaceAll("void (\\w+)", "void my$1")
            .replaceAll("\\belectorate\\b", "group")
            .replace("%d of %d", "mine: %d, %d");

    Hunt.Result result = hunt("core/MyQuorumTest.java", renamed);

    assertThat(result.counted()).isEmpty();
    assertThat(result.points()).isZero();
    assertThat(result.problems())
        .allMatch(problem -> problem.contains("repeats the public test"))
        .contains(
            "core.MyQuorumTest#myaQuorumIsMoreThanHalf repeats the public test"
                + " core.ElectorateTest#aQuorumIsMoreThanHalf. Test a case of your own");
  }

  @Test
  void publicTestDoesNotCountWithAnAddedAssertion() throws Exception {
    Hunt.Result result =
        hunt(
            "election/MyRestartTest.java",
            """
            package io.raftlessons.election;
            import static org.assertj.core.api.Assertions.assertThat;
            import io.raftlessons.core.CoreFixture;
            class MyRestartTest {
            @org.junit.jupiter.api.Test
            void restart() {
              var node = ElectionFixture.group(3).stored(4, "s2").start();
              node.passMinimumTimeout().receive(CoreFixture.requestVote("s3", 4));
              assertThat(node.granted()).isFalse();
              node.receive(CoreFixture.requestVote("s2", 4));
              assertThat(node.granted()).isTrue();
              assertThat(node).isNotNull();
            }
            }
            """);

    assertThat(result.problems()).singleElement().asString().contains("repeats the public test");
  }

  @Test
  void publicTestsDoNotCountIfTheyAreInheritedOrCalled() throws Exception {
    Hunt.Result result =
        hunt(
            "core/MyQuorumTest.java",
            """
            package io.raftlessons.core;
            class MyQuorumTest extends ElectorateTest {
              @org.junit.jupiter.api.Test
              void calls() {
                aQuorumIsMoreThanHalf(4, 3);
              }
            }
            """);

    assertThat(result.counted()).isEmpty();
    assertThat(result.problems())
        .hasSize(2)
        .contains("the public tests that core.MyQuorumTest inherits");
  }

  private Hunt.Result hunt(String methods) throws Exception {
    return hunt(
        "core/MyQuorumTest.java",
        "\uFEFFpackage io.raftlessons.core;\r\n" // as an editor on Windows saves it
            + "import static org.assertj.core.api.Assertions.assertThat;\n"
            + "class MyQuorumTest {\n"
            + methods
            + "}\n");
  }

  private Hunt.Result hunt(String name, String text) throws Exception {
    return hunt(name, text, Duration.ofMinutes(10));
  }

  private Hunt.Result hunt(String name, String text, Duration total) throws Exception {
    Path file = exercises.resolve("io/raftlessons").resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, text);
    try (ZooJvm jvm = new ZooJvm(Lesson.current().directory(), Duration.ofSeconds(60))) {
      return new Hunt(Lesson.current(), jvm).run(exercises, List.of(file), total);
    }
  }
}
