package io.raftlessons.replication.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.election.ElectionParts;
import io.raftlessons.replication.ReplicationParts;
import io.raftlessons.sim.SeededRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Tests clients that repeat a call when they do not know its outcome (thesis section 6.3). */
class RetriesTest {
  @Test
  @Tag(SeededRuns.TAG)
  void repeatedCallTakesEffectOnce(TestInfo test) {
    ReplicationScenario scenario =
        new ReplicationScenario(
            ElectionParts.ELECTION, ReplicationParts.REPLICATION, ReplicationParts.READS);
    SeededRuns.simulate(test, scenario, 30)
        .ifPresent(
            reach -> {
              assertThat(reach.of("call made again")).isGreaterThan(500);
              assertThat(reach.of("history: answered")).isGreaterThan(2_000);
            });
  }
}
