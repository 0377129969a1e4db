package io.raftlessons.membership.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.election.ElectionParts;
import io.raftlessons.membership.MembershipParts;
import io.raftlessons.replication.ReplicationParts;
import io.raftlessons.sim.SeededRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Simulates an operator who adds new machines that have the ids of members. */
class CopiedIdsTest {

  @Test
  @Tag(SeededRuns.TAG)
  void copiedIdDisplacesNoMember(TestInfo test) {
    MembershipScenario scenario =
        new MembershipScenario(
                ElectionParts.ELECTION,
                ReplicationParts.REPLICATION,
                MembershipParts.READS,
                MembershipParts.MEMBERSHIP)
            .withCopiedIds();
    SeededRuns.simulate(test, scenario, 6)
        .ifPresent(reach -> assertThat(reach.of("copied id refused")).isPositive());
  }
}
