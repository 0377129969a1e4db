package io.raftlessons.snapshots.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.StepObserver;
import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.sim.SimStores;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.runtime.Undeclared;
import io.raftlessons.sim.Nemesis;
import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import io.raftlessons.snapshots.FailingReads;
import io.raftlessons.snapshots.FileSnapshotStore;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotConfig;
import io.raftlessons.snapshots.SnapshotParts;
import io.raftlessons.snapshots.SnapshotStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;

/**
 * Simulates a group whose state machines throw, stall and swallow failed reads, besides the usual
 * faults. An operator restarts each server that stops. In the end, each replica must have every
 * acknowledged command once.
 */
final class MisbehavingMachinesRun implements Scenario.Run {
  private static final long MILLI = 1_000_000;
  private static final long LIVENESS_BOUND = 20_000 * MILLI;

  /** The message of each exception for which a server may stop. */
  private static final String INJECTED = "a simulated mishap";

  private record Server(Raft raft, MisbehavingMachine machine) {}

  private final SimRandom random;
  private final SimWorld world;
  private final SimStores stores;
  private final SnapshotConfig bounds;

  private final boolean machinesThrow;

  /** The probability that a snapshot's stream fails. */
  private final double readProbability;

  private final Map<String, MisbehavingMachine.Database> databases = new TreeMap<>();

  /** The latest start of each server. */
  private final Map<String, SimHost> hosts = new TreeMap<>();

  /** When the latest stall of a server's machine ends, until the machine's next call. */
  private final Map<String, Long> stallEnds = new TreeMap<>();

  private final Map<String, Server> servers = new TreeMap<>();
  private final Set<String> acknowledged = new TreeSet<>();
  private int sent;
  private boolean faulty = true;

  MisbehavingMachinesRun(long seed) {
    random = new SimRandom(~seed);
    stores = new SimStores(random);
    Duration interval = Duration.ofMillis(random.between(20, 300));
    bounds = new SnapshotConfig(random.between(1, 40), interval, random.nextInt(5), 256, 1L << 40);
    // Some runs have only one kind of mishap, so that the other kind cannot hide its effect.
    int kinds = random.nextInt(3);
    machinesThrow = kinds != 0;
    readProbability = kinds == 1 ? 0 : 0.3;
    world = new SimWorld(seed, List.of("n1", "n2", "n3"), this::start, List.of());
    world.mayStop(this::mayStop);
    for (String id : world.ids()) {
      if (random.chance(0.5)) {
        emptyDatabase(id);
      }
    }
  }

  private void emptyDatabase(String id) {
    databases.put(id, new MisbehavingMachine.Database(() -> mishap(id, "database")));
  }

  @Override
  public SimWorld world() {
    return world;
  }

  @Override
  public void play() {
    world.ids().forEach(world::start);
    sendCommands();
    world.runUntil(world.now() + 1_000 * MILLI);
    Nemesis nemesis = new Nemesis(world);
    nemesis.start();
    world.runUntil(world.now() + random.between(1_000, 5_000) * MILLI);
    faulty = false;
    world.runUntil(nemesis.stop());
    int lastUnderFaults = sent;
    if (!world.runUntil(world.now() + LIVENESS_BOUND, () -> allEndAfter(lastUnderFaults))) {
      throw new Violation("Liveness", "a replica gets no new command:" + world.describe());
    }
    servers.forEach(this::checkReplica);
  }

  private void start(SimHost host, StepObserver observer) throws IOException {
    String id = host.id();
    hosts.put(id, host);
    servers.remove(id);
    SimStores.Opened opened = stores.open(world, host);
    SnapshotStore snapshots =
        new FailingReads(
            FileSnapshotStore.open(
                host.disk(), host::wallClockMillis, FileSnapshotStore.Options.defaults("")),
            this::readableBytes,
            () -> readFailure(id));
    if (!Raft.hasExistingState(opened.stable(), opened.log(), snapshots)) {
      Raft.bootstrapCluster(
          opened.stable(), opened.log(), snapshots, Configurations.ofVoters(world.ids()));
    }
    if (faulty && databases.containsKey(id) && random.chance(0.3)) {
      emptyDatabase(id); // The server then has to restore its snapshot.
    }
    MisbehavingMachine machine =
        databases.containsKey(id)
            ? databases.get(id)
            : new MisbehavingMachine(() -> mishap(id, "machine in memory"));
    Raft.Setup setup = SnapshotParts.setup(RaftConfig.defaults(id), bounds, observer);
    Raft raft = Raft.create(setup, machine, opened.log(), opened.stable(), snapshots, host);
    servers.put(id, new Server(raft, machine));
  }

  private long readableBytes(long size) {
    return faulty && size > 0 && random.chance(readProbability)
        ? random.between(0, size - 1)
        : Long.MAX_VALUE;
  }

  private IOException readFailure(String id) {
    world.reach().count(databases.containsKey(id) ? "read failed at a database" : "read failed");
    return new IOException(INJECTED);
  }

  private void mishap(String id, String machine) {
    // A server has no apply loop while it restores the snapshot at its start.
    if (!faulty || !servers.containsKey(id)) {
      return;
    }
    // An exception can do the most harm after a stall, when further batches wait behind it.
    boolean followsStall = stallEnds.getOrDefault(id, Long.MAX_VALUE) <= world.now();
    if (followsStall) {
      stallEnds.remove(id);
    }
    if (machinesThrow && random.chance(followsStall ? 0.5 : 0.005)) {
      throw Undeclared.raise(anyException(machine));
    }
    if (random.chance(0.02)) {
      long nanos = random.between(50, 1_000) * MILLI;
      hosts.get(id).busy("apply", nanos);
      stallEnds.put(id, world.now() + nanos);
      world.reach().count("machine stalled");
    }
  }

  private Throwable anyException(String machine) {
    List<Throwable> kinds =
        List.of(
            new TimeoutException(INJECTED),
            new IllegalStateException(INJECTED),
            new StackOverflowError(INJECTED));
    Throwable thrown = kinds.get(random.nextInt(kinds.size()));
    world.reach().count(machine + " threw " + thrown.getClass().getSimpleName());
    return thrown;
  }

  private boolean mayStop(String id, Throwable cause) {
    SimHost stopped = hosts.get(id);
    world.after(
        random.between(0, 200) * MILLI,
        () -> {
          if (hosts.get(id) == stopped) {
            world.crash(id);
            world.start(id);
          }
        });
    return Reasons.of(cause).contains(INJECTED);
  }

  private void sendCommands() {
    servers.forEach(
        (id, server) -> {
          if (world.leads(id)) {
            String command = Integer.toString(++sent);
            server.raft().apply(command.getBytes(UTF_8)).thenRun(() -> acknowledged.add(command));
          }
        });
    world.after(random.between(1, 20) * MILLI, this::sendCommands);
  }

  /** Returns whether all replicas run, and have a command that was sent after this one. */
  private boolean allEndAfter(int command) {
    return world.ids().stream().allMatch(id -> world.isUp(id) && lastCommandOf(id) > command);
  }

  private int lastCommandOf(String id) {
    List<String> commands =
        servers.containsKey(id) ? servers.get(id).machine().commands : List.of();
    return commands.isEmpty() ? 0 : Integer.parseInt(commands.get(commands.size() - 1));
  }

  private void checkReplica(String id, Server server) {
    List<String> commands = server.machine().commands;
    Set<String> distinct = new TreeSet<>(commands);
    if (distinct.size() < commands.size()) {
      throw new Violation("StateMachineSafety", id + " has a command twice: " + commands);
    }
    // A replica may lag behind the commands that were acknowledged after the faults.
    int last = lastCommandOf(id);
    List<String> lost =
        acknowledged.stream()
            .filter(command -> Integer.parseInt(command) < last && !distinct.contains(command))
            .toList();
    if (!lost.isEmpty()) {
      throw new Violation("StateMachineSafety", id + " lacks the acknowledged commands " + lost);
    }
  }
}
