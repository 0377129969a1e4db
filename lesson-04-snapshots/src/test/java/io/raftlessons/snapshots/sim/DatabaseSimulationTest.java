package io.raftlessons.snapshots.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Bugs;
import io.raftlessons.course.Rule;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SeededRuns;
import io.raftlessons.snapshots.SnapshotParts;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Simulates durable state machines together with all faults of this lesson. */
@Tag("slow")
@Tag("simulation")
@Tag(SeededRuns.TAG)
class DatabaseSimulationTest {
  @Rule("UN-72")
  @Bugs("S30-twice")
  @Test
  void databasesGetEveryCommittedCommandOnce(TestInfo test) {
    SeededRuns.simulate(
            test,
            SnapshotScenario.withDatabases(SnapshotParts.all()),
            Long.getLong("databases.seeds", 40))
        .ifPresent(DatabaseSimulationTest::assertFaultsWereReached);
  }

  private static void assertFaultsWereReached(ReachCounters reach) {
    assertThat(
            List.of(
                "database lost its last writes",
                "database ahead of the synced log",
                "database left in the middle of a restore",
                "install finished",
                "restore done"))
        .allMatch(situation -> reach.of(situation) > 0);
  }

  @Rule("UN-73")
  @Bugs({"S31-recovered", "S31-directory"})
  @Test
  void recoveredServerKeepsItsDatabaseUnlessItDiffersFromTheLog(TestInfo test) {
    SeededRuns.simulate(
            test, new Recoveries("database-recovery"), Long.getLong("databases.seeds", 40))
        .ifPresent(DatabaseSimulationTest::assertRecoveriesWereReached);
  }

  /** In this seed, a server refuses its database while the run checks an earlier refusal. */
  @Test
  void refusalDuringTheLastChecksIsCheckedToo() {
    Scenario.Run run = new DatabaseRecoveryRun(60_831_831_310L);
    run.play();
    assertThat(run.world().reach().of("database with lost entries refused")).isGreaterThan(1);
  }

  private static void assertRecoveriesWereReached(ReachCounters reach) {
    assertThat(
            List.of(
                "database with lost entries refused",
                "database beside an emptied directory",
                "database of another server",
                "read answered"))
        .allMatch(situation -> reach.of(situation) > 0);
    assertThat(reach.of("database ahead of the recovered log"))
        .isGreaterThan(reach.of("database with lost entries refused"));
  }

  private record Recoveries(String name) implements Scenario {
    @Override
    public Run prepare(long seed) {
      return new DatabaseRecoveryRun(seed);
    }
  }
}
