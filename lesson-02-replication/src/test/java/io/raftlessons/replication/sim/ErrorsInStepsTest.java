package io.raftlessons.replication.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.election.ReferenceElection;
import io.raftlessons.replication.ReferenceReads;
import io.raftlessons.replication.ReferenceReplication;
import io.raftlessons.sim.SeededRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Simulates servers whose steps throw errors, as they do when memory runs out. */
@Tag("simulation")
class ErrorsInStepsTest {
  private static final int SEEDS = 60;

  @Test
  @Tag("slow")
  @Tag(SeededRuns.TAG)
  void groupLosesNothingWhenServersStopAtErrors(TestInfo test) {
    ReplicationScenario scenario =
        new ReplicationScenario(
                ReferenceElection::new, ReferenceReplication::new, ReferenceReads::new)
            .withErrors();
    SeededRuns.simulate(test, scenario, SEEDS)
        .ifPresent(
            reach -> assertThat(reach.of("server stopped by an error")).isGreaterThan(SEEDS));
  }
}
