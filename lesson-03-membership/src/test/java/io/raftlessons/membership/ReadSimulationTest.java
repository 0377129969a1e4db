package io.raftlessons.membership;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.SeededRuns;
import io.raftlessons.sim.Violation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Simulates lease reads with drifting clocks. The reads must be correct if the drift is within the
 * configured limit. With a larger drift, the simulation must find stale reads.
 */
@Tag("simulation")
class ReadSimulationTest {
  private static final long SEEDS = 60;

  @Test
  @Tag(SeededRuns.TAG)
  void readsAreCorrectWithinAllowedDrift(TestInfo test) {
    SeededRuns.simulate(test, ReadScenario.withinTheBound(), SEEDS)
        .ifPresent(ReadSimulationTest::assertEverySituationWasReached);
  }

  private static void assertEverySituationWasReached(ReachCounters reach) {
    for (String counter :
        new String[] {
          "read by lease",
          "read with the leader's index",
          "stale read answered at once",
          "Linearizable read",
          "Linearizable read failed: NotLeader",
          "Linearizable read failed: LeadershipLost",
          "Lease read failed: LeadershipLost",
          "hand-over",
          "leader cut off",
          "fault: pause",
        }) {
      assertThat(reach.of(counter)).as(counter).isPositive();
    }
    assertThat(reach.of("read by lease")).isGreaterThan(50 * Long.getLong("sim.seeds", SEEDS));
  }

  /**
   * Shows why the clock drift must be limited. If the simulation found no stale read here, the test
   * above would prove little.
   */
  @Test
  @Tag("slow")
  void staleLeaseReadIsFoundBeyondAllowedDrift() {
    ReadScenario scenario = ReadScenario.beyondTheBound();
    Violation seen = null;
    for (long seed = 1; seed <= 150 && seen == null; seed++) {
      try {
        scenario.prepare(seed).play();
      } catch (Violation broken) {
        System.out.println("seed " + seed + ": " + broken.getMessage());
        seen = broken;
      }
    }
    assertThat(requireNonNull(seen).rule()).isEqualTo("LeaseRead");
  }
}
