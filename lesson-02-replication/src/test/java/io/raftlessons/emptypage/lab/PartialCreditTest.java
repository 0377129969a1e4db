package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lab.Variant.Edit;
import io.raftlessons.emptypage.lesson1.PlainRaft;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("release")
class PartialCreditTest {
  private static final Edit OLD_VOTES = new Edit("votes.clear();", "");
  private static final Edit FIGURE_8 = new Edit("&& termAt(index) == currentTerm", "");

  private static int points(Goal goal, Edit... edits) throws IOException {
    Variant variant = new Variant(RaftLesson.FIGURE_2, "graded", 0, false, List.of(edits));
    return Checker.grade(variant.load(Variant.compile(List.of(variant))), goal, walks -> {})
        .points();
  }

  @Test
  void repairRaisesTheScoreButAStageThatLosesDataGetsAtMostHalf() throws IOException {
    int before = points(Goal.REPLICATION, OLD_VOTES, FIGURE_8);
    assertThat(before).isPositive();
    assertThat(points(Goal.REPLICATION, FIGURE_8)).isBetween(before + 1, 20);
  }

  @Test
  void safeSolutionThatThrowsInSomeRunsGetsMoreThanHalf() throws IOException {
    Edit throwing =
        new Edit(
            "nextIndex[from]--;",
            "if (nextIndex[from]-- == 5) { throw new IllegalStateException(); }");
    assertThat(points(Goal.REPLICATION, throwing)).isBetween(21, 30);
  }

  @Test
  void solutionThatStallsInManyRunsIsStoppedEarlyAndGetsAtMostHalf() throws IOException {
    Edit noRepair = new Edit("nextIndex[from]--; sendEntries(from);", "");
    assertThat(points(Goal.REPLICATION, noRepair)).isBetween(10, 20);
  }

  @Test
  void serverThatDoesNothingGetsNoPoints() throws IOException {
    Edit idle = new Edit("void tick() {", "void tick() { if (me >= 0) { return; }");
    assertThat(points(Goal.ELECTION, idle)).isZero();
  }

  @Test
  void solutionOfAnEarlierStageGetsNoPointsInTheNextOne() throws IOException {
    Implementation election = Implementation.of(PlainRaft::new);
    assertThat(Checker.grade(election, Goal.REPLICATION, walks -> {}).points()).isZero();
    Edit noSave = new Edit("outside.save(new Saved(currentTerm, votedFor, log));", "");
    assertThat(points(Goal.CRASHES, noSave)).isZero();
  }
}
