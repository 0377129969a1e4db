package io.raftlessons.kvstore;

import io.raftlessons.emptypage.replica.RaftReplica;
import io.raftlessons.emptypage.store.ShrinkableStore;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import io.raftlessons.kvstore.wire.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs any {@link Store}, and returns the commands that the store proposes for a request. The
 * store's own call of {@code propose} does not say to which request a command belongs.
 */
final class ProposalCollector implements StoreOutside {
  /** Receives the answers of the store. */
  interface Listener {
    void answer(int client, int number, String value);
  }

  private final RaftReplica<?> replica;
  private final Listener listener;
  private final Store store;

  /** The commands for the request that the store is handling; null between two requests. */
  private @Nullable List<String> collected;

  ProposalCollector(
      RaftReplica<?> replica, Function<StoreOutside, Store> newStore, Listener listener) {
    this.replica = replica;
    this.listener = listener;
    store = newStore.apply(this);
  }

  Store store() {
    return store;
  }

  /** Returns the commands for a request. Our store has one for a write, and none for a read. */
  List<String> askStore(Request request) {
    List<String> commands = new ArrayList<>();
    collected = commands;
    store.request(request);
    collected = null;
    return commands;
  }

  // The methods that the store calls

  @Override
  public void propose(String command) {
    if (collected != null) {
      collected.add(command);
    } else {
      proposeWithoutRequest(command);
    }
  }

  /**
   * Proposes the command of a store that has first waited, for example for a read. The session of
   * such a command is unknown, so this is safe only if sessions never expire.
   */
  private void proposeWithoutRequest(String command) {
    if (store instanceof ShrinkableStore) {
      throw new IllegalStateException(
          "a ShrinkableStore may call propose only in request, or a retry could outlive its session."
              + " Move that call, or implement Store instead");
    }
    replica.propose(Encoding.encode(Command.newBuilder().setStoreCommand(command).build()));
  }

  @Override
  public void read(int id) {
    replica.read(id);
  }

  @Override
  public boolean isLeader() {
    return replica.isLeader();
  }

  @Override
  public void answer(int client, int number, String value) {
    listener.answer(client, number, value);
  }
}
