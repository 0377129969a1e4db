package io.raftlessons.snapshots.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Bugs;
import io.raftlessons.course.Rule;
import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SeededRuns;
import io.raftlessons.snapshots.SnapshotParts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Simulates followers with full disks or slow links, together with all other faults. */
@Tag("simulation")
class SlowFollowersTest {
  @Rule("UN-61")
  @Bugs("S10-log")
  @Test
  @Tag(SeededRuns.TAG)
  void logsStayBoundedAndEveryFollowerGetsItsSnapshotInTheEnd(TestInfo test) {
    SeededRuns.simulate(test, SnapshotScenario.withSlowFollowers(SnapshotParts.all()), 5)
        .ifPresent(
            reach -> {
              assertThat(reach.of("fault: slow link")).isPositive();
              assertThat(reach.of("snapshot refused by a full disk")).isPositive();
              assertThat(reach.of("log shortened although a follower waits for a snapshot"))
                  .isPositive();
              assertThat(reach.of("install finished")).isPositive();
            });
  }

  /** In this seed, the leader takes a snapshot just as it offers an older one to a follower. */
  @Test
  @Tag("slow")
  void leaderMayKeepItsLogWhileItOffersSnapshot() {
    Scenario.Run run = SnapshotScenario.withSlowFollowers(SnapshotParts.all()).prepare(1_277);
    run.play();
    assertThat(run.world().reach().of("log kept during an attempt to send a snapshot"))
        .isPositive();
  }

  /** In this seed, a second follower installs a snapshot while the first one has a full disk. */
  @Test
  @Tag("slow")
  void leaderMayKeepItsLogWhileAnotherFollowerCatchesUp() {
    Scenario.Run run =
        SnapshotScenario.withSlowFollowers(SnapshotParts.all()).prepare(530_225_011_845L);
    run.play();
    assertThat(run.world().reach().of("log kept during a catch-up")).isPositive();
  }

  /** In this seed, the leader's state machine is far behind its commit index during the check. */
  @Test
  @Tag("slow")
  void leaderWithASlowMachineShortensItsLog() {
    Scenario.Run run =
        SnapshotScenario.withSlowFollowers(SnapshotParts.all()).prepare(228_577_137_522L);
    run.play();
    assertThat(run.world().reach().of("log shortened although a follower waits for a snapshot"))
        .isPositive();
  }

  /** In this seed, a user restores a backup while one server's disk is full. */
  @Test
  @Tag("slow")
  void serverWithoutRoomForRestoreStopsAndCatchesUpAfterRestart() {
    Scenario.Run run =
        SnapshotScenario.withSlowFollowers(SnapshotParts.all()).prepare(595_391_187_021L);
    run.play();
    assertThat(run.world().reach().of("server stopped because it could not store a restore"))
        .isPositive();
    assertThat(run.world().reach().of("restore done")).isPositive();
  }

  /** In this seed, the time of a random fault ends while a check has filled the same disk. */
  @Test
  @Tag("slow")
  void diskThatACheckHasFilledStaysFull() {
    Scenario.Run run = SnapshotScenario.withSlowFollowers(SnapshotParts.all()).prepare(22);
    run.play();
    assertThat(run.world().reach().of("disk stays full for a check")).isPositive();
  }
}
