package io.raftlessons.membership;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.sim.SimBatch;
import io.raftlessons.sim.Violation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Simulates lease reads with drifting clocks. The reads must be correct if the drift is within the
 * configured limit. With a larger drift, the simulation must find stale reads.
 *
 * <p>{@code -Dsim.seed=N} runs one seed. {@code -Dsim.from=N} sets the first seed, and {@code
 * -Dsim.seeds=N} the number of seeds.
 */
class ReadSimulationTest {
  private static final Logger log = LoggerFactory.getLogger("io.raftlessons.sim.reads");
  private static final String REPEAT =
      "./mvnw -q -pl lesson-03-membership -am test -Dtest=ReadSimulationTest#readsAreCorrectWithinAllowedDrift"
          + " -Dsim.seed=%d";

  @Test
  void readsAreCorrectWithinAllowedDrift() {
    SimBatch batch = new SimBatch(ReadScenario.withinTheBound(), REPEAT, log::info);
    Long one = Long.getLong("sim.seed");
    if (one != null) {
      log.info("{}", batch.run(one, 1, 0, System::nanoTime));
      return;
    }
    SimBatch.Result result =
        batch.run(Long.getLong("sim.from", 1), Long.getLong("sim.seeds", 60), 0, System::nanoTime);
    log.info("{}", result);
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
      assertThat(result.reach().of(counter)).as(counter).isPositive();
    }
    assertThat(result.reach().of("read by lease")).isGreaterThan(50 * result.seeds());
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
