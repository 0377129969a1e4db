package ledger;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;

/**
 * Copies the tables to and from a stream, one row at a time, so the state may exceed the heap. The
 * stream begins with a version. Each row is the byte 1 and its values as text, and each table ends
 * with the byte 0. {@link Request#MAX_BYTES} keeps a value within the limit of {@code writeUTF}.
 */
final class SnapshotFormat {
  private static final int VERSION = 1;

  private record Table(String name, int columns) {}

  private static final List<Table> TABLES =
      List.of(new Table("accounts", 3), new Table("transfers", 7));

  private SnapshotFormat() {}

  /**
   * Writes all rows in the order of their keys, so equal states have equal bytes. Closes the
   * stream.
   */
  static void write(Database database, OutputStream stream) throws SQLException, IOException {
    try (var out = new DataOutputStream(new BufferedOutputStream(stream))) {
      out.writeInt(VERSION);
      for (Table table : TABLES) {
        try (PreparedStatement select =
                database.prepare("SELECT * FROM " + table.name() + " ORDER BY 1");
            ResultSet rows = select.executeQuery()) {
          while (rows.next()) {
            out.writeBoolean(true);
            for (int column = 1; column <= table.columns(); column++) {
              out.writeUTF(rows.getString(column));
            }
          }
        }
        out.writeBoolean(false);
      }
    }
  }

  /** Replaces all rows by those in the stream. The caller provides the transaction. */
  static void read(Database database, InputStream stream) throws SQLException, IOException {
    var in = new DataInputStream(new BufferedInputStream(stream));
    int version = in.readInt();
    if (version != VERSION) {
      throw new IOException(
          "The snapshot has the unknown format " + version + ". Upgrade this server");
    }
    for (Table table : TABLES) {
      database.execute("DELETE FROM " + table.name());
      String values = " VALUES (?" + ", ?".repeat(table.columns() - 1) + ")";
      try (PreparedStatement insert = database.prepare("INSERT INTO " + table.name() + values)) {
        while (in.readBoolean()) {
          for (int column = 1; column <= table.columns(); column++) {
            insert.setString(column, in.readUTF());
          }
          insert.executeUpdate();
        }
      }
    }
    // A later version may have added a table without raising the version of the format.
    if (in.read() != -1) {
      throw new IOException("The snapshot has unknown data after its tables. Upgrade this server");
    }
  }
}
