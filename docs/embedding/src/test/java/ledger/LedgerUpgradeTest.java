package ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static ledger.Servers.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.ReadLevel;
import io.raftlessons.replication.Applied;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.replication.UnknownCommandException;
import io.raftlessons.runtime.InmemTransport;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotConfig;
import io.raftlessons.testing.StateMachineCheck;
import io.raftlessons.testing.StateMachineCheck.ThrowingFunction;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades a group of three servers to {@link SecondVersion}, one server at a time. */
@Tag("slow")
@Timeout(120)
class LedgerUpgradeTest {
  private static final List<String> IDS = List.of("s1", "s2", "s3");
  private static SecondVersion second;

  private record Server(Raft raft, StateMachine ledger, InmemTransport transport) {}

  private final Map<String, Server> servers = new TreeMap<>();
  @TempDir Path directory;

  @BeforeAll
  static void compileSecondVersion(@TempDir Path sources) throws IOException {
    second = new SecondVersion(sources);
  }

  @AfterAll
  static void closeSecondVersion() throws IOException {
    second.close();
  }

  @AfterEach
  void stopServers() throws IOException {
    for (String id : IDS) {
      stop(id);
    }
  }

  @Test
  void oldServerStopsBeforeNewCommandAndAppliesItAfterItsUpgrade() throws Exception {
    upgradeAllButS3();
    long index = write("deposit d1 bob 50").index();
    assertThat(failureOfS3()).isInstanceOf(UnknownCommandException.class);
    stop("s3");
    try (Ledger ledger = Ledger.open(directory.resolve("s3"))) {
      assertThat(ledger.checkpoint().index()).isLessThan(index);
    }
    restart("s3", second::open);
    expectBalanceOfBob(60);
  }

  @Test
  void newMeaningLeavesOldTransfersUnchangedWhenTheLogIsAppliedAgain() throws Exception {
    upgradeAllButS3();
    restart("s3", second::open);
    write("transfer2 t2 alice bob 20");
    // With an empty database, the second version applies the transfer of the first version too.
    restart("s3", data -> second.open(data.resolve("empty")));
    expectBalanceOfBob(29);
  }

  @Test
  void serverCanGoBackUntilACommandUsesTheNewSchema() throws Exception {
    upgradeAllButS3();
    restart("s3", second::open);
    write("transfer t2 alice bob 5");
    expectBalanceOfBob(15);
    restart("s3", Ledger::open);
    expectBalanceOfBob(15);

    restart("s3", second::open);
    write("freeze alice");
    write("transfer t3 alice bob 5");
    expectBalanceOfBob(15);
    stop("s3");
    assertThatIOException()
        .isThrownBy(() -> Ledger.open(directory.resolve("s3")))
        .withStackTraceContaining("unknown schema 2");
  }

  @Test
  void oldServerInstallsSnapshotOfNewServerThatNeedsNoNewFormat() throws Exception {
    upgradeAllButS3();
    // The first version does not know this command, so only a snapshot can bring its effect.
    writeAndCompactWithoutS3("deposit d1 bob 50");
    restart("s3", Ledger::open);
    expectBalanceOfBob(60);
  }

  @Test
  void oldServerStopsAtSnapshotOfNewFormatAndInstallsItAfterItsUpgrade() throws Exception {
    upgradeAllButS3();
    writeAndCompactWithoutS3("freeze alice");
    restart("s3", Ledger::open);
    assertThat(failureOfS3()).hasStackTraceContaining("unknown format 2");
    restart("s3", second::open);
    write("transfer t2 alice bob 5");
    expectBalanceOfBob(10);
  }

  @Test
  void bothVersionsAgreeOnTheCommandsOfTheFirst() {
    check(Ledger::open).upgradeTo(check(second::open)).commands(27).run();
  }

  private static StateMachineCheck<StateMachine> check(
      ThrowingFunction<Path, StateMachine> version) {
    return StateMachineCheck.ofStored(version, LedgerCheckTest::randomCommand)
        .state(
            ledger ->
                List.of(
                    query(ledger, "balance", LedgerCheckTest.NAMES),
                    query(ledger, "receipt", LedgerCheckTest.IDS)));
  }

  private static List<String> query(StateMachine ledger, String method, List<String> keys) {
    return keys.stream().map(key -> SecondVersion.query(ledger, method, key)).toList();
  }

  /** Creates a group of the first version in which Bob has 10, and upgrades two servers. */
  private void upgradeAllButS3() throws Exception {
    for (String id : IDS) {
      restart(id, Ledger::open);
    }
    write("open alice 100");
    write("open bob 0");
    restart("s1", second::open);
    write("transfer t1 alice bob 10");
    restart("s2", second::open);
    expectBalanceOfBob(10);
  }

  private void writeAndCompactWithoutS3(String command) throws IOException {
    stop("s3");
    write(command);
    // A log reaches back to the older of two snapshots.
    for (int snapshot = 1; snapshot <= 2; snapshot++) {
      write("open bob 0");
      for (Server server : servers.values()) {
        balanceOfBob(server);
        server.raft().snapshot().join();
      }
    }
    // The servers shorten their logs before they commit another command.
    write("open bob 0");
  }

  private void restart(String id, ThrowingFunction<Path, StateMachine> version) throws Exception {
    stop(id);
    var transport = new InmemTransport(id);
    for (Server other : servers.values()) {
      transport.connect(other.transport());
      other.transport().connect(transport);
    }
    SnapshotConfig usual = SnapshotConfig.defaults();
    var noTrailingEntries =
        new SnapshotConfig(
            usual.threshold(),
            usual.interval(),
            0,
            usual.maxChunkBytes(),
            usual.maxBytesPerSecond());
    StateMachine ledger = version.apply(directory.resolve(id));
    Raft raft =
        Raft.builder(Raft.Setup.reference(RaftConfig.defaults(id), noTrailingEntries))
            .transport(transport)
            .bootstrap(Configurations.ofVoters(IDS))
            .open(directory.resolve(id).resolve("raft"), ledger);
    servers.put(id, new Server(raft, ledger, transport));
  }

  private void stop(String id) throws IOException {
    Server server = servers.remove(id);
    if (server != null) {
      server.raft().close();
      ((Closeable) server.ledger()).close();
    }
  }

  /** Proposes a command on s1 or s2, which are upgraded first. A repeated command counts once. */
  private Applied write(String command) {
    return retried(
        () -> {
          for (Server server : servers.values()) {
            Raft raft = server.raft();
            if (raft.state() == Role.LEADER && raft.id().equals("s3")) {
              raft.leadershipTransfer().join();
            } else if (raft.state() == Role.LEADER) {
              return raft.apply(command.getBytes(UTF_8)).join();
            }
          }
          return null;
        });
  }

  private void expectBalanceOfBob(long expected) {
    assertThat(servers.values().stream().map(LedgerUpgradeTest::balanceOfBob))
        .hasSize(IDS.size())
        .containsOnly("Optional[" + expected + "]");
  }

  private static String balanceOfBob(Server server) {
    return retried(
        () ->
            server
                .raft()
                .read(
                    ReadLevel.LINEARIZABLE,
                    () -> SecondVersion.query(server.ledger(), "balance", "bob"))
                .join());
  }

  private Throwable failureOfS3() {
    return retried(() -> servers.get("s3").raft().failure().orElse(null));
  }

  /** Repeats a call while it returns null or fails, as it may during an election. */
  private static <T> T retried(Callable<T> call) {
    return patiently("a result")
        .ignoreExceptionsInstanceOf(CompletionException.class)
        .until(call, Objects::nonNull);
  }
}
