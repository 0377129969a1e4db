package io.raftlessons.membership.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SeededRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Simulates two groups that were bootstrapped with the same configuration. */
class SecondGroupSimulationTest {
  private static final class SecondGroup implements Scenario {
    @Override
    public String name() {
      return "second-group";
    }

    @Override
    public Run prepare(long seed) {
      return new SecondGroupRun(seed);
    }
  }

  @Test
  @Tag(SeededRuns.TAG)
  void forgottenServerNeitherFollowsNorDisturbsSecondGroup(TestInfo test) {
    SeededRuns.simulate(test, new SecondGroup(), 60)
        .ifPresent(
            reach ->
                assertThat(reach.of("server with committed commands meets the second group"))
                    .isGreaterThan(10));
  }
}
