package io.raftlessons.snapshots.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.SeededRuns;
import io.raftlessons.sim.SimBatch;
import io.raftlessons.snapshots.SnapshotParts;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Simulates submit and the read with a timeout together with all faults of this lesson. */
@Tag("slow")
@Tag("simulation")
class SubmitSimulationTest {
  @Test
  @Tag(SeededRuns.TAG)
  void everyOutcomeIsTrueUnderFaults(TestInfo test) {
    SeededRuns.simulate(test, SnapshotScenario.withSubmit(SnapshotParts.all()), 16)
        .ifPresent(SubmitSimulationTest::assertSituationsWereReached);
  }

  /** In this seed, a server with a damaged snapshot deletes its short log, and crashes again. */
  @Test
  void damagedSnapshotMayStopAServerAtItsSecondStart() {
    SimBatch batch = new SimBatch(SnapshotScenario.withSubmit(SnapshotParts.all()), "", line -> {});
    ReachCounters reach = batch.run(5_010_452, 1, 0, System::nanoTime).reach();
    assertThat(reach.of("server stopped because a snapshot is missing")).isPositive();
  }

  /**
   * In this seed, a new leader has a damaged snapshot and a database that is ahead of its commit
   * index. The leader can commit nothing without a follower that needs a snapshot.
   */
  @Test
  void groupCommitsAgainAfterItsLeaderCannotReplaceADamagedSnapshot() {
    SimBatch batch = new SimBatch(SnapshotScenario.withSubmit(SnapshotParts.all()), "", line -> {});
    ReachCounters reach = batch.run(833_320_534_122L, 1, 0, System::nanoTime).reach();
    assertThat(reach.of("fault: snapshot damaged")).isPositive();
  }

  private static void assertSituationsWereReached(ReachCounters reach) {
    assertThat(
            List.of(
                "submit done: leader",
                "submit done: follower",
                "submit refused",
                "submit unknown",
                "submit hidden by a snapshot",
                "repeated read done",
                "repeated read timed out",
                "change committed: nonvoter added",
                "change committed: server removed",
                "restored disk refused",
                "database lost its last writes",
                "restore done"))
        .allMatch(situation -> reach.of(situation) > 0);
  }
}
