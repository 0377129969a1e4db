package io.raftlessons.snapshots;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlessons.core.ManualHost;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Rule;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipNode;
import io.raftlessons.membership.ReadLevel;
import io.raftlessons.replication.AbstractReplicationNode;
import io.raftlessons.replication.DurableStateMachine.Checkpoint;
import io.raftlessons.replication.ReplicationNode;
import io.raftlessons.snapshots.ManualCluster.Stores;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests servers whose state machines outlive a restart. */
class DurableMachineTest {
  private final ManualCluster group = ManualCluster.empty();
  private final Map<String, StoredLines> databases = new TreeMap<>();

  private StoredLines database(String id) {
    return databases.computeIfAbsent(id, unused -> new StoredLines());
  }

  private static String commands(int last) {
    return IntStream.rangeClosed(1, last).mapToObj(n -> "command " + n + "\n").collect(joining());
  }

  private void bootstrap(String id, String... voters) throws IOException {
    Stores stores = group.stores(id);
    MembershipNode.bootstrapCluster(
        stores.stable, stores.log, Configurations.ofVoters(List.of(voters)));
  }

  private void startWithThreeCommands(String... ids) throws IOException {
    for (String id : ids) {
      bootstrap(id, ids);
      group.start(id, database(id));
    }
    group.run(1_000);
    group.write(1, 3);
    group.run(200);
  }

  private Raft restart(String id) throws IOException {
    Raft raft = group.start(id, database(id));
    group.run(1_000);
    return raft;
  }

  private void recoverAlone(String id) throws IOException {
    List.copyOf(group.rafts.keySet()).forEach(group::kill);
    Stores stores = group.stores(id);
    Raft.recoverCluster(
        stores.stable, stores.log, stores.snapshots, Configurations.ofVoters(List.of(id)));
  }

  /** Returns a follower whose disk hangs, and that has applied five commands but logged three. */
  private String followerAheadOfItsLog() throws IOException {
    startWithThreeCommands("s1", "s2", "s3");
    String id = group.follower();
    group.hungDisks.add(id);
    group.write(4, 5);
    group.run(100);
    assertThat(database(id).stored.index()).isEqualTo(group.stores(id).log.lastIndex() + 2);
    return id;
  }

  private void crash(String id) {
    group.kill(id);
    group.hungDisks.remove(id);
  }

  @Rule("UN-72")
  @Bugs("S30-twice")
  @Test
  void restartDeliversOnlyLaterCommands() throws IOException {
    startWithThreeCommands("s1");
    restart("s1");
    group.write(4, 4);
    assertThat(database("s1").text()).isEqualTo(commands(4));
  }

  @Test
  void restartDoesNotOpenSnapshotEvenIfItEndsWithNoCommand() throws IOException {
    startWithThreeCommands("s1");
    group.await(group.leader().barrier());
    group.await(group.leader().snapshot());
    List<String> calls = new ArrayList<>();
    group.stores("s1").snapshots = new ThrowingStore(group.stores("s1").snapshots, calls::add);
    restart("s1");
    assertThat(calls).contains("list").doesNotContain("open");
    assertThat(database("s1").text()).isEqualTo(commands(3));
  }

  @Rule("UN-72")
  @Bugs("S30-ignored")
  @Test
  void followerThatWasAwayRestoresLeadersSnapshotWithItsIndex() throws IOException {
    startWithThreeCommands("s1", "s2", "s3");
    String id = group.follower();
    crash(id);
    group.run(5_000);
    group.write(4, 9);
    SnapshotMeta meta = group.await(group.leader().snapshot());
    Raft follower = restart(id);
    group.write(10, 10);
    assertThat(group.await(follower.read(ReadLevel.LINEARIZABLE, database(id)::text)))
        .isEqualTo(commands(10));
    assertThat(database(id).restores).containsExactly(meta.getIndex());
  }

  @Test
  void databaseAheadOfLogAppliesNothingTwice() throws IOException {
    String id = followerAheadOfItsLog();
    crash(id);
    restart(id);
    group.write(6, 6);
    group.run(200);
    assertThat(database(id).text()).isEqualTo(commands(6));
  }

  @Test
  void linearizableReadOfDatabaseAheadOfLogWaitsForWritesThatItMissed() throws IOException {
    String id = followerAheadOfItsLog();
    crash(id);
    group.write(6, 6);
    group.lost = message -> message.getAppendEntries().getEntriesCount() > 0;
    var read = restart(id).read(ReadLevel.LINEARIZABLE, database(id)::text);
    group.run(20);
    assertThat(database(id).stored.index()).isGreaterThan(group.stores(id).log.lastIndex());
    assertThat(read).isNotDone();
    group.lost = message -> false;
    assertThat(group.await(read)).isEqualTo(commands(6));
  }

  @Test
  void databaseAheadOfLeadersSnapshotIsNotRestored() throws IOException {
    String id = followerAheadOfItsLog();
    SnapshotMeta meta = group.await(group.leader().snapshot());
    group.write(6, 6);
    group.run(100);
    crash(id);
    group.run(5_000);
    assertThat(restart(id).latestSnapshot()).contains(meta);
    assertThat(database(id).restores).isEmpty();
    assertThat(database(id).text()).isEqualTo(commands(6));
  }

  @Rule("UN-72")
  @Bugs("S30-view")
  @Test
  void snapshotAfterRestartWaitsUntilServerHasReachedCheckpoint() throws IOException {
    startWithThreeCommands("s1");
    group.await(group.leader().snapshot());
    group.write(4, 5);
    group.await(group.start("s1", database("s1")).snapshot());
    databases.clear();
    restart("s1");
    assertThat(database("s1").text()).isEqualTo(commands(5));
  }

  @Test
  void interruptedRestoreIsRepeatedAtStart() throws IOException {
    startWithThreeCommands("s1");
    SnapshotMeta meta = group.await(group.leader().snapshot());
    group.write(4, 5);
    database("s1").stored = Checkpoint.RESTORING;
    restart("s1");
    assertThat(database("s1").restores).containsExactly(meta.getIndex());
    assertThat(database("s1").text()).isEqualTo(commands(5));
  }

  @Rule("UN-73")
  @Bugs("S31-half")
  @Test
  void interruptedRestoreWithoutSnapshotStopsStart() {
    database("s1").stored = Checkpoint.RESTORING;
    assertThatIOException()
        .isThrownBy(() -> restart("s1"))
        .withMessageContaining("interrupted in a restore");
  }

  @Test
  void usersRestoreIsNotRepeatedWhenItsPartsAreReplayed() throws IOException {
    startWithThreeCommands("s1");
    group.leader().reloadConfig(new ReloadableConfig(1_000, Duration.ofHours(1), 1_000));
    SnapshotMeta meta = group.await(group.leader().snapshot());
    group.write(8, 9);
    long index;
    try (SnapshotSource source = group.stores("s1").snapshots.open(meta.getId())) {
      index = group.await(group.leader().restore(meta, source.stream(), Duration.ZERO)).index();
    }
    group.write(4, 4);
    group.stores("s1").snapshots = new Stores().snapshots;
    restart("s1");
    group.write(5, 5);
    assertThat(database("s1").restores).containsExactly(index);
    assertThat(database("s1").text()).isEqualTo(commands(5));
  }

  @Test
  void recoveredServerKeepsItsDatabase() throws IOException {
    startWithThreeCommands("s1", "s2", "s3");
    recoverAlone("s2");
    restart("s2");
    group.write(4, 4);
    assertThat(database("s2").text()).isEqualTo(commands(4));
  }

  @Rule("UN-73")
  @Bugs("S31-recovered")
  @Test
  void databaseWithEntriesThatRecoveryLostStopsServerUntilItIsReplaced() throws IOException {
    String id = followerAheadOfItsLog();
    crash(id);
    recoverAlone(id);
    assertThat(restart(id).stats().get("failure")).contains("has lost entries");
    assertThat(database(id).text()).isEqualTo(commands(5));
    databases.clear();
    restart(id);
    group.write(4, 4);
    assertThat(database(id).text()).isEqualTo(commands(4));
  }

  @Rule("UN-73")
  @Bugs("S31-copy")
  @Test
  void databaseBesideOldCopyOfDirectoryStopsServerAtEachStart() throws IOException {
    startWithThreeCommands("s1");
    Stores copy = new Stores();
    copy.stable.save(group.stores("s1").stable.load());
    copy.log.write(1, group.stores("s1").log.read(1, Long.MAX_VALUE));
    restart("s1");
    group.write(4, 9);
    group.stores.put("s1", copy);
    assertThat(restart("s1").stats().get("failure")).contains("has lost entries");
    assertThatIOException()
        .isThrownBy(() -> restart("s1"))
        .withMessageContaining("has lost entries");
  }

  /** The first refusal has the format of version 0.19. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "the state machine has stored its state up to index %d of term %d, but it has lost entries",
        "any other words [checkpoint=%d/%d]"
      })
  void storedRefusalHoldsUntilTheDatabaseIsReplaced(String format) throws IOException {
    startWithThreeCommands("s1");
    group.kill("s1");
    Checkpoint stored = database("s1").stored;
    String refusal = String.format(Locale.ROOT, format, stored.index(), stored.term());
    Stores stores = group.stores("s1");
    stores.stable.save(stores.stable.load().toBuilder().setRefused(refusal).build());
    assertThatIOException().isThrownBy(() -> restart("s1")).withMessage(refusal);

    databases.remove("s1");
    restart("s1");
    assertThat(database("s1").text()).isEqualTo(commands(3));
  }

  @Rule("UN-73")
  @Bugs("S31-database")
  @Test
  void databaseForWhichServerHasStoppedIsNotReplacedBySnapshotAfterRestart() throws IOException {
    List<String> ids = List.of("s1", "s2", "s3");
    String ahead = followerAheadOfItsLog();
    long lastLogged = group.stores(ahead).log.lastIndex();
    ids.forEach(this::crash);
    databases.keySet().retainAll(List.of(ahead));
    for (String id : ids) {
      Stores stores = group.stores(id);
      // Cuts off the last two commands, so that only the follower's database has them.
      stores.log.write(lastLogged, stores.log.read(lastLogged, 1));
      Raft.recoverCluster(
          stores.stable, stores.log, stores.snapshots, Configurations.ofVoters(ids));
      group.start(id, database(id));
    }
    group.run(1_000);
    assertThat(group.raft(ahead).stats().get("failure")).contains("has lost entries");
    crash(ahead);
    group.run(5_000);
    group.write(4, 9);
    group.await(group.leader().snapshot());

    Throwable refusal = catchThrowable(() -> restart(ahead));
    assertThat(database(ahead).text()).isEqualTo(commands(5));
    assertThat(refusal).hasMessageContaining("has lost entries");

    databases.remove(ahead);
    restart(ahead);
    assertThat(database(ahead).text()).isEqualTo(commands(9));
  }

  @Rule("UN-73")
  @Bugs("S31-directory")
  @Test
  void databaseBesideEmptiedDirectoryStopsStart() throws IOException {
    startWithThreeCommands("s1");
    group.stores.clear();
    assertThatIOException()
        .isThrownBy(() -> restart("s1"))
        .withMessageContaining("the directory was emptied");
  }

  @Test
  void databaseOfAnotherGroupStopsStartAndIsNotOverwritten() throws IOException {
    startWithThreeCommands("s2");
    crash("s2");
    startWithThreeCommands("s1");
    group.write(4, 9);
    group.await(group.leader().snapshot());
    assertThatIOException()
        .isThrownBy(() -> group.start("s1", database("s2")))
        .withMessageContaining("another server or group");
    assertThat(database("s2").text()).isEqualTo(commands(3));
  }

  @Test
  void groupFromSnapshotOfAnotherGroupRestoresOnlyAtFirstStart() throws IOException {
    startWithThreeCommands("s2");
    SnapshotMeta meta = group.await(group.leader().snapshot());
    crash("s2");
    Stores to = group.stores("s1");
    try (SnapshotSource source = group.stores("s2").snapshots.open(meta.getId())) {
      SnapshotBootstrap.bootstrap(
          to.stable, to.log, to.snapshots, Configurations.ofVoters(List.of("s1")), source);
    }
    restart("s1");
    restart("s1");
    group.write(4, 4);
    assertThat(database("s1").restores).containsExactly(meta.getIndex());
    assertThat(database("s1").text()).isEqualTo(commands(4));
  }

  @Test
  void checkpointWithOnlyAnIndexStopsStart() {
    database("s1").stored = new Checkpoint(7, 0, 0);
    assertThatIOException()
        .isThrownBy(() -> restart("s1"))
        .withMessageContaining("Store all three numbers");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void serverOfEarlierLessonResumesAndRefusesEmptiedDirectory(int lesson) throws IOException {
    if (lesson == 3) {
      bootstrap("s1", "s1");
    }
    startAndWrite(lesson, 1);
    startAndWrite(lesson, 2);
    assertThat(database("s1").text()).isEqualTo(commands(2));
    group.stores.clear();
    assertThatIOException()
        .isThrownBy(() -> startAndWrite(lesson, 3))
        .withMessageContaining("the directory was emptied");
  }

  private void startAndWrite(int lesson, int number) throws IOException {
    ManualHost host = new ManualHost(new SplittableRandom(number));
    RaftConfig config = RaftConfig.defaults("s1");
    Stores kept = group.stores("s1");
    AbstractReplicationNode node =
        lesson == 2
            ? ReplicationNode.start(
                ReplicationNode.Setup.reference(config, List.of("s1")),
                kept.stable,
                kept.log,
                database("s1"),
                host)
            : MembershipNode.start(
                MembershipNode.Setup.reference(config),
                kept.stable,
                kept.log,
                database("s1"),
                host);
    for (int millis = 0; millis < 1_000; millis++) {
      host.advance(1);
      host.settle();
    }
    var applied = node.apply(("command " + number).getBytes(UTF_8));
    host.settle();
    assertThat(applied).isCompleted();
  }
}
