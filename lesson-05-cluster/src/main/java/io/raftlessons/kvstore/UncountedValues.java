package io.raftlessons.kvstore;

import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the length of a value whose writes {@link Quota} has not seen. Such values come from
 * version 0.10, or from a store that proposes outside of a request, as that version allows. The
 * leader sends a GET to a copy of its store, because a GET may change a store's sessions.
 */
final class UncountedValues {
  private final Store store;
  private final Function<StoreOutside, Store> newStore;
  private boolean exist; // false in a new cluster with our store
  private @Nullable StoreWithoutRaft copy; // null until a length is needed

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
      copy = new StoreWithoutRaft(newStore, store.snapshot());
    }
    return copy.execute("GET", key).length();
  }
}
