package io.raftlessons.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.sim.SeededRuns;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Simulates the loss of a majority after random faults, and the recovery from each survivor. */
@Tag("slow")
@Tag("simulation")
@Tag(SeededRuns.TAG)
class RecoverySimulationTest {
  private static final List<String> SITUATIONS =
      List.of(
          "no survivor is best everywhere",
          "chosen survivor has the shorter Raft log",
          "survivor has superseded records",
          "recovery repeated after a crash");

  @Test
  void noOtherSurvivorKeepsAllThatTheChosenOneKeepsAndMore(TestInfo test) {
    SeededRuns.simulate(test, new RecoveryScenario(), 150)
        .ifPresent(reach -> assertThat(SITUATIONS).allMatch(counter -> reach.of(counter) > 0));
  }
}
