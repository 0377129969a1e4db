package io.raftlessons.snapshots;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.StepObserver;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.DoubtRule;
import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.replication.LogStore;
import io.raftlessons.runtime.CopyMark;
import io.raftlessons.runtime.InmemStableStore;
import io.raftlessons.runtime.StableStore;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Simulated servers with the rule for a doubtful log, whose directories can be copied. Each leader
 * gets commands all the time, and no server may ever contradict a command that one has applied.
 */
final class DoubtGroup {
  static final long MILLI = 1_000_000;
  static final Duration BACKOFF = Duration.ofSeconds(2);

  private static final long LIVENESS_BOUND = 30_000 * MILLI;

  /** The stores of a server and their mark. */
  static final class Directory {
    final LogStore log = new InmemLogStore();
    final StableStore stable = new InmemStableStore();
    final SnapshotStore snapshots = new InmemSnapshotStore(() -> 1, 2);

    /** Whether the mark belongs to another directory. */
    boolean isCopy;

    Directory copy() {
      Directory copy = new Directory();
      copy.isCopy = true;
      try {
        copy.stable.save(stable.load());
        if (log.lastIndex() > 0) {
          copy.log.write(log.firstIndex(), log.read(log.firstIndex(), Long.MAX_VALUE));
        }
        for (SnapshotMeta meta : snapshots.list()) {
          try (SnapshotSource source = snapshots.open(meta.getId());
              SnapshotSink sink = copy.snapshots.create(meta)) {
            source.stream().transferTo(sink);
            sink.publish();
          }
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return copy;
    }

    private CopyMark mark() {
      boolean wasCopy = isCopy;
      return new CopyMark() {
        @Override
        public boolean isCopy() {
          return wasCopy;
        }

        @Override
        public void renew() {
          isCopy = false;
        }
      };
    }
  }

  final SimWorld world;
  final Map<String, Directory> directories = new TreeMap<>();
  boolean preVote = true;

  private final Map<String, Raft> rafts = new TreeMap<>();
  private final Map<String, ManualCluster.Lines> machines = new TreeMap<>();

  /** The longest text that each server has applied, also before a restart. */
  private final Map<String, String> applied = new TreeMap<>();

  /** All commands that any server has applied, one in each line. */
  private String history = "";

  private int commands;

  DoubtGroup(long seed, List<String> ids) {
    world = new SimWorld(seed, ids, this::open, List.of());
    ids.forEach(id -> directories.put(id, new Directory()));
    world.after(MILLI, this::keepWriting);
  }

  private void open(SimHost host, StepObserver observer) throws IOException {
    String id = host.id();
    Directory own = directories.get(id);
    RaftConfig config = RaftConfig.builder(id).preVote(preVote).build();
    var bounds = new SnapshotConfig(1_000, Duration.ofHours(1), 4, 1_024, 1L << 40);
    Raft.Setup setup = SnapshotParts.setup(config, bounds, observer);
    Optional<DoubtRule> rule = Optional.of(new DoubtRule(own.mark(), BACKOFF));
    machines.put(id, new ManualCluster.Lines());
    rafts.put(
        id,
        RaftWiring.create(setup, machines.get(id), own.log, own.stable, own.snapshots, host, rule));
  }

  /** Gives each of these servers a new directory with a bootstrap of them all. */
  void bootstrap(List<String> founders) {
    for (String id : founders) {
      Directory own = new Directory();
      directories.put(id, own);
      try {
        Raft.bootstrapCluster(
            own.stable, own.log, own.snapshots, Configurations.ofVoters(founders));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Recovers stopped servers. Only the commands that one of them has applied must remain. */
  void recover(List<String> survivors) {
    recover(survivors, survivors);
  }

  /** Recovers some of the survivors, with a configuration that lists them all. */
  void recover(List<String> recovered, List<String> survivors) {
    world.note("the operator recovers " + recovered);
    for (String id : recovered) {
      Directory own = directories.get(id);
      try {
        Raft.recoverCluster(own.stable, own.log, own.snapshots, Configurations.ofVoters(survivors));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    acceptLossOfAllBut(survivors);
  }

  void acceptLossOfAllBut(List<String> survivors) {
    machines.forEach(this::requireHistory);
    machines.clear();
    applied.keySet().retainAll(survivors);
    history = applied.values().stream().max(Comparator.comparing(String::length)).orElse("");
  }

  private void keepWriting() {
    for (String id : leaders()) {
      var unused = rafts.get(id).apply(Integer.toString(++commands).getBytes(UTF_8));
    }
    machines.forEach(this::requireHistory);
    world.after(40 * MILLI, this::keepWriting);
  }

  private void requireHistory(String id, ManualCluster.Lines machine) {
    String text = machine.text();
    if (text.startsWith(history)) {
      history = text;
    } else if (!history.startsWith(text)) {
      world.violated(
          new Violation("NoLostWrite", id + " lacks an applied command:" + world.describe()));
    }
    applied.merge(id, text, (before, now) -> now.length() > before.length() ? now : before);
  }

  List<String> leaders() {
    return world.ids().stream().filter(world::leads).toList();
  }

  Raft raft(String id) {
    return rafts.get(id);
  }

  void run(long millis) {
    world.runUntil(world.now() + millis * MILLI);
  }

  /** Waits until each of these servers has applied a command that is new at this call. */
  void awaitWrite(List<String> ids) {
    int before = commands;
    await(ids + " apply no new command", () -> ids.stream().allMatch(id -> last(id) > before));
  }

  /** Waits until any server has applied a command that is new at this call. */
  void awaitWrite() {
    int before = commands;
    await("the group stalls", () -> world.ids().stream().anyMatch(id -> last(id) > before));
  }

  private int last(String id) {
    String text = applied.getOrDefault(id, "").strip();
    return text.isEmpty() ? 0 : Integer.parseInt(text.substring(text.lastIndexOf('\n') + 1));
  }

  void await(String problem, BooleanSupplier done) {
    if (!world.runUntil(world.now() + LIVENESS_BOUND, done)) {
      throw new Violation("Liveness", problem + ":" + world.describe());
    }
  }

  /** Stops all servers, and lets their last messages arrive. */
  void stopAll() {
    world.ids().forEach(world::crash);
    world.runUntil(world.now() + world.network().weather().maxLateness);
  }
}
