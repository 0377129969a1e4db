package io.raftlessons.kvstore;

import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Function;

/**
 * Runs a store of its own, and commits each command of that store at once. The caller can then look
 * into a snapshot, whose format only its store knows, or try how the store behaves.
 */
final class StoreWithoutRaft implements StoreOutside {
  private static final int UNUSED_CLIENT = Integer.MAX_VALUE;

  private final Queue<Runnable> laterCalls = new ArrayDeque<>();
  private final Store store;
  private int lastNumber;
  private String lastAnswer = "";

  StoreWithoutRaft(Function<StoreOutside, Store> newStore) {
    store = newStore.apply(this);
  }

  StoreWithoutRaft(Function<StoreOutside, Store> newStore, String snapshot) {
    this(newStore);
    store.restore(snapshot);
  }

  Store store() {
    return store;
  }

  /** Executes a request without a value, and returns the answer. */
  String execute(String method, String key) {
    return execute(new Request(UNUSED_CLIENT, ++lastNumber, method, key, ""));
  }

  String execute(Request request) {
    store.request(request);
    while (!laterCalls.isEmpty()) {
      laterCalls.remove().run();
    }
    return lastAnswer;
  }

  @Override
  public boolean isLeader() {
    return true;
  }

  @Override
  public void propose(String command) {
    laterCalls.add(() -> store.apply(command));
  }

  @Override
  public void read(int id) {
    laterCalls.add(() -> store.readable(id));
  }

  @Override
  public void answer(int client, int number, String value) {
    lastAnswer = value;
  }
}
