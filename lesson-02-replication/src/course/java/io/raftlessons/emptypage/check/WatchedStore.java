package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.ReadServer;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A student's store from one start to the next crash, and its link to Raft. The calls between the
 * two wait in a queue until the current call has returned, so that calls never overlap.
 */
final class WatchedStore implements StoreOutside {
  static final String NULL_ANSWER = "the answer is null, but a missing key has the value \"\"";

  /** Encloses a store's commands, so that none looks like a no-op or a configuration. */
  private static final String QUOTE = "\"";

  private static final int MAX_QUEUED_CALLS = 10_000;

  private final WatchedServer server;
  private final CallGuard guard;
  private final Referee referee;
  private final Clients clients;
  private final Referee.Listener listener;
  private final Queue<Runnable> queue = new ArrayDeque<>();

  /** The last request of each client that has reached this store, not counting late copies. */
  private final Map<Integer, Request> asked = new TreeMap<>();

  /** For each id of a read, the highest index that any server had applied at its first use. */
  private final Map<Integer, Integer> appliedBeforeRead = new TreeMap<>();

  /** The student's object; null until its constructor has returned. */
  private @Nullable Store store;

  WatchedStore(
      Function<StoreOutside, Store> constructor,
      WatchedServer server,
      CallGuard guard,
      Referee referee,
      Referee.Listener listener) {
    this.server = server;
    this.guard = guard;
    this.referee = referee;
    clients = referee.clients();
    this.listener = listener;
    queue.add(() -> store = constructor.apply(this));
  }

  /** Passes the waiting calls to a runner, including those that they cause. */
  void runQueuedCalls(Consumer<Runnable> runner) {
    for (int count = 0; !queue.isEmpty(); count++) {
      if (count > MAX_QUEUED_CALLS) {
        throw Rule.CALLS_RETURN.broken(
            "The store and the Raft of %s call each other without end.", server);
      }
      runner.accept(queue.remove());
    }
  }

  void request(Request request) {
    if (clients.awaits(request)) {
      asked.put(request.client(), request);
    }
    running().request(Copies.of(request));
  }

  String snapshot() {
    return Objects.requireNonNull(running().snapshot(), "the store's snapshot is null");
  }

  void queueApply(String command) {
    if (command.startsWith(QUOTE)) {
      queue.add(() -> running().apply(command.substring(1, command.length() - 1)));
    }
  }

  void queueRestore(Snapshot snapshot) {
    if (snapshot.index() > 0) {
      queue.add(() -> running().restore(snapshot.state()));
    }
  }

  void queueReadable(int id) {
    Integer due = appliedBeforeRead.get(id);
    if (referee.isStrict() && due != null && server.lastApplied < due) {
      throw Rule.READ_IS_CURRENT.broken(
          "%s calls readable(%s) at index %s, but index %s was applied before that read began.",
          server, id, server.lastApplied, due);
    }
    queue.add(() -> running().readable(id));
  }

  private Store running() {
    return Objects.requireNonNull(store);
  }

  @Override
  public boolean isLeader() {
    return server.isLeader();
  }

  @Override
  public void propose(String command) {
    guard.effect(
        () -> {
          String quoted = QUOTE + Objects.requireNonNull(command, "propose(null)") + QUOTE;
          queueForLeader(() -> server.running().propose(quoted));
        });
  }

  @Override
  public void read(int id) {
    guard.effect(
        () -> {
          ReadServer raft = server.asReadServer("Your store calls read");
          appliedBeforeRead.putIfAbsent(id, referee.committed.size());
          queueForLeader(() -> raft.read(id));
        });
  }

  private void queueForLeader(Runnable call) {
    queue.add(
        () -> {
          if (server.isLeader()) {
            call.run();
          }
        });
  }

  @Override
  public void answer(int client, int number, String value) {
    guard.effect(
        () -> {
          Objects.requireNonNull(value, NULL_ANSWER);
          Request request = asked.get(client);
          if (request != null && request.number() == number && clients.awaits(request)) {
            listener.answered(request, value, clients.losesAnswers(client));
            clients.answered(server, request, value);
            if (referee.answerRules != null) {
              referee.answerRules.answered(server, request);
            }
          }
        });
  }
}
