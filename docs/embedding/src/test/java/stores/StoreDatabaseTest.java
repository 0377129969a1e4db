package stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.PreparedStatement;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class StoreDatabaseTest {
  @TempDir Path directory;

  private StoreDatabase open() throws IOException {
    return new StoreDatabase(directory.resolve("test.db"), "CREATE TABLE IF NOT EXISTS t (x BLOB)");
  }

  @Test
  void openDatabaseCannotBeOpenedAgain() throws IOException {
    open().close(); // The next store finds its table, and so locks the file without a write.
    try (StoreDatabase first = open()) {
      assertThatIOException().isThrownBy(this::open).withMessageContaining("locked");
      first.commit();
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no permission bits")
  void onlyTheOwnerCanReadANewDatabaseAndItsWriteAheadLog() throws IOException {
    try (StoreDatabase database = open()) {
      database.commit();
      for (String name : List.of("test.db", "test.db-wal")) {
        assertThat(Files.getPosixFilePermissions(directory.resolve(name)))
            .isEqualTo(PosixFilePermissions.fromString("rw-------"));
      }
    }
  }

  @Test
  void noCommitSucceedsAfterTheDatabaseWasFull() throws IOException {
    try (StoreDatabase database = open()) {
      database.run("PRAGMA max_page_count = 10", PreparedStatement::execute);
      String insert = "INSERT INTO t VALUES (zeroblob(1000000))";
      assertThatIOException()
          .isThrownBy(() -> database.run(insert, PreparedStatement::execute))
          .withMessageContaining("full");
      assertThatIOException().isThrownBy(database::commit).withMessageContaining("failed earlier");
    }
  }
}
