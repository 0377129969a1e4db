package io.raftlessons.membership.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.StepObserver;
import io.raftlessons.election.ElectionParts;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipNode;
import io.raftlessons.membership.MembershipParts;
import io.raftlessons.membership.ReadLevel;
import io.raftlessons.membership.ReadOptions;
import io.raftlessons.replication.ReplicationConfig;
import io.raftlessons.replication.ReplicationParts;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.replication.sim.ReplicationScenario;
import io.raftlessons.replication.sim.SimServer;
import io.raftlessons.replication.sim.SimStores;
import io.raftlessons.sim.SeededRuns;
import io.raftlessons.sim.SimHost;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Runs the simulation of lesson 2 on the servers of this lesson. The configuration does not change.
 */
class ReplicationSimulationTest {

  private static final class Servers implements ReplicationScenario.Servers {
    @Override
    public void prepare(SimStores.Opened stores, List<String> voters) throws IOException {
      if (!MembershipNode.hasExistingState(stores.stable(), stores.log())) {
        MembershipNode.bootstrapCluster(
            stores.stable(), stores.log(), Configurations.ofVoters(voters));
      }
    }

    @Override
    public SimServer start(
        RaftConfig config,
        ReplicationConfig bounds,
        List<String> voters,
        SimStores.Opened stores,
        StateMachine machine,
        SimHost host,
        StepObserver observer)
        throws IOException {
      MembershipNode.Setup setup =
          new MembershipNode.Setup(
              config,
              bounds,
              ElectionParts.ELECTION,
              ReplicationParts.REPLICATION,
              MembershipParts.READS,
              ReadOptions.DEFAULTS,
              MembershipParts.MEMBERSHIP,
              observer);
      return new MembershipServer(
          MembershipNode.start(setup, stores.stable(), stores.log(), machine, host),
          ReadLevel.LINEARIZABLE);
    }
  }

  @Test
  @Tag(SeededRuns.TAG)
  void someSeedsOfLesson2Succeed(TestInfo test) {
    SeededRuns.simulate(test, new ReplicationScenario(new Servers()), 60)
        .ifPresent(
            reach -> {
              assertThat(reach.of("election won")).isGreaterThan(100);
              assertThat(reach.of("write acknowledged")).isGreaterThan(3_000);
              assertThat(reach.of("read confirmed")).isGreaterThan(500);
            });
  }
}
