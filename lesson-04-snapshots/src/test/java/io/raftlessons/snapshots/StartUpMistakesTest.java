package io.raftlessons.snapshots;

import static io.raftlessons.snapshots.StartUpRun.IDS;
import static io.raftlessons.snapshots.StartUpRun.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import ch.qos.logback.classic.Level;
import io.raftlessons.membership.CampaignLog;
import io.raftlessons.runtime.CapturedLog;
import io.raftlessons.snapshots.ManualCluster.Stores;
import io.raftlessons.snapshots.StartUpRun.Backup;
import io.raftlessons.snapshots.StartUpRun.Way;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests imports and recoveries beside servers that start in another way. */
class StartUpMistakesTest {
  @AutoClose private final CapturedLog log = new CapturedLog("io.raftlessons.membership").muted();

  private StartUpRun run = new StartUpRun(1, Backup.USUAL);

  private void lose(String from, Predicate<Envelope> which) {
    for (String to : IDS) {
      if (!to.equals(from)) {
        run.world.network().lose(from, to, which);
      }
    }
  }

  private void letOnlyServerACampaign() {
    lose("b", Envelope::hasPreVote);
    lose("c", Envelope::hasPreVote);
  }

  private void await(CompletableFuture<?> call) {
    run.world.runUntil(run.world.now() + 10 * SECOND, call::isDone);
    assertThat(call).isCompleted();
  }

  private void assertAllHaveBackup() {
    assertThat(run.text("a")).startsWith("backup\ncommand");
    assertThat(IDS).map(run::text).containsOnly(run.text("a"));
  }

  @Test
  void importerRefusesEmptyGroupAndBothSidesWarn() {
    for (Backup backup : List.of(Backup.USUAL, Backup.OF_RECOVERED_GROUP)) {
      log.clear();
      run = new StartUpRun(1, backup);
      run.start(Way.BOOTSTRAP_LISTED, "b", "c");
      run.write(3);
      run.start(Way.IMPORT_LISTED, "a");
      run.write(8);

      assertThat(run.text("a")).isEqualTo("backup\n");
      assertThat(log.warnings())
          .anyMatch(line -> line.matches("a refuses .*Keep all directories.*"))
          .anyMatch(line -> line.matches("leader . refuses .* of a: .*Keep all directories.*"))
          .noneMatch(line -> line.contains("new directory"));
    }
  }

  @Test
  void bootstrappedFollowersReceiveBackupWithoutIndex() {
    run = new StartUpRun(1, Backup.WITHOUT_INDEX);
    letOnlyServerACampaign();
    run.start(Way.IMPORT_LISTED, "a");
    run.start(Way.BOOTSTRAP_LISTED, "b", "c");
    run.write(4);

    assertAllHaveBackup();
  }

  @Test
  void bootstrappedFollowersWaitForImporterThatCrashesBeforeItHasSentTheBackup() {
    letOnlyServerACampaign();
    lose("a", Envelope::hasInstallSnapshot);
    run.start(Way.IMPORT_LISTED, "a");
    run.start(Way.BOOTSTRAP_LISTED, "b", "c");
    run.write(2);
    assertThat(run.raft("b").leader()).contains("a");
    run.crashAll();
    run.world.network().healAll();
    run.start(Way.DATA, "b", "c");
    run.write(4);

    run.start(Way.DATA, "a");
    run.write(4);

    assertAllHaveBackup();
  }

  @Test
  void lateImporterOfTheSameBackupJoins() {
    run.start(Way.IMPORT_LISTED, "a", "b");
    run.write(8);
    await(run.raft("a").snapshot());
    await(run.raft("b").snapshot());
    run.start(Way.IMPORT_LISTED, "c");
    run.write(3);

    assertAllHaveBackup();
    assertThat(log.warnings()).isEmpty();
  }

  @Test
  void serverOfAnEarlierImportOfTheSameBackupStaysApart() {
    run.start(Way.IMPORT_LISTED, "a", "b", "c");
    run.write(4);
    run.crashAll();
    run.start(Way.IMPORT_LISTED, "a", "b");
    run.write(4);
    run.start(Way.DATA, "c");
    run.write(3);

    assertThat(log.warnings()).anyMatch(line -> line.startsWith("c refuses "));
  }

  @Test
  void importersOfDifferentBackupsAdviseComparingThem() {
    try (CapturedLog campaigns = new CapturedLog(CampaignLog.class).muted().atLevel(Level.WARN)) {
      run.start(Way.IMPORT_LISTED, "a");
      run.start(Way.IMPORT_OTHER_BACKUP, "b");
      run.write(90);

      assertThat(campaigns.warnings())
          .allMatch(line -> line.contains("Keep all directories") && !line.contains("network"))
          .hasSize(2);
    }
  }

  /** Lets b and c commit commands while a is down. */
  private void writeWithoutServerA() {
    run.start(Way.BOOTSTRAP_LISTED, "a", "b", "c");
    run.write(4);
    run.world.crash("a");
    run.write(12);
  }

  private void recoverOnlyServerA() {
    run.crashAll();
    run.start(Way.RECOVER_LISTED, "a");
    run.start(Way.DATA, "b");
    run.write(4);
  }

  @Test
  void survivorThatWasNotRecoveredWarnsOnceOfItsDroppedEntries() {
    writeWithoutServerA();
    long firstLost = run.raft("a").indexes().commitIndex() + 1;
    recoverOnlyServerA();
    assertThat(log.warnings())
        .singleElement()
        .asString()
        .startsWith("b drops its entries " + firstLost + " to ");

    log.clear();
    await(run.raft("a").snapshot());
    run.start(Way.DATA, "c");
    run.write(3);

    assertThat(log.warnings()).singleElement().asString().startsWith("c drops its entries up to ");
    assertThat(IDS).map(run::text).containsOnly(run.text("a"));
  }

  @Test
  void survivorStopsIfRecoveryLacksEntriesOfItsSnapshot() {
    writeWithoutServerA();
    await(run.raft("b").snapshot());
    String all = run.text("b");
    recoverOnlyServerA();
    assertThat(run.raft("b").failure()).get().asString().contains("a was recovered without it");
    assertThatIOException()
        .isThrownBy(() -> run.reopen("b"))
        .withMessageContaining("a was recovered without it");

    run.crashAll();
    run.start(Way.RECOVER_ALONE, "b");
    run.write(3);

    assertThat(run.text("b")).startsWith(all + "command");
  }

  @Test
  void recoveryOfAllSurvivorsLogsNoWarning() {
    writeWithoutServerA();
    String all = run.text("b");
    run.crashAll();
    run.start(Way.RECOVER_LISTED, "a", "b", "c");
    run.write(4);

    assertThat(run.text("a")).startsWith(all);
    assertThat(log.warnings()).isEmpty();
  }

  @Test
  void recoveredServerStopsIfListedServersHaveFoundedAnotherGroup() {
    writeWithoutServerA();
    run.crashAll();
    run.start(Way.BOOTSTRAP_LISTED, "a", "c");
    run.write(4);
    run.start(Way.RECOVER_LISTED, "b");
    run.write(4);

    assertThat(run.raft("b").failure()).get().asString().contains("leads another group");
    assertThatIOException()
        .isThrownBy(() -> run.reopen("b"))
        .withMessageContaining("leads another group");
  }

  @Test
  void serverKeepsCommittedEntriesThatMajorityOnOldCopiesLacks() throws IOException {
    ManualCluster group = ManualCluster.running(3);
    String intact = group.follower();
    Map<String, Stores> copies = new TreeMap<>();
    for (String id : group.rafts.keySet()) {
      Stores copy = new Stores();
      copy.stable.save(group.stores(id).stable.load());
      copy.log.write(1, group.stores(id).log.read(1, Long.MAX_VALUE));
      copies.put(id, copy);
    }
    copies.remove(intact);
    group.write(1, 3);
    group.run(200);
    var entries = group.stores(intact).log.read(1, Long.MAX_VALUE);

    group.cutOff.add(intact);
    group.stores.putAll(copies);
    for (String id : copies.keySet()) {
      group.start(id);
    }
    group.run(1_000);
    group.cutOff.clear();
    group.run(1_000);

    assertThat(group.raft(intact).failure()).get().asString().contains("leader has another one");
    assertThatIOException()
        .isThrownBy(() -> group.start(intact))
        .withMessageContaining("Keep all directories");
    assertThat(group.stores(intact).log.read(1, Long.MAX_VALUE)).isEqualTo(entries);
  }

  @Test
  void recoveredServerFollowsLeaderWhoseDiskWasReplacedInItsAbsence() {
    run.start(Way.BOOTSTRAP_LISTED, "a", "b", "c");
    run.write(4);
    run.world.crash("a");
    lose("c", Envelope::hasPreVote);
    run.world.crash("c");
    run.start(Way.DATA, "c");
    run.write(3);
    await(run.raft("b").removeServer("a", 0, Duration.ZERO));
    await(run.raft("b").removeServer("c", 0, Duration.ZERO));
    run.world.crash("c");
    run.start(Way.EMPTY, "c");
    await(run.raft("b").addVoter("c", "c", 0, Duration.ZERO));
    run.crashAll();
    run.world.network().healAll();

    run.start(Way.RECOVER_LISTED, "a", "c");
    run.write(4);

    assertThat(run.text("a")).startsWith(run.text("b") + "command");
  }

  /** Follows "Compare two sides" in docs/embed/members.md. */
  @Test
  void recoveryByMistakeCanBeUndone() {
    writeWithoutServerA();
    String all = run.text("b");
    run.start(Way.RECOVER_ALONE, "a");
    run.write(4);
    assertThat(run.raft("b").failure())
        .get()
        .asString()
        .contains("Keep all directories")
        .doesNotContain("new directory");

    run.crashAll();
    run.start(Way.RECOVER_ALONE, "b");
    run.start(Way.EMPTY, "a");
    run.write(2);
    await(run.raft("b").addVoter("a", "a", 0, Duration.ZERO));

    assertThat(run.text("a")).startsWith(all);
  }
}
