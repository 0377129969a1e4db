package io.raftlessons.course.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Budget;
import io.raftlessons.course.Bug;
import io.raftlessons.course.Lesson;
import io.raftlessons.sim.ElectionSimulationTest;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the report on bugs that the simulator detects, on a bug that it does not detect, and on a
 * bug that it does not try.
 */
@Tag("slow")
@Tag("release")
class MatrixTest {
  private static final String QUORUM = "core.ElectorateTest#aQuorumIsMoreThanHalf";
  private static final String NOBODY = "core.ElectorateTest#electorateWithoutVotersIsRefused";
  private static final Budget SEEDS = new Budget(50, "");

  private final ByteArrayOutputStream table = new ByteArrayOutputStream();

  @Test
  void matrixShowsWhatDetectsEachBug() throws Exception {
    List<String> problems =
        run(
            ElectionSimulationTest.class.getName(),
            bug("X01", "count > members", "count >= members", SEEDS),
            bug("X02", "int count = 0;", "int count = 0, unused = 0;", SEEDS),
            bug("X03", "count > members", "count >= members", new Budget(0, "it needs a disk")));
    assertThat(problems)
        .containsExactlyInAnyOrder(
            "X02 (title): none of its tests detects it", "X02 (title): not found within 50 seeds ");
    assertThat(table.toString(StandardCharsets.UTF_8).lines())
        .hasSize(4)
        .anyMatch(
            row -> row.matches("X01 +1 of 2 red +seed [1-9][0-9]?: (ElectionSafety|Liveness) .* s"))
        .anyMatch(row -> row.matches("X02 +0 of 2 red +not found within 50 seeds .* s"))
        .anyMatch(
            row -> row.matches("X03 +1 of 2 red +not simulated, because it needs a disk .* s"))
        .anyMatch(
            row -> row.contains("3 bugs, 2 graded tests") && row.endsWith("[" + NOBODY + "]"));
  }

  /**
   * A simulation that fails on the reference, or does not run there, cannot show that it detects a
   * bug.
   */
  @Test
  void simulationThatDoesNotPassOnTheReferenceIsReported() throws Exception {
    assertThat(run("io.raftlessons.None", bug("X01", "count > members", "count >= members", SEEDS)))
        .hasSize(2)
        .anyMatch(line -> line.startsWith("seeds 1 to 50 of io.raftlessons.None is BROKEN on the"))
        .anyMatch(line -> line.startsWith("X01 (title): not found within 50 seeds"));
  }

  private List<String> run(String simulation, Bug... bugs) throws Exception {
    PrintStream out = new PrintStream(table, true, StandardCharsets.UTF_8);
    return new Matrix(Lesson.current(), List.of(QUORUM, NOBODY), bug -> simulation, out)
        .run(List.of(bugs));
  }

  private static Bug bug(String id, String find, String replace, Budget budget) {
    return ZooTest.bug(id, find, replace, budget, QUORUM);
  }
}
