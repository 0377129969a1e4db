package io.raftlessons.membership.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipNode;
import io.raftlessons.replication.InmemStore;
import io.raftlessons.replication.sim.LogChecks;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskLossFaultsTest {
  /**
   * The only log with the first configuration is the one that will be emptied. If that log counted,
   * the server could never be added again, and a correct implementation would fail the run.
   */
  @Test
  void removedServerThatKnowsOnlyTheFirstConfigurationIsEmptied() throws IOException {
    SimWorld world = new SimWorld(1, List.of("n1", "n2"), (host, observer) -> {}, List.of());
    CommittedConfigurations committed = new CommittedConfigurations(world.reach(), world::isUp);
    MembershipChecks checks =
        new MembershipChecks(world.reach(), new LogChecks(world.reach(), true), committed);
    InmemStore store = new InmemStore();
    MembershipNode.bootstrapCluster(store, store, Configurations.ofVoters(List.of("n1", "n2")));
    checks.restarted("n2", store, 0);
    committed.add(5, Configurations.ofVoters(List.of("n1")), "n1", true);
    DiskLossFaults disks =
        new DiskLossFaults(
            world, new SimRandom(1), checks, committed, () -> true, true, id -> true);
    disks.lost("n2");

    disks.emptyDiskOfRemovedVictim();

    assertThat(disks.isLost("n2")).isFalse();
  }
}
