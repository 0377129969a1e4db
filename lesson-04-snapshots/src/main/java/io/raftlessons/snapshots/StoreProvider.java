package io.raftlessons.snapshots;

import io.raftlessons.replication.LogStore;
import io.raftlessons.runtime.StableStore;
import java.io.IOException;

/**
 * Opens the stores of one server for a {@link RaftBuilder}, in place of a directory.
 *
 * <p>Each call of {@code open}, {@code openFromBackup} or {@code recover} calls these methods once,
 * in this order. The builder owns the results. It closes them in the opposite order when the call
 * fails, when the recovery is done, or when the server's threads have ended. One object may serve
 * as several stores, and is closed once.
 *
 * <p>The builder takes no lock, so a store must refuse to open while another process uses it.
 */
public interface StoreProvider {
  /** Opens the store of the log, and creates an empty one if there is none. */
  LogStore openLogStore() throws IOException;

  /** Opens the store of the hard state, and creates an empty one if there is none. */
  StableStore openStableStore() throws IOException;

  /**
   * Opens the store of the snapshots, and creates an empty one if there is none. The builder closes
   * this store if it is {@link AutoCloseable}.
   */
  SnapshotStore openSnapshotStore() throws IOException;
}
