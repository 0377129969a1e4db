package stores;

import io.raftlessons.runtime.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * The database of one store. A transaction is always open, and lasts until {@link #commit}. One
 * thread at a time may use this object.
 */
final class StoreDatabase implements AutoCloseable {
  /** Binds the parameters of a statement, and executes it. */
  interface Work<T> {
    T run(PreparedStatement statement) throws SQLException, IOException;
  }

  private final Path file;
  private final Connection connection;

  /** The first failure of this database; null if there was none. */
  private @Nullable Throwable failure;

  /**
   * @param createTable creates the store's table if it is missing
   * @throws IOException also if another store has opened the file
   */
  StoreDatabase(Path file, String createTable) throws IOException {
    this.file = file;
    if (Files.notExists(file)) {
      // SQLite would let every account read the file. Its other files get the mode of this one.
      PrivateFiles.createFile(file);
    }
    try {
      connection = connect(file, createTable);
    } catch (SQLException e) {
      throw new IOException("cannot open " + file + ": " + e.getMessage(), e);
    }
  }

  private static Connection connect(Path file, String createTable) throws SQLException {
    Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file.toUri());
    try (Statement statement = connection.createStatement()) {
      // Two processes on one store would be one voter that can vote twice in a term.
      statement.execute("PRAGMA locking_mode = EXCLUSIVE");
      statement.execute("PRAGMA journal_mode = WAL");
      // With NORMAL, a power failure could undo a commit. On macOS, only fullfsync is durable.
      statement.execute("PRAGMA synchronous = FULL");
      statement.execute("PRAGMA fullfsync = ON");
      statement.execute(createTable);
      connection.setAutoCommit(false);
      return connection;
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  /** Runs a statement in the open transaction. */
  <T> T run(String sql, Work<T> work) throws IOException {
    requireNoFailure();
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      return work.run(statement);
    } catch (SQLException e) {
      throw failed(e);
    }
  }

  /** Makes the open transaction durable, and begins the next one. */
  void commit() throws IOException {
    requireNoFailure();
    try {
      connection.commit();
    } catch (SQLException e) {
      throw failed(e);
    }
  }

  private IOException failed(SQLException cause) {
    failure = cause;
    return new IOException("cannot use " + file + ": " + cause.getMessage(), cause);
  }

  /** A failure may have rolled the transaction back. A later commit would succeed without it. */
  private void requireNoFailure() throws IOException {
    if (failure != null) {
      throw new IOException(file + " has failed earlier. Restart the server", failure);
    }
  }

  /** Closes the connection, which rolls the open transaction back. */
  @Override
  public void close() throws IOException {
    try {
      connection.close();
    } catch (SQLException e) {
      throw failed(e);
    }
  }
}
