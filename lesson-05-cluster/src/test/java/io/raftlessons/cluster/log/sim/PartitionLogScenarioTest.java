package io.raftlessons.cluster.log.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.log.TestedLog;
import io.raftlessons.sim.Scenario;
import org.junit.jupiter.api.Test;

class PartitionLogScenarioTest {
  /** In this seed, the leader's own copy falls behind, and gets a new segment after 30 seconds. */
  @Test
  void leaderMayOpenASegmentLateForANodeThatWasTooSlow() {
    Scenario.Run run = new PartitionLogScenario(TestedLog.PARTS).prepare(281_555_906_674L);
    run.play();
    assertThat(run.world().reach().of("node left out as too slow")).isPositive();
  }
}
