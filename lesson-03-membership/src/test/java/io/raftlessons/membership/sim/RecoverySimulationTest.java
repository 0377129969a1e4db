package io.raftlessons.membership.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.election.ElectionParts;
import io.raftlessons.membership.MembershipNode;
import io.raftlessons.membership.MembershipParts;
import io.raftlessons.membership.ReadOptions;
import io.raftlessons.replication.ReplicationConfig;
import io.raftlessons.replication.ReplicationParts;
import io.raftlessons.sim.SeededRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Simulates recoveries after which the lost servers return. */
class RecoverySimulationTest {

  @Test
  @Tag(SeededRuns.TAG)
  void lostServersThatReturnStopAndRecoveredGroupKeepsItsData(TestInfo test) {
    RecoveryScenario scenario =
        new RecoveryScenario(
            (config, observer) ->
                new MembershipNode.Setup(
                    config,
                    ReplicationConfig.defaults(),
                    ElectionParts.ELECTION,
                    ReplicationParts.REPLICATION,
                    MembershipParts.READS,
                    ReadOptions.DEFAULTS,
                    MembershipParts.MEMBERSHIP,
                    observer));
    SeededRuns.simulate(test, scenario, 60)
        .ifPresent(reach -> assertThat(reach.of("write acknowledged")).isGreaterThan(1_000));
  }
}
