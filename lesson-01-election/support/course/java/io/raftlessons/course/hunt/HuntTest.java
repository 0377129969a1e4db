package io.raftlessons.course.hunt;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.bugs.Bug;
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

  private Hunt.Result hunt(String methods) throws Exception {
    Path file = exercises.resolve("io/raftlessons/core/MyQuorumTest.java");
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(
        file,
        "\uFEFFpackage io.raftlessons.core;\r\n" // as an editor on Windows saves it
            + "import static org.assertj.core.api.Assertions.assertThat;\n"
            + "class MyQuorumTest {\n"
            + methods
            + "}\n");
    try (ZooJvm jvm = new ZooJvm(Lesson.current().directory(), Duration.ofSeconds(60))) {
      return new Hunt(Lesson.current(), jvm).run(exercises, List.of(file), Duration.ofMinutes(10));
    }
  }
}
