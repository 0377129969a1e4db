package io.raftlessons.replication.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.election.ElectionParts;
import io.raftlessons.replication.ReplicationParts;
import io.raftlessons.sim.SeededRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Tests that sessions survive while the wall clocks of a minority jump by up to two years. */
class JumpingClocksTest {
  /** If a session had expired, a repeated call would not be recognized. */
  @Test
  @Tag(SeededRuns.TAG)
  void sessionsDoNotExpireWhenClocksOfAMinorityJump(TestInfo test) {
    ReplicationScenario scenario =
        new ReplicationScenario(
                ElectionParts.ELECTION, ReplicationParts.REPLICATION, ReplicationParts.READS)
            .withJumpingClocks();
    SeededRuns.simulate(test, scenario, 25)
        .ifPresent(
            reach -> {
              assertThat(reach.of("fault: wall clock is wrong")).isGreaterThan(30);
              assertThat(reach.of("call made again")).isGreaterThan(300);
            });
  }
}
