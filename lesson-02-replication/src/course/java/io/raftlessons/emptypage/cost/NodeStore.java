package io.raftlessons.emptypage.cost;

import io.raftlessons.emptypage.store.ReadServer;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The store of a measured server, and its link to that server's Raft. */
final class NodeStore implements StoreOutside {
  /** Begins each command of a store, so that none looks like a no-op or a configuration. */
  private static final String MARK = "store ";

  private final Node node;

  /** The client and the number of each request that this store has answered. */
  private final Set<List<Integer>> answered = new HashSet<>();

  /** The solution's object; null until its constructor has returned. */
  private @Nullable Store store;

  NodeStore(Node node, Function<StoreOutside, Store> constructor) {
    this.node = node;
    node.call(() -> store = constructor.apply(this));
    node.onReadable = id -> node.later(() -> running().readable(id));
    node.onApplied =
        command -> {
          if (command.startsWith(MARK)) {
            node.later(() -> running().apply(command.substring(MARK.length())));
          }
        };
  }

  void request(Request request) {
    node.call(() -> running().request(request));
  }

  boolean hasAnswered(Request request) {
    return answered.contains(List.of(request.client(), request.number()));
  }

  private Store running() {
    return Objects.requireNonNull(store);
  }

  @Override
  public boolean isLeader() {
    return node.isLeader();
  }

  @Override
  public void propose(String command) {
    laterIfLeader(() -> node.raft().propose(MARK + command));
  }

  @Override
  public void read(int id) {
    laterIfLeader(() -> ((ReadServer) node.raft()).read(id));
  }

  private void laterIfLeader(Runnable call) {
    node.later(
        () -> {
          if (node.isLeader()) {
            call.run();
          }
        });
  }

  @Override
  public void answer(int client, int number, String value) {
    answered.add(List.of(client, number));
  }
}
