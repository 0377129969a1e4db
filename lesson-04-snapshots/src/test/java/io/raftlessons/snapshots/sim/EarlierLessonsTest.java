package io.raftlessons.snapshots.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.StepObserver;
import io.raftlessons.election.ElectionParts;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipNode;
import io.raftlessons.membership.MembershipParts;
import io.raftlessons.membership.ReadLevel;
import io.raftlessons.membership.ReadOptions;
import io.raftlessons.membership.sim.MembershipScenario;
import io.raftlessons.membership.sim.SimGroup;
import io.raftlessons.replication.ReplicationConfig;
import io.raftlessons.replication.ReplicationParts;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.replication.sim.ReplicationScenario;
import io.raftlessons.replication.sim.SimServer;
import io.raftlessons.replication.sim.SimStores;
import io.raftlessons.sim.SeededRuns;
import io.raftlessons.sim.SimHost;
import io.raftlessons.snapshots.FileSnapshotStore;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotConfig;
import io.raftlessons.snapshots.SnapshotParts;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Runs the simulations of lessons 2 and 3 on the servers of this lesson. The servers take no
 * snapshots there.
 */
@Tag("slow")
@Tag("simulation")
@Tag(SeededRuns.TAG)
class EarlierLessonsTest {
  private static final long SEEDS = 30;

  private static Raft raft(
      RaftConfig config,
      ReplicationConfig bounds,
      ReadOptions readOptions,
      SimStores.Opened stores,
      StateMachine machine,
      SimHost host,
      StepObserver observer)
      throws IOException {
    Raft.Setup setup =
        new Raft.Setup(
            config,
            bounds,
            SnapshotConfig.defaults(),
            ElectionParts.ELECTION,
            ReplicationParts.REPLICATION,
            MembershipParts.READS,
            readOptions,
            MembershipParts.MEMBERSHIP,
            SnapshotParts.SNAPSHOTS,
            observer);
    FileSnapshotStore snapshots =
        FileSnapshotStore.open(
            host.disk(), host::wallClockMillis, FileSnapshotStore.Options.defaults(""));
    return Raft.create(setup, machine, stores.log(), stores.stable(), snapshots, host);
  }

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
      return new RaftServer(
          raft(config, bounds, ReadOptions.DEFAULTS, stores, machine, host, observer),
          ReadLevel.LINEARIZABLE);
    }
  }

  private static SimGroup group(SimGroup.Setting setting) {
    return (host, stores, machine, observer) -> {
      setting.starts(host, stores, 0);
      RaftConfig config = RaftConfig.defaults(host.id());
      Raft raft =
          raft(config, setting.bounds(), setting.readOptions(), stores, machine, host, observer);
      return new RaftServer(raft, setting.readLevel());
    };
  }

  @Test
  void replication(TestInfo test) {
    SeededRuns.simulate(test, new ReplicationScenario(new Servers()), SEEDS)
        .ifPresent(
            reach -> {
              assertThat(reach.of("election won")).isGreaterThan(50);
              assertThat(reach.of("write acknowledged")).isGreaterThan(1_500);
              assertThat(reach.of("read confirmed")).isGreaterThan(250);
            });
  }

  @Test
  void membership(TestInfo test) {
    SeededRuns.simulate(
            test, new MembershipScenario("membership", EarlierLessonsTest::group), SEEDS)
        .ifPresent(
            reach -> {
              assertThat(reach.of("election won")).isGreaterThan(50);
              assertThat(reach.of("write acknowledged")).isGreaterThan(1_500);
              assertThat(reach.of("change done")).isGreaterThan(50);
            });
  }
}
