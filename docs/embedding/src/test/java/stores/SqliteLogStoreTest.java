package stores;

import io.raftlessons.replication.LogStore;
import io.raftlessons.replication.WholeEntryContract;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;

class SqliteLogStoreTest implements WholeEntryContract {
  @TempDir Path directory;

  @Override
  public LogStore create() throws IOException {
    return new SqliteLogStore(directory.resolve("log.db"));
  }

  @Override
  public LogStore between(LogStore store, Random random) throws IOException {
    store.close();
    return create();
  }
}
