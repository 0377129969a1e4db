package io.raftlessons.kvstore;

import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the length of a value whose writes {@link Quota} has not seen, as in data of version 0.10.
 * The leader sends a GET to a copy of its store, because a GET may change a store's sessions.
 */
final class UncountedValues {
  private final Store store;
  private final Function<StoreOutside, Store> newStore;
  private boolean exist; // false in a new cluster
  private @Nullable Copy copy; // null until a length is needed

  UncountedValues(Store store, Function<StoreOutside, Store> newStore) {
    this.store = store;
    this.newStore = newStore;
  }

  boolean exist() {
    return exist;
  }

  void setExist(boolean exist) {
    this.exist = exist;
    copy = null;
  }

  /** Deletes a key in the copy too. A new copy for each deletion would keep Raft's thread busy. */
  void remove(String key) {
    if (copy != null && lengthOf(key) > 0) {
      copy.execute("PUT", key);
    }
  }

  int lengthOf(String key) {
    if (!exist) {
      return 0;
    }
    if (copy == null) {
      copy = new Copy();
    }
    return copy.execute("GET", key).length();
  }

  /** Runs a store without Raft: each command is committed at once. */
  private final class Copy implements StoreOutside {
    private static final int UNUSED_CLIENT = Integer.MAX_VALUE;

    private final Queue<Runnable> laterCalls = new ArrayDeque<>();
    private final Store copiedStore;
    private int lastNumber;
    private String lastAnswer = "";

    Copy() {
      copiedStore = newStore.apply(this);
      copiedStore.restore(store.snapshot());
    }

    /** Executes a request without a value, and returns the answer. */
    String execute(String method, String key) {
      copiedStore.request(new Request(UNUSED_CLIENT, ++lastNumber, method, key, ""));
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
      laterCalls.add(() -> copiedStore.apply(command));
    }

    @Override
    public void read(int id) {
      laterCalls.add(() -> copiedStore.readable(id));
    }

    @Override
    public void answer(int client, int number, String value) {
      lastAnswer = value;
    }
  }
}
