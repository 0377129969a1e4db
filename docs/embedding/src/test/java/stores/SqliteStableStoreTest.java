package stores;

import io.raftlessons.replication.StableStoreContract;
import io.raftlessons.runtime.StableStore;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

class SqliteStableStoreTest implements StableStoreContract {
  @TempDir Path directory;

  @Override
  public StableStore create() throws IOException {
    return new SqliteStableStore(directory.resolve("hard-state.db"));
  }

  @Override
  public StableStore reopen(StableStore store) throws IOException {
    store.close();
    return create();
  }
}
