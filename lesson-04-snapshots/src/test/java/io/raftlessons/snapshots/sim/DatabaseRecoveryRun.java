package io.raftlessons.snapshots.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.raftlessons.core.Effect;
import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.StepObserver;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.ReadLevel;
import io.raftlessons.replication.LogEffect;
import io.raftlessons.replication.sim.SimStores;
import io.raftlessons.sim.Check;
import io.raftlessons.sim.Nemesis;
import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import io.raftlessons.snapshots.FileSnapshotStore;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotConfig;
import io.raftlessons.snapshots.SnapshotParts;
import io.raftlessons.snapshots.sim.HashDatabase.State;
import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Simulates a group with databases that loses its majority. An operator recovers the survivors, and
 * starts the other servers on empty disks. Each server must either have the committed state, or
 * stop because its database does not belong to its log. The operator then gives it an empty
 * database.
 */
final class DatabaseRecoveryRun implements Scenario.Run, Check {
  private static final long MILLI = 1_000_000;
  private static final long LIVENESS_BOUND = 20_000 * MILLI;

  /** The term of an entry, and the hash of the commands up to that entry. */
  private record Committed(long term, long hash) {}

  private final SimRandom random;
  private final SimWorld world;
  private final SimStores stores;
  private final SnapshotConfig bounds;
  private final List<String> survivors;
  private final Map<String, HashDatabase> databases = new TreeMap<>();
  private final Map<String, Raft> running = new TreeMap<>();

  /** The servers whose stores are bootstrapped, or recovered, at their next start. */
  private final Set<String> toBootstrap = new TreeSet<>();

  private final Set<String> toRecover = new TreeSet<>();

  /** The servers whose database was written with another directory. */
  private final Set<String> mismatched = new TreeSet<>();

  /** The committed entries, by index. The recovered group overwrites the lost ones. */
  private final TreeMap<Long, Committed> committed = new TreeMap<>(Map.of(0L, new Committed(0, 0)));

  /** The states that servers have refused because the group had lost entries. */
  private final List<State> refused = new ArrayList<>();

  /** The highest index that a client has seen. The recovery resets this index to 0. */
  private long acknowledged;

  DatabaseRecoveryRun(long seed) {
    random = new SimRandom(~seed);
    int size = random.chance(0.3) ? 3 : 5;
    List<String> ids = IntStream.rangeClosed(1, size).mapToObj(i -> "n" + i).toList();
    survivors = ids.subList(0, size / 2);
    stores = new SimStores(random);
    Duration interval = Duration.ofMillis(random.between(20, 500));
    bounds = new SnapshotConfig(random.between(1, 60), interval, random.nextInt(5), 4, 1L << 40);
    world = new SimWorld(seed, ids, this::start, List.of(this));
    world.mayStop(this::mayStop);
  }

  @Override
  public SimWorld world() {
    return world;
  }

  @Override
  public void play() {
    toBootstrap.addAll(world.ids());
    world.ids().forEach(world::start);
    sendRequests();
    awaitProgress(world.ids());
    causeFaults();
    awaitProgress(world.ids());
    loseMajority();
    world.ids().forEach(world::start);
    await(
        "the recovery does not end",
        () -> survivors.stream().allMatch(id -> world.core(id) != null));
    causeFaults();
    awaitProgress(survivors);
    // A server can refuse a further state during the wait.
    for (int i = 0; i < refused.size(); i++) {
      State state = refused.get(i);
      await("the log does not grow", () -> acknowledged >= state.checkpoint().index());
      demand(!isCommitted(state), "a server has refused the committed " + state);
    }
  }

  private void causeFaults() {
    Nemesis nemesis = new Nemesis(world);
    nemesis.start();
    world.runUntil(world.now() + random.between(200, 2_000) * MILLI);
    world.runUntil(nemesis.stop());
  }

  private void loseMajority() {
    // A server whose syncs hang still applies entries, so its database gets ahead of its log.
    for (String id : survivors) {
      world.diskFaults(id).hangSyncProbability = random.chance(0.6) ? 1 : 0;
      world.runUntil(world.now() + random.between(0, 200) * MILLI);
    }
    world.ids().forEach(world::crash);
    world.note("the operator recovers " + survivors);
    // A message of the former group must not reach a server with an empty disk.
    world.runUntil(world.now() + world.network().weather().maxLateness);
    acknowledged = 0;
    toRecover.addAll(survivors);
    for (String id : world.ids()) {
      world.diskFaults(id).hangSyncProbability = 0;
      if (!survivors.contains(id)) {
        world.emptyDisk(id);
        mismatch(id, "database beside an emptied directory");
      } else if (random.chance(0.1)) {
        String lost = world.ids().get(survivors.size());
        databases.put(id, database(lost));
        databases.remove(lost);
        mismatch(id, "database of another server");
      }
    }
  }

  private void mismatch(String id, String situation) {
    if (database(id).checkpoint().index() > 0) {
      mismatched.add(id);
      world.reach().count(situation);
    } else {
      databases.remove(id);
    }
  }

  private HashDatabase database(String id) {
    return databases.computeIfAbsent(
        id,
        unused ->
            new HashDatabase(
                state -> demand(isCommitted(state), id + " stores the wrong " + state)));
  }

  private void start(SimHost host, StepObserver observer) throws IOException {
    String id = host.id();
    SimStores.Opened opened = stores.open(world, host);
    var snapshots =
        FileSnapshotStore.open(
            host.disk(), host::wallClockMillis, FileSnapshotStore.Options.defaults(""));
    if (toBootstrap.remove(id)) {
      Raft.bootstrapCluster(
          opened.stable(), opened.log(), snapshots, Configurations.ofVoters(world.ids()));
    } else if (toRecover.remove(id)) {
      Raft.recoverCluster(
          opened.stable(), opened.log(), snapshots, Configurations.ofVoters(survivors));
      if (!mismatched.contains(id)
          && database(id).checkpoint().index() >= opened.log().lastIndex()) {
        world.reach().count("database ahead of the recovered log");
      }
    }
    Raft.Setup setup = SnapshotParts.setup(RaftConfig.defaults(id), bounds, observer);
    running.put(
        id, Raft.create(setup, database(id), opened.log(), opened.stable(), snapshots, host));
    demand(!mismatched.contains(id), id + " starts with the database of another directory");
  }

  private boolean mayStop(String id, Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    if (message.contains("has lost entries")) {
      refused.add(database(id).state());
      world.reach().count("database with lost entries refused");
    } else if (!message.contains("another data directory") || !mismatched.contains(id)) {
      return false;
    }
    world.after(0, () -> restartWithEmptyDatabase(id));
    return true;
  }

  private void restartWithEmptyDatabase(String id) {
    world.crash(id);
    databases.remove(id);
    mismatched.remove(id);
    world.start(id);
  }

  @Override
  public void crashed(String id) {
    running.remove(id);
    if (!mismatched.contains(id) && random.chance(0.2)) {
      database(id).loseLastTransactions(random);
    }
  }

  @Override
  public void stepped(String id, RaftCore core, Object input, Effects effects) {
    for (Effect effect : effects.list()) {
      if (effect instanceof LogEffect.Apply apply) {
        apply.entries().forEach(this::noteCommitted);
      }
    }
  }

  private void noteCommitted(Entry entry) {
    long hash = requireNonNull(committed.get(entry.getIndex() - 1)).hash();
    if (entry.getType() == Entry.Type.COMMAND) {
      hash = HashDatabase.hash(hash, entry.getData().toByteArray());
    }
    Committed next = new Committed(entry.getTerm(), hash);
    if (!next.equals(committed.put(entry.getIndex(), next))) {
      demand(entry.getIndex() > acknowledged, "entry " + entry.getIndex() + " is replaced");
      committed.tailMap(entry.getIndex(), false).clear();
    }
  }

  private boolean isCommitted(State state) {
    return new Committed(state.checkpoint().term(), state.hash())
        .equals(committed.get(state.checkpoint().index()));
  }

  private void sendRequests() {
    running.forEach(
        (id, raft) -> {
          if (world.leads(id)) {
            raft.apply(("at " + world.now()).getBytes(UTF_8))
                .thenAccept(applied -> acknowledge(applied.index()));
          }
          if (world.core(id) != null && random.chance(0.2)) {
            read(id, raft);
          }
        });
    world.after(random.between(1, 40) * MILLI, this::sendRequests);
  }

  private void read(String id, Raft raft) {
    long required = acknowledged;
    raft.read(ReadLevel.LINEARIZABLE, database(id)::state)
        .thenAccept(
            state -> {
              long index = state.checkpoint().index();
              demand(
                  index >= required && isCommitted(state),
                  id + " reads the stale or lost " + state);
              acknowledge(index);
              world.reach().count("read answered");
            });
  }

  private void acknowledge(long index) {
    acknowledged = Math.max(acknowledged, index);
  }

  /** Waits until the databases of these servers contain a new entry. */
  private void awaitProgress(List<String> ids) {
    long last = committed.lastKey();
    await(
        "a database gets no new entries",
        () -> ids.stream().allMatch(id -> database(id).checkpoint().index() > last));
  }

  private void await(String problem, BooleanSupplier done) {
    if (!world.runUntil(world.now() + LIVENESS_BOUND, done)) {
      throw new Violation("Liveness", problem + ":" + world.describe());
    }
  }

  private void demand(boolean condition, String otherwise) {
    if (!condition) {
      world.violated(new Violation("StoredState", otherwise));
    }
  }
}
