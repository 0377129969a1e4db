package stores;

import io.raftlessons.replication.LogStore;
import io.raftlessons.runtime.RealDisk;
import io.raftlessons.runtime.StableStore;
import io.raftlessons.snapshots.FileSnapshotStore;
import io.raftlessons.snapshots.SnapshotStore;
import io.raftlessons.snapshots.StoreProvider;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Opens the stores of one server in a directory. The log and the hard state have a database each,
 * because the open transaction of the log would block any other writer of its database.
 */
public final class SqliteStores implements StoreProvider {
  private final RealDisk disk;

  public SqliteStores(Path directory) throws IOException {
    disk = new RealDisk(directory); // creates a missing directory, durably
  }

  @Override
  public LogStore openLogStore() throws IOException {
    return new SqliteLogStore(disk.root().resolve("log.db"));
  }

  @Override
  public StableStore openStableStore() throws IOException {
    return new SqliteStableStore(disk.root().resolve("hard-state.db"));
  }

  @Override
  public SnapshotStore openSnapshotStore() throws IOException {
    var options = FileSnapshotStore.Options.defaults("state");
    return FileSnapshotStore.open(disk, System::currentTimeMillis, options);
  }
}
