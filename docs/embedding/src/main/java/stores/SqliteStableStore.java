package stores;

import io.raftlessons.runtime.StableStore;
import io.raftlessons.wire.HardState;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.ResultSet;

/** Stores the whole {@link HardState} in one column, so that it keeps the fields of any version. */
public final class SqliteStableStore implements StableStore {
  private static final String TABLE =
      "CREATE TABLE IF NOT EXISTS hard_state (id INTEGER PRIMARY KEY, state BLOB NOT NULL)";

  private final StoreDatabase database;

  public SqliteStableStore(Path file) throws IOException {
    database = new StoreDatabase(file, TABLE);
  }

  @Override
  public HardState load() throws IOException {
    return database.run(
        "SELECT state FROM hard_state",
        select -> {
          ResultSet row = select.executeQuery();
          return row.next() ? HardState.parseFrom(row.getBytes(1)) : HardState.getDefaultInstance();
        });
  }

  @Override
  public void save(HardState state) throws IOException {
    database.run(
        "INSERT OR REPLACE INTO hard_state VALUES (1, ?)",
        insert -> {
          insert.setBytes(1, state.toByteArray());
          return insert.executeUpdate();
        });
    database.commit();
  }

  @Override
  public void close() throws IOException {
    database.close();
  }
}
