package io.raftlessons.emptypage.cost;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.EndlessLoop;
import io.raftlessons.emptypage.check.Entries;
import io.raftlessons.emptypage.check.RunEnded;
import io.raftlessons.emptypage.check.WatchedServer;
import io.raftlessons.emptypage.snapshots.SnapshotServer;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.ReadServer;
import io.raftlessons.emptypage.store.ReadServer.Probe;
import io.raftlessons.emptypage.store.ReadServer.ReadOutside;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** A measured server with its disk. A node checks no rule, because the checker has done that. */
final class Node implements ReadOutside {
  /** The state that this server has saved last. */
  Saved saved;

  /** The index of the last entry that this server has applied or restored. */
  int lastApplied;

  /** The number of AppendEntries that this server has received. */
  int appendsReceived;

  // The store of this server receives these events. Without a store, they have no effect
  Consumer<String> onApplied = command -> {};
  IntConsumer onReadable = read -> {};

  private final Network network;
  private final int id;
  private final SplittableRandom random;
  private final Set<String> applied = new TreeSet<>();
  private Snapshot snapshot = new Snapshot(0, 0, Set.of(0, 1, 2), "");

  /** The calls to the solution that wait for the current call, so that calls never overlap. */
  private final Queue<Runnable> calls = new ArrayDeque<>();

  /** The solution's object; null while this server is down. */
  private @Nullable RaftServer server;

  private boolean leader;

  Node(Network network, int id, Saved saved, SplittableRandom random) {
    this.network = network;
    this.id = id;
    this.saved = saved;
    this.random = random;
  }

  void start() {
    lastApplied = snapshot.index();
    call(() -> server = network.solution.raft().start(id, Network.SERVERS, saved, snapshot, this));
  }

  void crash() {
    server = null;
    leader = false;
    applied.clear();
  }

  boolean isUp() {
    return server != null;
  }

  boolean isLeader() {
    return leader;
  }

  boolean hasApplied(String command) {
    return applied.contains(command);
  }

  RaftServer raft() {
    return Objects.requireNonNull(server);
  }

  void tick() {
    if (isUp()) {
      call(raft()::tick);
    }
  }

  void propose(String command) {
    call(() -> raft().propose(command));
  }

  /** Asks this server to replace all that it has applied by a snapshot. */
  void compact() {
    call(() -> ((SnapshotServer) raft()).compact(lastApplied, "state " + lastApplied));
  }

  void receive(int from, Object message) {
    if (!isUp()) {
      return;
    }
    appendsReceived += message instanceof AppendEntries ? 1 : 0;
    if (message instanceof InstallSnapshot request) {
      call(() -> ((SnapshotServer) raft()).receive(from, request));
    } else if (message instanceof Probe probe) {
      call(() -> ((ReadServer) raft()).receive(from, probe));
    } else {
      call(() -> raft().receive(from, (Message) message));
    }
  }

  /**
   * Runs a call to the solution's code, and then the calls that it has passed to {@link #later}.
   */
  void call(Runnable call) {
    calls.add(call);
    while (!calls.isEmpty()) {
      callOnce(calls.remove());
    }
  }

  /** Arranges a call to the solution's code for the time when the current call has returned. */
  void later(Runnable call) {
    network.meter.worked(0);
    calls.add(call);
  }

  private void callOnce(Runnable call) {
    network.meter.worked(0);
    Runnable observed =
        () -> {
          call.run();
          leader = raft().isLeader();
        };
    try {
      network.solution.guard().accept(observed);
    } catch (RunEnded ours) {
      throw ours;
    } catch (EndlessLoop | StackOverflowError e) {
      throw failure("runs too long in one call", e);
    } catch (Throwable e) {
      throw failure("throws " + e.getClass().getName(), e);
    }
  }

  private Stopped failure(String what, Throwable thrown) {
    return new Stopped("s" + id + " " + what + WatchedServer.place(thrown.getStackTrace()));
  }

  @Override
  public void send(int to, Message message) {
    post(to, message, message instanceof AppendEntries request ? request.entries().size() : 0);
  }

  @Override
  public void send(int to, InstallSnapshot message) {
    post(to, message, 0);
  }

  @Override
  public void send(int to, Probe message) {
    post(to, message, 0);
  }

  private void post(int to, Object message, int entries) {
    network.meter.sent(entries, message instanceof InstallSnapshot);
    network.post(id, to, message);
  }

  @Override
  public void save(Saved state) {
    save(state, snapshot);
  }

  @Override
  public void save(Saved state, Snapshot newSnapshot) {
    network.meter.saved(state.log().size());
    saved = state;
    snapshot = newSnapshot;
  }

  @Override
  public void apply(int index, Entry entry) {
    network.meter.worked(0);
    lastApplied = index;
    applied.add(Entries.command(entry));
    onApplied.accept(Entries.command(entry));
  }

  @Override
  public void restore(Snapshot restored) {
    lastApplied = restored.index();
  }

  @Override
  public void readable(int read) {
    onReadable.accept(read);
  }

  @Override
  public int random(int bound) {
    return random.nextInt(bound);
  }
}
