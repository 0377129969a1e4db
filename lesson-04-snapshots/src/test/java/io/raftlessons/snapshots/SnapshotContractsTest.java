package io.raftlessons.snapshots;

import static io.raftlessons.core.CoreFixture.message;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.snapshots.SnapshotsFixture.CONTENT;
import static io.raftlessons.snapshots.SnapshotsFixture.configuration;
import static io.raftlessons.snapshots.SnapshotsFixture.entry;
import static io.raftlessons.snapshots.SnapshotsFixture.meta;
import static io.raftlessons.snapshots.SnapshotsFixture.start;

import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipEffect.ConfigurationChanged;
import io.raftlessons.replication.LogEffect;
import io.raftlessons.snapshots.SnapshotEffect.LoadChunk;
import io.raftlessons.snapshots.SnapshotEffect.Restore;
import io.raftlessons.snapshots.SnapshotEffect.StoreChunk;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.InstallSnapshotReply;
import io.raftlessons.wire.SnapshotMeta;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the cases in the comments of {@link AbstractSnapshots} that a solution easily misses. */
class SnapshotContractsTest {
  @Points(1)
  @Exercise({"4.2", "4.1"})
  @Rule("UN-31")
  @Bugs("S20")
  @Test
  void transferBeginsWithAQuestionAndNeedsASnapshot() {
    SnapshotsFixture f = start(1, 1, 1).leadWithSnapshot();
    String got = "Leader s1 has deleted entries that s2 needs.";
    expect(
        got,
        "The number of bytes in each InstallSnapshot that s1 sent",
        f.installs().stream().map(install -> install.getData().size()).toList(),
        List.of(0));
    expect(
        got,
        "The number of chunks that s1 reads before s2 answers",
        f.effects.of(LoadChunk.class).size(),
        0);
    SnapshotsFixture without = start(1, 1, 1);
    without.lead();
    String outcome = "no exception";
    try {
      without.step(step -> without.snapshots.fellBehind(step, "s2"));
    } catch (IllegalStateException e) {
      outcome = "an IllegalStateException";
    }
    expect(
        "s2 needs deleted entries, and leader s1 has no snapshot.",
        "The result of fellBehind",
        outcome,
        "an IllegalStateException");
  }

  @Points(1)
  @Exercise({"4.2", "4.1"})
  @Rule("UN-31")
  @Bugs("S21")
  @Test
  void transferEndsWhenTheSnapshotIsInstalled() {
    SnapshotsFixture f = start(1, 1, 1).leadWithSnapshot();
    SnapshotMeta meta = f.snapshots.latest().orElseThrow();
    InstallSnapshotReply reply =
        InstallSnapshotReply.newBuilder()
            .setId(meta.getId())
            .setOffset(CONTENT.size())
            .setInstalled(true)
            .build();
    Envelope answer =
        message("s2", f.core.currentTerm(), Envelope.newBuilder().setInstallSnapshotReply(reply));
    f.step(
        step -> {
          f.snapshots.onMessage(step, answer);
          // The end of a step also removes transfers, which would hide the mistake.
          expect(
              "s2 answered that it has installed the snapshot.",
              "The list of followers with a running transfer after onReply",
              f.snapshots.sending().keySet(),
              List.of());
        });
    f.replies("s2", meta, 3, false);
    expect(
        "s2 has installed the snapshot. Then one of its earlier answers arrived again.",
        "The number of chunks that s1 reads",
        f.effects.of(LoadChunk.class).size(),
        0);
    f.step(step -> f.snapshots.chunkLoaded(step, "s2", meta, 0, CONTENT.substring(0, 3)));
    expect(
        "s2 has installed the snapshot. Then s1 finished reading a chunk for s2.",
        "The number of chunks that s1 sent",
        f.installs().size(),
        0);
    checkThatOnlyOneOfTwoTransfersEnds();
  }

  private static void checkThatOnlyOneOfTwoTransfersEnds() {
    SnapshotsFixture f = SnapshotsFixture.withNonvoter().leadWithSnapshot();
    SnapshotMeta meta = f.snapshots.latest().orElseThrow();
    f.replies("s4", meta, CONTENT.size(), true);
    String got = "s2 and the nonvoter s4 both needed a snapshot, and only s4 has installed it.";
    expect(got, "The matchIndex of s2", f.replication.progress("s2").matchIndex(), 0);
    expect(got, "The matchIndex of s4", f.replication.progress("s4").matchIndex(), meta.getIndex());
    expect(
        got,
        "The list of followers with a running transfer",
        f.snapshots.sending().keySet(),
        List.of("s2"));
  }

  @Points(1)
  @Exercise("4.3")
  @Rule("SN-5")
  @Bugs("S22")
  @Test
  void snapshotThatEndsAtTheCommitIndexIsNotReceived() {
    SnapshotsFixture behind = start(1, 1, 1);
    behind.append(4, 3, 1, 3);
    behind.install("s2", 4, meta(4, 2), 0, 3);
    behind.expect("The flag \"installed\" in its answer", behind.saysInstalled(), false);
    SnapshotsFixture f = start(1, 1, 1);
    f.append(4, 4, 1, 4);
    f.install("s2", 4, meta(4, 1), 0, 3);
    HarmlessFailure.throwIf(
        f.answers().stream().noneMatch(answer -> answer.getInstalled()),
        "s1 has committed entry 4, and got a chunk of a snapshot that ends at entry 4. It lets the leader go on, but should answer that the snapshot is installed.");
  }

  @Points(1)
  @Exercise("4.3")
  @Rule("UN-33")
  @Bugs("S23")
  @Test
  void runningWriteAndRunningRestoreAreNotDisturbed() {
    SnapshotsFixture restoring = start(1, 1);
    restoring.receiveWhole(meta(5, 4));
    boolean restores = !restoring.effects.of(Restore.class).isEmpty();
    restoring.install("s2", 4, meta(12, 4), 0, 3);
    if (restores) {
      expect(
          "s1 restores a snapshot, and got a chunk of a newer one.",
          "The number of chunks that s1 writes",
          restoring.effects.of(StoreChunk.class).size(),
          0);
      checkLateChunkDuringRestore(meta(5, 4));
      checkLateChunkDuringRestore(meta(2, 1));
    }
    SnapshotsFixture writing = start(1, 1);
    writing.install("s2", 4, meta(5, 4), 0, 3);
    writing.ask("s2", 4, meta(5, 4));
    HarmlessFailure.throwIf(
        !writing.answers().isEmpty(),
        "The leader asked for the offset while s1 was writing a chunk. s1 answered, but should leave the answer to chunkStored.");
  }

  /** Checks that a late chunk does not make the follower forget its running restore. */
  private static void checkLateChunkDuringRestore(SnapshotMeta late) {
    SnapshotsFixture f = start(1, 1);
    f.append(4, 3, 1, 2);
    f.receiveWhole(meta(5, 4));
    f.install("s2", 4, late, 0, 3);
    String got =
        "s1 has commitIndex 2, and restores a snapshot up to entry 5.\n"
            + "It got a late chunk of the snapshot up to entry "
            + late.getIndex();
    String subject = "The number of chunks that s1 writes during the restore";
    expect(got + ".", subject, f.effects.of(StoreChunk.class).size(), 0);
    f.install("s2", 4, meta(12, 4), 0, 3);
    expect(
        got + ", and then a chunk of a newer one.",
        subject,
        f.effects.of(StoreChunk.class).size(),
        0);
  }

  @Points(1)
  @Exercise({"4.4", "4.3"})
  @Rule("UN-31")
  @Bugs("S24")
  @Test
  void chunkOfAnEndedTransferIsIgnored() {
    SnapshotsFixture f = start(1, 1);
    f.install("s2", 4, meta(5, 4), 0, 3);
    StoreChunk chunk = f.writtenChunk();
    f.step(step -> f.snapshots.storeFailed(step, chunk));
    String situation =
        "A transfer to s1 has ended. Then the disk reported a chunk of this transfer as stored.";
    try {
      f.step(step -> f.snapshots.chunkStored(step, chunk));
    } catch (NullPointerException e) {
      throw new AssertionError(
          situation + "\ns1 threw a NullPointerException, but should ignore the chunk.", e);
    }
    expect(situation, "The number of answers that s1 sent", f.answers().size(), 0);
    checkLateWriteOfReplacedSnapshot();
  }

  /** Lets the first of two running writes end, which belongs to a replaced transfer. */
  private static void checkLateWriteOfReplacedSnapshot() {
    SnapshotsFixture f = start(1, 1);
    f.install("s2", 4, meta(9, 3), 0, 3);
    StoreChunk late = f.writtenChunk();
    SnapshotMeta newer = meta(12, 4);
    f.install("s2", 4, newer, 0, 3);
    f.stored(late);
    f.answers().stream()
        .filter(answer -> answer.getId().equals(newer.getId()))
        .forEach(
            answer ->
                f.expect(
                    "A newer snapshot has replaced that one. The offset in its answer about the newer one",
                    answer.getOffset(),
                    0));
  }

  @Points(1)
  @Exercise({"4.5", "4.3", "4.4"})
  @Rule("SN-8")
  @Bugs("S25")
  @Test
  void configurationOfTheSnapshotIsUsedBeforeTheCommit() {
    SnapshotMeta meta =
        meta(9, 3).toBuilder()
            .setConfiguration(Configurations.ofVoters(List.of("s1", "s2", "s7")))
            .setConfigurationIndex(2)
            .build();
    SnapshotsFixture f = start(1, 1);
    f.append(2, 3, 1, 0, configuration(4, 2));
    f.receiveWhole(meta);
    f.step(step -> f.snapshots.restored(step, meta));
    List<String> order =
        f.effects.list().stream()
            .filter(e -> e instanceof ConfigurationChanged || e instanceof LogEffect.Committed)
            .map(e -> e instanceof ConfigurationChanged ? "use its configuration" : "commit")
            .toList();
    expect(
        "s1 restored a snapshot whose configuration differs from that in its log.",
        "The first thing that s1 did with the snapshot",
        order.isEmpty() ? "" : order.get(0),
        "use its configuration");
  }

  @Points(1)
  @Exercise({"4.5", "4.3", "4.4"})
  @Rule("UN-31")
  @Bugs("S26")
  @Test
  void serverThatLeadsAfterTheRestoreSendsNoAnswer() {
    SnapshotsFixture f = start(1, 1);
    f.receiveWhole(meta(5, 4));
    f.append(4, 3, 1, 0, entry(4, 4), entry(5, 4));
    f.lead();
    f.step(step -> f.snapshots.restored(step, meta(5, 4)));
    expect(
        "s1 became the leader while it restored a snapshot. Then the restore ended.",
        "The number of answers that s1 sent",
        f.answers().size(),
        0);
  }
}
