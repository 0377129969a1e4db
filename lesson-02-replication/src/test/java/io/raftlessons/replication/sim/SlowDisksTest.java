package io.raftlessons.replication.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.Role;
import io.raftlessons.core.StepObserver;
import io.raftlessons.replication.ReplicationNode;
import io.raftlessons.runtime.StableStore;
import io.raftlessons.sim.Check;
import io.raftlessons.sim.ElectionChecks;
import io.raftlessons.sim.SimDisk;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.wire.HardState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests three servers whose only faults are slow disks, or one disk that hangs. */
class SlowDisksTest {
  private static final long SECOND = 1_000_000_000;
  private static final long TIMEOUT = RaftConfig.defaults("n1").electionTimeoutNanos();
  private static final List<String> IDS = List.of("n1", "n2", "n3");

  /** Votes on a fast disk of their own. All other files are on a disk with these faults. */
  private record FastVotes(StableStore store, SimDisk.Faults others) implements StableStore {
    @Override
    public HardState load() throws IOException {
      return store.load();
    }

    @Override
    public void save(HardState state) throws IOException {
      long min = others.syncNanosMin;
      long max = others.syncNanosMax;
      others.syncNanosMin = 1_000_000;
      others.syncNanosMax = 1_000_000;
      store.save(state);
      others.syncNanosMin = min;
      others.syncNanosMax = max;
    }

    @Override
    public void close() throws IOException {
      store.close();
    }
  }

  private static final class Group {
    private final boolean fastVotes;
    private final SimStores stores;
    private final Map<String, ReplicationNode> nodes = new TreeMap<>();
    final SimWorld world;
    final ElectionChecks elections;
    int applied;

    Group(long seed) {
      this(seed, false);
    }

    Group(long seed, boolean fastVotes) {
      this.fastVotes = fastVotes;
      stores = new SimStores(new SimRandom(~seed));
      List<Check> checks = new ArrayList<>();
      world = new SimWorld(seed, IDS, this::start, checks);
      elections = new ElectionChecks(world.reach());
      checks.add(elections);
      IDS.forEach(world::start);
      world.after(0, this::write);
    }

    private void start(SimHost host, StepObserver observer) throws IOException {
      RaftConfig config = RaftConfig.defaults(host.id());
      ReplicationNode.Setup setup = ReplicationNode.Setup.reference(config, IDS);
      SimStores.Opened opened = stores.open(world, host);
      ReplicationNode node =
          ReplicationNode.start(
              new ReplicationNode.Setup(
                  config,
                  setup.bounds(),
                  IDS,
                  setup.election(),
                  setup.replication(),
                  setup.reads(),
                  observer),
              fastVotes
                  ? new FastVotes(opened.stable(), world.diskFaults(host.id()))
                  : opened.stable(),
              opened.log(),
              new CountingMachine(),
              host);
      nodes.put(host.id(), node);
    }

    /** Sets how long the syncs of all servers take, in election timeouts. */
    void setSyncTimeouts(double min, double max) {
      for (String id : IDS) {
        SimDisk.Faults faults = world.diskFaults(id);
        faults.syncNanosMin = (long) (TIMEOUT * min);
        faults.syncNanosMax = (long) (TIMEOUT * max);
      }
    }

    /** Sends a write to the leader, ten times per second. */
    private void write() {
      String leader = leader();
      if (!leader.isEmpty()) {
        requireNonNull(nodes.get(leader))
            .apply(new byte[CountingMachine.NUMBER_BYTES])
            .thenRun(() -> applied++);
      }
      world.after(SECOND / 10, this::write);
    }

    /** Returns the leader of the latest term; "" if there is none. */
    String leader() {
      String leader = "";
      long term = 0;
      for (String id : IDS) {
        RaftCore core = world.core(id);
        if (core != null && core.role() == Role.LEADER && core.currentTerm() > term) {
          leader = id;
          term = core.currentTerm();
        }
      }
      return leader;
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void groupCommitsAlthoughAllDisksAreSlowerThanTheElectionTimeout(long seed) {
    commitsOnSlowDisks(new Group(seed), 1.5, 3);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void groupCommitsAlthoughOnlyItsVotesAreWrittenFast(long seed) {
    commitsOnSlowDisks(new Group(seed, true), 1.5, 3);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void groupKeepsItsLeaderAlthoughHalfOfTheSyncsTakeAnElectionTimeout(long seed) {
    commitsOnSlowDisks(new Group(seed), 0.5, 1.5);
  }

  /**
   * @param min the shortest duration of a sync, in election timeouts
   * @param max the longest one
   */
  private static void commitsOnSlowDisks(Group group, double min, double max) {
    group.setSyncTimeouts(min, max);
    assertThat(group.world.runUntil(20 * SECOND, () -> group.applied > 0)).isTrue();
    int elections = group.elections.elections();
    group.world.runUntil(group.world.now() + 60 * SECOND);
    assertThat(group.applied).as("commands applied of 600").isGreaterThan(500);
    assertThat(group.elections.elections() - elections).isLessThanOrEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void groupKeepsItsLeaderIfAllDisksStallOnce(long seed) {
    Group group = new Group(seed);
    assertThat(group.world.runUntil(5 * SECOND, () -> group.applied > 10)).isTrue();
    int elections = group.elections.elections();

    group.setSyncTimeouts(4, 5);
    group.world.runUntil(group.world.now() + SECOND / 2);
    group.setSyncTimeouts(0.001, 0.01);
    group.world.runUntil(group.world.now() + 3 * SECOND);

    assertThat(group.applied).isGreaterThan(40);
    assertThat(group.elections.elections()).isEqualTo(elections);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void leaderWhoseDiskHangsCommitsWithItsFollowersUntilItIsReplaced(long seed) {
    Group group = new Group(seed);
    assertThat(group.world.runUntil(5 * SECOND, () -> group.applied > 10)).isTrue();
    String before = group.leader();
    int applied = group.applied;

    group.world.diskFaults(before).hangSyncProbability = 1;
    group.world.runUntil(group.world.now() + 5 * SECOND);

    assertThat(group.applied - applied).as("commands applied of 50").isGreaterThan(40);
    assertThat(group.leader()).isNotIn(before, "");
  }
}
