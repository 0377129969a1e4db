package io.raftlessons.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.sim.Scenario;
import org.junit.jupiter.api.Test;

class ClusterScenarioTest {
  /** In this seed, a nonvoter reads the snapshot of a node whose disk hangs until it crashes. */
  @Test
  void nodeCatchesUpAlthoughTheSourceOfItsDownloadCrashes() {
    Scenario.Run run = ClusterScenario.withNonvoters().prepare(281_555_901_347L);
    run.play();
    assertThat(run.world().reach().of("download ended by a crash")).isPositive();
  }
}
