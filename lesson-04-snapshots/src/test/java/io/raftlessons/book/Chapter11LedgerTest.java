package io.raftlessons.book;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.emptypage.lab.Variant;
import io.raftlessons.emptypage.lab.Variant.Edit;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.replication.StateMachine.Command;
import io.raftlessons.testing.StateMachineCheck;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plays the runs of chapter 11's ledger on {@code DraftLedger}, with one mistake at a time. */
@Tag("slow")
@Tag("release")
class Chapter11LedgerTest {
  private static final Edit LOG_TIME =
      new Edit("System.currentTimeMillis()", "command.timeMillis()");
  private static final Edit ALL_TABLES =
      new Edit("List.of(balances)", "List.of(balances, receipts)");
  private static final Edit COPY = new Edit("Collections::unmodifiableMap", "Map::copyOf");

  private static final long HOUR = 3_600_000;
  private static final long NOON = 12 * HOUR;
  private static final String PAYMENT = "transfer t1 ada shop 30";

  @Test
  void repairedLedgerReachesOneStateOnAllThreeRoads() throws Exception {
    var ledger = ledger(LOG_TIME, ALL_TABLES, COPY);
    List<String> log =
        List.of(PAYMENT, "transfer t2 bob shop 30", PAYMENT, "transfer t3 ada shop 80");
    StateMachine s0 = ledger.call();
    apply(s0, 1, log.get(0));
    apply(s0, 2, log.get(1));
    StateMachine s2 = restored(ledger, s0.snapshot());
    for (StateMachine server : List.of(s0, s2)) {
      assertThat(apply(server, 3, log.get(2))).isEqualTo("done at " + NOON);
      assertThat(apply(server, 4, log.get(3))).isEqualTo("refused");
    }
    StateMachine s1 = ledger.call();
    for (int index = 1; index <= 4; index++) {
      apply(s1, index, log.get(index - 1));
    }

    assertAdaHas(s0, 70);
    assertThat(List.of(s1, s2)).usingRecursiveComparison().isEqualTo(List.of(s0, s0));
  }

  @Test
  void ownClocksGiveOnePaymentTwoReceipts() throws Exception {
    long nextMorning = NOON + 20 * HOUR;
    StateMachine s0 = ledger(clockShows(NOON), ALL_TABLES, COPY).call();
    StateMachine s1 = ledger(clockShows(nextMorning), ALL_TABLES, COPY).call();
    assertThat(apply(s0, 1, PAYMENT)).isEqualTo("done at " + NOON);
    assertThat(apply(s1, 1, PAYMENT)).isEqualTo("done at " + nextMorning);
  }

  @Test
  void snapshotWithoutReceiptsLetsTheSecondClickPayAgain() throws Exception {
    var ledger = ledger(LOG_TIME, COPY);
    StateMachine s0 = ledger.call();
    apply(s0, 1, PAYMENT);
    StateMachine s2 = restored(ledger, s0.snapshot());
    assertAdaHas(s2, 70);

    apply(s0, 2, PAYMENT);
    apply(s2, 2, PAYMENT);
    assertAdaHas(s0, 70);
    assertAdaHas(s2, 40);
  }

  @Test
  void viewThatChangesStoresAReceiptWithoutItsPayment() throws Exception {
    var ledger = ledger(LOG_TIME, ALL_TABLES);
    StateMachine s0 = ledger.call();
    apply(s0, 7, "transfer t0 ada ada 0"); // creates Ada's account
    int endOfBalances = Integer.BYTES + Short.BYTES + "ada".length() + Long.BYTES;
    var file =
        new ByteArrayOutputStream() {
          @Override
          public void write(byte[] bytes, int from, int length) {
            super.write(bytes, from, length);
            if (size() == endOfBalances) {
              apply(s0, 8, PAYMENT);
            }
          }
        };
    s0.snapshot().writeTo(file);

    StateMachine s2 = ledger.call();
    s2.restore(new ByteArrayInputStream(file.toByteArray()));
    assertThat(apply(s2, 8, PAYMENT)).isEqualTo("done at " + NOON);
    assertAdaHas(s0, 70);
    assertAdaHas(s2, 100);
  }

  @Test
  void stopwatchOutsideTheSnapshotPassesTheCheck() throws Exception {
    Edit stopwatch =
        new Edit(
            "private byte[] transfer(Command command) {",
            """
        private long busyNanos;
        private byte[] transfer(Command command) {
          long start = System.nanoTime();
          byte[] result = untimed(command);
          busyNanos += System.nanoTime() - start;
          return result;
        }
        private byte[] untimed(Command command) {
        """);
    check(ledger(LOG_TIME, ALL_TABLES, COPY, stopwatch)).run();
  }

  @Test
  void feeInAnOldCommandDependsOnTheAgeOfTheSnapshot() throws Exception {
    var free = ledger(LOG_TIME, ALL_TABLES, COPY);
    var withFee =
        ledger(LOG_TIME, ALL_TABLES, COPY, new Edit("funds - amount", "funds - amount - 1"));
    StateMachine old = free.call();
    StateMachine s1 = restored(withFee, old.snapshot());
    apply(old, 1, PAYMENT);
    StateMachine s0 = restored(withFee, old.snapshot());
    apply(s1, 1, PAYMENT);

    assertAdaHas(s0, 70);
    assertAdaHas(s1, 69);
    check(free).upgradeTo(check(free)).run();
    assertThatThrownBy(check(free).upgradeTo(check(withFee))::run)
        .isInstanceOf(AssertionError.class);
  }

  private static Edit clockShows(long millis) {
    return new Edit(LOG_TIME.find(), millis + "L");
  }

  private static String apply(StateMachine ledger, int index, String text) {
    Command command = new Command(index, NOON, text.getBytes(UTF_8));
    return new String(ledger.apply(List.of(command)).get(0), UTF_8);
  }

  private static StateMachine restored(Callable<StateMachine> ledger, StateMachine.Snapshot view)
      throws Exception {
    var file = new ByteArrayOutputStream();
    view.writeTo(file);
    StateMachine server = ledger.call();
    server.restore(new ByteArrayInputStream(file.toByteArray()));
    return server;
  }

  private static void assertAdaHas(StateMachine ledger, long balance) {
    assertThat(table(ledger, "balances").get("ada")).isEqualTo(balance);
  }

  private static Map<?, ?> table(StateMachine ledger, String field) {
    return (Map<?, ?>) assertThat(ledger).extracting(field).actual();
  }

  private static StateMachineCheck<StateMachine> check(Callable<StateMachine> ledger) {
    return StateMachineCheck.of(
            ledger, random -> ("transfer t" + random.nextInt(50) + " ada shop 3").getBytes(UTF_8))
        .state(server -> table(server, "balances") + " " + table(server, "receipts"))
        .seed(1);
  }

  /** Compiles the draft with some edits, and returns its constructor. */
  private static Callable<StateMachine> ledger(Edit... edits) throws IOException {
    String source =
        Files.readString(Variant.ROOT.resolve("docs/embedding/src/draft/java/DraftLedger.java"));
    for (Edit edit : edits) {
      assertThat(source).containsOnlyOnce(edit.find());
      source = source.replace(edit.find(), edit.replace());
    }
    try (MutantCompiler compiler = new MutantCompiler()) {
      var classes =
          compiler.compile(Map.of("DraftLedger.java", source), IllegalStateException::new);
      ClassLoader loader =
          new ClassLoader(StateMachine.class.getClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
              byte[] code = classes.get(name);
              return code == null ? super.findClass(name) : defineClass(name, code, 0, code.length);
            }
          };
      return () -> (StateMachine) loader.loadClass("DraftLedger").getConstructor().newInstance();
    }
  }
}
