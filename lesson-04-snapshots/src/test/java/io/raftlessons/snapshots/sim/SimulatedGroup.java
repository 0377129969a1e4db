package io.raftlessons.snapshots.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.StepObserver;
import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.InmemStableStore;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.snapshots.InmemSnapshotStore;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotConfig;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Servers on a simulated network. At first, the server s1 leads a group without other members. */
final class SimulatedGroup {
  static final long MILLI = 1_000_000;
  static final long SECOND = 1_000 * MILLI;
  static final long ELECTION_TIMEOUT = 300 * MILLI;

  private static final Duration LONG_ENOUGH = Duration.ofMinutes(2);
  private static final SnapshotConfig NO_TRAILING_ENTRIES =
      new SnapshotConfig(1 << 20, Duration.ofHours(1), 0, SnapshotConfig.MAX_CHUNK_BYTES, 1L << 40);

  final SimWorld world;
  private final Map<String, Raft> servers = new TreeMap<>();
  private int stateBytes;

  /** A state machine whose snapshots have {@link #stateBytes} bytes. */
  private final class Ballast implements StateMachine {
    @Override
    public List<byte[]> apply(List<Command> batch) {
      return Collections.nCopies(batch.size(), new byte[0]);
    }

    @Override
    public Snapshot snapshot() {
      return Snapshot.frozen(Snapshot.ofData(out -> out.write(new byte[stateBytes])));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      snapshot.skipNBytes(stateBytes);
    }
  }

  SimulatedGroup(long seed, List<String> ids) {
    world = new SimWorld(seed, ids, this::start, List.of());
    ids.forEach(world::start);
    world.runUntil(SECOND);
    await(server("s1").bootstrapCluster(Configurations.ofVoters(List.of("s1"))));
    world.runUntil(world.now() + SECOND);
  }

  private void start(SimHost host, StepObserver observer) throws IOException {
    RaftConfig config =
        RaftConfig.builder(host.id()).electionTimeout(Duration.ofNanos(ELECTION_TIMEOUT)).build();
    Raft.Setup reference = Raft.Setup.reference(config, NO_TRAILING_ENTRIES);
    servers.put(
        host.id(),
        Raft.create(
            new Raft.Setup(
                config,
                reference.bounds(),
                NO_TRAILING_ENTRIES,
                reference.election(),
                reference.replication(),
                reference.reads(),
                reference.readOptions(),
                reference.membership(),
                reference.snapshots(),
                observer),
            new Ballast(),
            new InmemLogStore(),
            new InmemStableStore(),
            new InmemSnapshotStore(host::wallClockMillis, 2),
            host));
  }

  Raft server(String id) {
    return servers.get(id);
  }

  /** Lets s1 add a voter. */
  void add(String id) {
    await(server("s1").addVoter(id, id, 0, LONG_ENOUGH));
  }

  /** Lets s1 replace its log by a snapshot of this size. */
  void takeSnapshot(int bytes) {
    stateBytes = bytes;
    await(server("s1").apply(new byte[1]));
    await(server("s1").snapshot());
  }

  /** Runs the simulation until a call has ended, and asserts that the call has succeeded. */
  void await(CompletableFuture<?> call) {
    world.runUntil(world.now() + LONG_ENOUGH.toNanos(), call::isDone);
    assertThat(call).isCompleted();
  }
}
