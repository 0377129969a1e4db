package ledger;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import org.sqlite.SQLiteConfig;

/** A connection to SQLite. Values reach SQL only as parameters. One thread may use it at a time. */
class Database implements AutoCloseable {
  /** The size to which SQLite shortens its write-ahead log after a snapshot or a restore. */
  private static final int WAL_BYTES = 8 << 20;

  /** Converts the current row of a query. */
  interface RowReader<T> {
    T read(ResultSet row) throws SQLException;
  }

  /** The statements of a transaction. */
  interface Work {
    void run() throws SQLException, IOException;
  }

  private final Connection connection;

  Database(Path file) throws SQLException {
    this(file, false);
  }

  Database(Path file, boolean readOnly) throws SQLException {
    var config = new SQLiteConfig();
    config.setReadOnly(readOnly);
    if (!readOnly) {
      // With a write-ahead log, a reader keeps its view of the data and does not block the writer.
      config.setJournalMode(SQLiteConfig.JournalMode.WAL);
    }
    // A commit needs no fsync. If a power failure drops the last transactions, the stored index
    // goes back with them, and Raft delivers their commands again.
    config.setSynchronous(SQLiteConfig.SynchronousMode.NORMAL);
    config.setJournalSizeLimit(WAL_BYTES);
    config.setGetGeneratedKeys(false); // saves one query after each insert
    connection = config.createConnection("jdbc:sqlite:" + file.toUri());
  }

  /** Commits all statements of the work, or none if the work throws an exception. */
  void transaction(Work work) throws SQLException, IOException {
    execute("BEGIN IMMEDIATE");
    try {
      work.run();
      execute("COMMIT");
    } catch (Throwable e) {
      try {
        execute("ROLLBACK");
      } catch (SQLException rollback) {
        e.addSuppressed(rollback);
      }
      throw e;
    }
  }

  void execute(String sql, Object... values) throws SQLException {
    try (PreparedStatement statement = prepare(sql)) {
      bind(statement, values);
      statement.execute();
    }
  }

  /** Returns the first row of a query, if the query has one. */
  <T> Optional<T> first(String sql, RowReader<T> reader, Object... values) throws SQLException {
    try (PreparedStatement statement = prepare(sql)) {
      bind(statement, values);
      try (ResultSet rows = statement.executeQuery()) {
        return rows.next() ? Optional.of(reader.read(rows)) : Optional.empty();
      }
    }
  }

  /** Returns a statement, which the caller must close. */
  PreparedStatement prepare(String sql) throws SQLException {
    return connection.prepareStatement(sql);
  }

  private static void bind(PreparedStatement statement, Object... values) throws SQLException {
    for (int i = 0; i < values.length; i++) {
      statement.setObject(i + 1, values[i]);
    }
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
