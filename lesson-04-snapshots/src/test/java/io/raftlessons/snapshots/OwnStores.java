package io.raftlessons.snapshots;

import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.replication.LogStore;
import io.raftlessons.runtime.InmemStableStore;
import io.raftlessons.runtime.StableStore;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A user's stores, which keep their data in memory and record when they are closed. */
final class OwnStores implements StoreProvider {
  final LogStore log = new InmemLogStore();
  final StableStore stable = new InmemStableStore();
  final SnapshotStore snapshots = new InmemSnapshotStore(() -> 1, 2);

  /** The simple names of the interfaces of the closed stores, in order. */
  final List<String> closed = new CopyOnWriteArrayList<>();

  boolean snapshotsAreUnreachable;

  @Override
  public LogStore openLogStore() {
    return recording(LogStore.class, log);
  }

  @Override
  public StableStore openStableStore() {
    return recording(StableStore.class, stable);
  }

  @Override
  public SnapshotStore openSnapshotStore() throws IOException {
    if (snapshotsAreUnreachable) {
      throw new IOException("no connection");
    }
    return recording(SnapshotStore.class, snapshots);
  }

  private <T> T recording(Class<T> type, T store) {
    return type.cast(
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {type, AutoCloseable.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("close")) {
                closed.add(type.getSimpleName());
                return null;
              }
              try {
                return method.invoke(store, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
