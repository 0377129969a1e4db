package ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftlessons.replication.DurableStateMachine.Checkpoint;
import io.raftlessons.replication.StateMachine.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Puts copies of the database back, as an operator would. */
class DatabaseCopiesTest {
  private static final String WAL = Ledger.FILE + "-wal";

  @TempDir Path directory;
  @TempDir Path copy;
  private Path file;

  /** The file before bob received 30. */
  private byte[] old;

  @BeforeEach
  void payAfterCopy() throws IOException {
    file = directory.resolve(Ledger.FILE);
    try (Ledger ledger = Ledger.open(directory)) {
      apply(ledger, "open alice 100");
      apply(ledger, "open bob 0");
    }
    old = Files.readAllBytes(file);
    try (Ledger ledger = Ledger.open(directory)) {
      apply(ledger, "transfer t1 alice bob 30");
    }
  }

  @Test
  void filesOfKilledServerWorkInAnotherDirectory() throws IOException {
    copyAsAfterKill();
    try (Ledger ledger = Ledger.open(copy)) {
      assertThat(ledger.balance("bob")).contains(30L);
      assertThat(ledger.receipt("t2")).isPresent();
    }
  }

  @Test
  void oldFileBesideNewerLogIsRefusedAtEachStart() throws IOException {
    copyAsAfterKill();
    Files.write(copy.resolve(Ledger.FILE), old);
    assertRefused("does not belong to the -wal file");
    assertRefused("does not belong to the -wal file");
    assertThat(copy.resolve(Ledger.FILE)).hasBinaryContent(old);
  }

  @Test
  void newFileBesideOlderLogIsRefused() throws IOException {
    copyAsAfterKill();
    try (Ledger ledger = Ledger.open(directory)) {
      apply(ledger, "transfer t3 alice bob 1");
    }
    Files.copy(file, copy.resolve(Ledger.FILE), REPLACE_EXISTING);
    assertRefused("does not belong to the -wal file");
  }

  @Test
  void fileThatLacksItsLastBytesIsRefused() throws IOException {
    Files.write(copy.resolve(Ledger.FILE), Arrays.copyOf(old, old.length - 512));
    assertRefused("move this file");
  }

  @Test
  void vacuumedCopyWorks() throws IOException, SQLException {
    try (var other = new Database(file)) {
      other.execute("VACUUM INTO ?", copy.resolve(Ledger.FILE).toString());
    }
    try (Ledger ledger = Ledger.open(copy)) {
      assertThat(ledger.balance("bob")).contains(30L);
    }
  }

  @Test
  void copyThatLostItsPragmasInDumpIsRefused() throws IOException, SQLException {
    try (var other = new Database(Files.copy(file, copy.resolve(Ledger.FILE)))) {
      other.execute("PRAGMA application_id = 0");
    }
    assertRefused("SQL dump");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replacedFileAllowsNoReadWriteOrSnapshot(boolean renamed) throws IOException {
    Ledger ledger = Ledger.open(directory);
    if (renamed) {
      Files.move(Files.write(copy.resolve("old"), old), file, REPLACE_EXISTING);
    } else {
      Files.write(file, old);
    }
    assertThatIllegalStateException().isThrownBy(() -> ledger.balance("bob"));
    assertThatIllegalStateException().isThrownBy(ledger::snapshot);
    assertThatIllegalStateException()
        .isThrownBy(() -> apply(ledger, "open carol 0"))
        .withStackTraceContaining("was replaced or removed");
    assertThatIOException().isThrownBy(ledger::close);
  }

  /** Copies the file and a write-ahead log that has a refused transfer, but no balances. */
  private void copyAsAfterKill() throws IOException {
    try (Ledger ledger = Ledger.open(directory)) {
      apply(ledger, "transfer t2 alice bob 1000");
      Files.copy(file, copy.resolve(Ledger.FILE));
      Files.copy(directory.resolve(WAL), copy.resolve(WAL));
    }
  }

  private void assertRefused(String fault) {
    assertThatIOException().isThrownBy(() -> Ledger.open(copy)).withMessageContaining(fault);
  }

  private static void apply(Ledger ledger, String text) throws IOException {
    long index = ledger.checkpoint().index() + 1;
    ledger.apply(List.of(new Command(index, 0, text.getBytes(UTF_8))), new Checkpoint(index, 1, 7));
  }
}
