package io.raftlessons.membership.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.election.ElectionParts;
import io.raftlessons.membership.MembershipParts;
import io.raftlessons.replication.ReplicationParts;
import io.raftlessons.sim.SeededRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Simulates copies of members' disks that run at other addresses for a while. */
class CopiedDisksTest {

  @Test
  @Tag(SeededRuns.TAG)
  void copyOfDiskStopsNoMember(TestInfo test) {
    MembershipScenario scenario =
        new MembershipScenario(
                ElectionParts.ELECTION,
                ReplicationParts.REPLICATION,
                MembershipParts.READS,
                MembershipParts.MEMBERSHIP)
            .withCopiedDisks();
    SeededRuns.simulate(test, scenario, 12)
        .ifPresent(reach -> assertThat(reach.of("fault: copies of disks started")).isPositive());
  }
}
