package ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftlessons.replication.DurableStateMachine.Checkpoint;
import io.raftlessons.replication.StateMachine.Command;
import io.raftlessons.replication.UnknownCommandException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LedgerTest {
  private static final Checkpoint OF_SNAPSHOT = new Checkpoint(100, 2, -7);

  @TempDir Path directory;
  private Ledger ledger;

  @BeforeEach
  void openAccounts() throws IOException {
    ledger = Ledger.open(directory);
    apply("open alice 100");
    apply("open bob 0");
  }

  @AfterEach
  void close() throws IOException {
    ledger.close();
  }

  @Test
  void retryAfterRestartCountsOnce() throws IOException {
    apply("transfer t1 alice bob 30");
    ledger.close();
    ledger = Ledger.open(directory);
    assertThat(ledger.checkpoint()).isEqualTo(new Checkpoint(3, 1, -7));
    assertThat(apply("transfer t1 alice bob 30")).isEqualTo(Outcome.DONE);
    assertThat(ledger.balance("bob")).contains(30L);
  }

  @ParameterizedTest
  @CsvSource({
    "open alice 100, DONE",
    "open alice 5, ALREADY_USED",
    "transfer t1 alice bob 31, ALREADY_USED",
    "transfer t2 alice alice 5, DONE",
    "transfer t2 alice bob 71, INSUFFICIENT_FUNDS",
    "transfer t2 alice carol 1, UNKNOWN_ACCOUNT",
    "transfer t2 carol bob 1, UNKNOWN_ACCOUNT"
  })
  void refusedOrNeutralCommandChangesNoBalance(String command, Outcome outcome) throws IOException {
    apply("transfer t1 alice bob 30");
    assertThat(apply(command)).isEqualTo(outcome);
    assertThat(ledger.balance("alice")).contains(70L);
    assertThat(ledger.balance("bob")).contains(30L);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "deposit bob 50",
        "open carol 5 EUR",
        "transfer t2 alice bob -1",
        "transfer t2 alice bob 9999999999999999999"
      })
  void unknownCommandLeavesStateAndCheckpointBeforeItsBatch(String text) throws IOException {
    var known = new Command(3, 0, "transfer t1 alice bob 30".getBytes(UTF_8));
    var unknown = new Command(4, 0, text.getBytes(UTF_8));
    assertThatExceptionOfType(UnknownCommandException.class)
        .isThrownBy(() -> ledger.apply(List.of(known, unknown), new Checkpoint(4, 1, -7)))
        .withMessageContaining("index 4");
    assertThat(ledger.balance("bob")).contains(0L);
    assertThat(ledger.checkpoint().index()).isEqualTo(2);
  }

  @Test
  void snapshotWithAnAdditionalTableIsRefused() throws IOException {
    byte[] snapshot = write(ledger.snapshot());
    assertThatIOException()
        .isThrownBy(() -> restore(Arrays.copyOf(snapshot, snapshot.length + 1)))
        .withMessageContaining("unknown data");
  }

  @Test
  void refusedTransferStaysRefusedWhenFundsArrive() throws IOException {
    apply("transfer t1 bob alice 5");
    apply("transfer t2 alice bob 30");
    assertThat(apply("transfer t1 bob alice 5")).isEqualTo(Outcome.INSUFFICIENT_FUNDS);
  }

  @Test
  void transferThatWouldOverflowIsRefused() throws IOException {
    String most = "9".repeat(18);
    for (int i = 1; i <= 10; i++) {
      apply("open a" + i + " " + most);
      assertThat(apply("transfer t" + i + " a" + i + " bob " + most))
          .isEqualTo(i < 10 ? Outcome.DONE : Outcome.BALANCE_TOO_HIGH);
    }
    restore(write(ledger.snapshot()));
    assertThat(ledger.balance("bob")).contains(9 * Long.parseLong(most));
  }

  @ParameterizedTest
  @ValueSource(strings = {"'); DROP TABLE accounts; --", "a\0b\n€😀", "007"})
  void memoStaysTextInDatabaseAndSnapshot(String memo) throws IOException {
    apply("transfer t1 alice bob 30 " + memo);
    restore(write(ledger.snapshot()));
    assertThat(ledger.receipt("t1").orElseThrow().transfer().memo()).isEqualTo(memo);
    assertThat(ledger.balance(memo)).isEmpty();
  }

  @Test
  void transferIsUndoneIfItsCheckpointCannotBeStored() throws SQLException {
    try (var other = new Database(directory.resolve(Ledger.FILE))) {
      other.execute(
          "CREATE TRIGGER fault BEFORE INSERT ON checkpoint BEGIN SELECT RAISE(FAIL, 'full'); END");
    }
    assertThatIllegalStateException().isThrownBy(() -> apply("transfer t1 alice bob 30"));
    assertThat(ledger.balance("bob")).contains(0L);
    assertThat(ledger.receipt("t1")).isEmpty();
  }

  @Test
  void openViewNeitherBlocksNorSeesWritesAndRestores() throws IOException {
    LedgerView view = ledger.snapshot();
    apply("transfer t1 alice bob 30");
    restore(write(ledger.snapshot()));
    restore(write(view));
    assertThat(ledger.balance("bob")).contains(0L);
    assertThat(ledger.checkpoint()).isEqualTo(OF_SNAPSHOT);
  }

  @Test
  void releasedViewLeavesNoConnectionOpen() throws IOException {
    ledger.snapshot().release();
    ledger.close();
    // SQLite deletes its write-ahead log when the last connection closes.
    assertThat(directory.resolve(Ledger.FILE + "-wal")).doesNotExist();
  }

  @Test
  void truncatedSnapshotLeavesStateAndCheckpointUnchanged() throws IOException {
    byte[] snapshot = write(ledger.snapshot());
    apply("transfer t1 alice bob 30");
    assertThatIOException().isThrownBy(() -> restore(Arrays.copyOf(snapshot, snapshot.length - 1)));
    assertThat(ledger.balance("bob")).contains(30L);
    assertThat(ledger.checkpoint().index()).isEqualTo(3);
  }

  @Test
  void snapshotOfUnknownFormatIsRefused() {
    assertThatIOException()
        .isThrownBy(() -> restore(new byte[] {0, 0, 0, 2, 0, 0}))
        .withMessageContaining("unknown format 2");
  }

  private Outcome apply(String text) throws IOException {
    long index = ledger.checkpoint().index() + 1;
    var command = new Command(index, 1000 * index, text.getBytes(UTF_8));
    byte[] result = ledger.apply(List.of(command), new Checkpoint(index, 1, -7)).get(0);
    return Outcome.valueOf(new String(result, UTF_8));
  }

  private static byte[] write(LedgerView view) throws IOException {
    var out = new ByteArrayOutputStream();
    view.writeTo(out);
    view.release();
    return out.toByteArray();
  }

  private void restore(byte[] snapshot) throws IOException {
    ledger.restore(new ByteArrayInputStream(snapshot), OF_SNAPSHOT);
  }
}
