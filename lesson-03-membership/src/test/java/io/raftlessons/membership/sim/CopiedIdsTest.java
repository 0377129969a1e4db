package io.raftlessons.membership.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.election.ElectionParts;
import io.raftlessons.membership.MembershipParts;
import io.raftlessons.replication.ReplicationParts;
import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SeededRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Simulates an operator who adds new machines that have the ids of members. */
class CopiedIdsTest {
  private final MembershipScenario scenario =
      new MembershipScenario(
              ElectionParts.ELECTION,
              ReplicationParts.REPLICATION,
              MembershipParts.READS,
              MembershipParts.MEMBERSHIP)
          .withCopiedIds();

  @Test
  @Tag(SeededRuns.TAG)
  void copiedIdDisplacesNoMember(TestInfo test) {
    SeededRuns.simulate(test, scenario, 6)
        .ifPresent(reach -> assertThat(reach.of("copied id refused")).isPositive());
  }

  /** In this seed, the leader records a member's disk while it asks who has the new address. */
  @Test
  void diskThatIsRecordedDuringTheCheckOfAMoveCounts() {
    Scenario.Run run = scenario.prepare(530_225_012_499L);
    run.play();
    assertThat(run.world().reach().of("copied id refused")).isPositive();
  }
}
