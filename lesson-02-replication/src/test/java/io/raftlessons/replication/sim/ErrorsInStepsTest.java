package io.raftlessons.replication.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Repeat;
import io.raftlessons.election.ReferenceElection;
import io.raftlessons.replication.ReferenceReads;
import io.raftlessons.replication.ReferenceReplication;
import io.raftlessons.sim.SimBatch;
import io.raftlessons.sim.SimulationSuite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates servers whose steps throw errors, as they do when memory runs out. */
class ErrorsInStepsTest {
  private static final int SEEDS = 60;

  @Test
  @Tag("slow")
  void groupLosesNothingWhenServersStopAtErrors() {
    ReplicationScenario scenario =
        new ReplicationScenario(
                ReferenceElection::new, ReferenceReplication::new, ReferenceReads::new)
            .withErrors();
    String repeat = Repeat.command("lesson-02-replication", "ErrorsInStepsTest") + " -Dsim.from=%d";
    long from = Long.getLong("sim.from", 1);
    SimBatch.Result result =
        new SimBatch(scenario, repeat, line -> {})
            .run(from, SEEDS, 0, SimulationSuite.clockOfReport());
    assertThat(result.reach().of("server stopped by an error")).isGreaterThan(SEEDS);
  }
}
