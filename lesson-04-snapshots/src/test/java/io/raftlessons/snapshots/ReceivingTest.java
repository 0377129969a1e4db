package io.raftlessons.snapshots;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.course.Expectations.expectAtLeast;
import static io.raftlessons.snapshots.SnapshotsFixture.configuration;
import static io.raftlessons.snapshots.SnapshotsFixture.empty;
import static io.raftlessons.snapshots.SnapshotsFixture.entry;
import static io.raftlessons.snapshots.SnapshotsFixture.meta;
import static io.raftlessons.snapshots.SnapshotsFixture.start;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.CoreFixture;
import io.raftlessons.core.Effect.SendAfterSync;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.LogEffect;
import io.raftlessons.replication.LogWrite.ResetLog;
import io.raftlessons.snapshots.SnapshotEffect.Restore;
import io.raftlessons.snapshots.SnapshotEffect.StoreChunk;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope.BodyCase;
import io.raftlessons.wire.SnapshotMeta;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests how a follower receives a snapshot (Figure 13, receiver implementation). */
class ReceivingTest {
  private static final SnapshotMeta META = meta(9, 3);

  /** Returns the offset in the follower's answer. A silent follower endangers no data. */
  private static long answeredOffset(SnapshotsFixture f) {
    HarmlessFailure.throwIf(
        f.answers().isEmpty(),
        "The follower received a request and has nothing to write. It must answer with its offset.");
    return f.answer().getOffset();
  }

  private static SnapshotsFixture restored(SnapshotsFixture f, SnapshotMeta meta) {
    f.receiveWhole(meta);
    HarmlessFailure.throwIf(
        f.effects.of(Restore.class).isEmpty() && !f.saysInstalled(),
        "The follower has stored the last chunk of a snapshot that it needs. It must restore the snapshot.");
    f.expectSnapshot("The snapshot that it restores", f.only(Restore.class).meta(), meta);
    f.restored(meta);
    return f;
  }

  /** Figure 13, step 4: the follower answers each chunk. */
  @Points(2)
  @Exercise({"4.4", "4.3"})
  @Rule("UN-31")
  @Bugs("S01-progress")
  @Test
  void answerContainsNumberOfStoredBytes() {
    SnapshotsFixture f = empty();
    f.ask("s2", 4, META);
    f.expect("The offset in its answer", f.answer().getOffset(), 0);
    f.expect("The id in its answer", f.answer().getId(), META.getId());
    f.expect("The flag \"installed\" in its answer", f.answer().getInstalled(), false);
    f.install("s2", 4, META, 0, 3);
    f.expect("The number of its answers before the chunk is written", f.answers().size(), 0);
    f.stored();
    f.expect("The offset in its answer", f.answer().getOffset(), 3);
    f.install("s2", 4, META, 3, 3);
    StoreChunk second = f.only(StoreChunk.class);
    f.ask("s2", 4, META);
    f.expect(
        "The number of its answers while the second chunk is being written", f.answers().size(), 0);
    f.stored(second);
    f.expect("The offset in its answer", f.answer().getOffset(), 6);
    Entry[] log = LongStream.rangeClosed(1, 9).mapToObj(i -> entry(i, 3)).toArray(Entry[]::new);
    f.append(4, 0, 0, 9, log);
    f.ask("s2", 4, META);
    f.expect("The flag \"installed\" in its answer", f.answer().getInstalled(), true);
  }

  /** Figure 13, step 7: the log lacks the last entry of the snapshot. */
  @Points(1)
  @Exercise({"4.5", "4.3", "4.4"})
  @Rule("SN-7")
  @Bugs("S04-term")
  @Test
  void snapshotReplacesShorterLog() {
    SnapshotsFixture f = restored(empty(), META);
    f.expect("Its last index", f.log.lastIndex(), 9);
    f.expect("The term of its last entry", f.log.lastTerm(), 3);
    f.expectEffects(ResetLog.class, 1);
    f.expect("Its commitIndex", f.replication.commitIndex(), 9);
    f.expect("Its lastApplied", f.replication.lastApplied(), 9);
    f.append(4, 9, 3, 10, entry(10, 4));
    f.expect("Its last index", f.log.lastIndex(), 10);
    f.expectApplied(entry(10, 4));
    HarmlessFailure.throwIf(
        !f.snapshots.latest().equals(Optional.of(META)),
        "The follower has restored a snapshot. It must keep that snapshot as its newest one.");
  }

  /**
   * If the follower did not report the end of the restore, the leader would send the snapshot
   * again.
   */
  @Points(1)
  @Exercise({"4.5", "4.3", "4.4"})
  @Rule("UN-31")
  @Bugs("S01-ended")
  @Test
  void followerReportsAnInstalledSnapshotAndAcceptsTheNext() {
    SnapshotsFixture f = restored(empty(), META);
    f.expect("The flag \"installed\" in its answer", f.answer().getInstalled(), true);
    f.install("s2", 4, meta(20, 4), 0, 3);
    f.expect(
        "The number of its writes for this next snapshot",
        f.effects.of(StoreChunk.class).size(),
        1);
    SnapshotsFixture alone = start(1, 1).receiveWhole(META);
    alone.pass(10_000 * MS); // longer than an election timeout, so this server knows no leader
    alone.restored(META);
    alone.expect("The number of its answers while it knows no leader", alone.answers().size(), 0);
  }

  @Test
  void answerWaitsForDisk() {
    SnapshotsFixture f = restored(empty(), META);
    assertThat(f.answer().getInstalled()).isTrue();
    assertThat(f.effects.of(SendAfterSync.class)).hasSize(1);
  }

  /** Figure 13, step 8: the follower uses the configuration in the snapshot. */
  @Points(2)
  @Exercise({"4.5", "4.3", "4.4"})
  @Rule("SN-8")
  @Bugs("S07-install")
  @Test
  void configurationIsTakenFromSnapshot() {
    SnapshotMeta other =
        META.toBuilder()
            .setConfiguration(Configurations.ofVoters(List.of("s1", "s2", "s7")))
            .setConfigurationIndex(2)
            .build();
    SnapshotsFixture f = start(1, 1);
    f.append(2, 3, 1, 0, configuration(4, 2)); // this entry is never committed
    restored(f, other);
    f.expect("Its list of members", f.history.members(), List.of("s1", "s2", "s7"));
    f.expect("The index of its newest configuration", f.history.latestIndex(), 2);
    f.expect("The index of its committed configuration", f.history.committedIndex(), 2);
    checkRestoreThatEndsAfter(server -> server.pass(10_000 * MS), other);
    checkRestoreThatEndsAfter(SnapshotsFixture::lead, other);
  }

  /** Checks that a server adopts a snapshot even if it has no leader to answer any more. */
  private static void checkRestoreThatEndsAfter(
      Consumer<SnapshotsFixture> lossOfLeader, SnapshotMeta meta) {
    SnapshotsFixture f = start(1, 1, 3, 3, 3, 3, 3, 3).receiveWhole(meta);
    lossOfLeader.accept(f);
    f.restored(meta);
    f.expect("It follows no leader any more. Its lastApplied", f.replication.lastApplied(), 9);
    f.expect("Its list of members", f.history.members(), List.of("s1", "s2", "s7"));
  }

  /** Sessions and keys expire by log time, which must never go back. */
  @Points(1)
  @Exercise({"4.5", "4.3", "4.4"})
  @Rule("UN-45")
  @Bugs("S04-time")
  @Test
  void logTimeContinuesAfterSnapshot() {
    long time = 5_000; // the clock of this server says 1,000
    SnapshotsFixture f = restored(empty(), META.toBuilder().setTime(time).build());
    f.lead();
    expectAtLeast(
        "s1 restored a snapshot with the log time 5000, and became the leader. Its clock says 1000.",
        "The time of its first entry",
        f.log.get(10).getTime(),
        time);
  }

  /** Figure 13, step 6: the follower keeps the entries after the snapshot. */
  @Test
  void entriesAfterSnapshotAreKept() {
    SnapshotsFixture f = start(1, 3, 3);
    f.append(4, 4, 3, 0);
    restored(f, meta(3, 3));
    assertThat(f.log.lastIndex()).isEqualTo(4);
    assertThat(f.effects.of(ResetLog.class)).isEmpty();
    assertThat(f.history.members()).containsExactly("s1", "s2", "s3");
  }

  /** Figure 13, step 7: the follower deletes its whole log. */
  @Points(1)
  @Exercise({"4.5", "4.3", "4.4"})
  @Rule("SN-7")
  @Bugs("S04-term")
  @Test
  void conflictingLogIsDeleted() {
    SnapshotsFixture f = restored(start(1, 2, 2), meta(3, 3));
    f.expect("Its last index", f.log.lastIndex(), 3);
    f.expect("The term of its last entry", f.log.lastTerm(), 3);
    f.expectEffects(ResetLog.class, 1);
    SnapshotsFixture deposed = restored(start(2, 2, 2, 2, 2), meta(5, 3));
    deposed.expect("Its entry 5 had term 2. Its last index", deposed.log.lastIndex(), 5);
    SnapshotsFixture matching = restored(start(2, 2, 2, 3, 3), meta(5, 3));
    matching.expect("Its entry 5 had term 3. Its last index", matching.log.lastIndex(), 6);
  }

  /** Figure 13, step 5: the follower ignores a snapshot that ends before its commitIndex. */
  @Points(2)
  @Exercise("4.3")
  @Rule("SN-5")
  @Bugs("S01")
  @Test
  void olderSnapshotChangesNothing() {
    SnapshotsFixture f = start(1, 1, 1);
    f.append(4, 4, 1, 4);
    f.install("s2", 4, meta(3, 1), 0, 3);
    f.expectEffects(StoreChunk.class, 0);
    f.expect("Its commitIndex", f.replication.commitIndex(), 4);
    f.expect("Its last index", f.log.lastIndex(), 4);
    HarmlessFailure.throwIf(
        !f.saysInstalled(),
        "The follower has committed all entries of the snapshot. It must answer that the snapshot is installed.");
  }

  /** Figure 13, step 3: the follower writes each chunk at its offset. */
  @Points(2)
  @Exercise("4.3")
  @Rule("SN-3")
  @Bugs("S01-offset")
  @Test
  void onlyNextChunkIsWritten() {
    SnapshotsFixture f = empty();
    f.install("s2", 4, META, 3, 3);
    f.expect(
        "The number of its writes for a chunk after a gap",
        f.effects.of(StoreChunk.class).size(),
        0);
    boolean silentAfterGap = f.answers().isEmpty();
    f.answers().forEach(answer -> f.expect("The offset in its answer", answer.getOffset(), 0));
    f.install("s2", 4, META, 0, 3);
    StoreChunk first = f.writtenChunk();
    f.install("s2", 4, META, 0, 3);
    f.expect(
        "The number of its writes for a chunk that it is writing already",
        f.effects.of(StoreChunk.class).size(),
        0);
    f.stored(first);
    f.install("s2", 4, META, 0, 3);
    f.expect(
        "The number of its writes for a chunk that it has stored already",
        f.effects.of(StoreChunk.class).size(),
        0);
    HarmlessFailure.throwIf(
        answeredOffset(f) < 3,
        "The follower has stored 3 bytes, but its answer asks for some of them again.");
    f.expect("The offset in its answer", answeredOffset(f), 3);
    f.stored(first);
    HarmlessFailure.throwIf(
        silentAfterGap,
        "The follower received a chunk after a gap. It sent nothing, but should answer with its offset.");
    // A store reports each write once, so a mistake here cannot endanger data.
    HarmlessFailure.throwIf(
        !f.answers().isEmpty(),
        "The store reported the same write twice. The follower answered again, but should ignore the second report.");
  }

  /** Figure 13, step 2: the follower starts a new file for each snapshot. */
  @Points(2)
  @Exercise({"4.3", "4.4"})
  @Rule("SN-2")
  @Bugs("S01-mixed")
  @Test
  void otherSnapshotStartsFromBeginning() {
    SnapshotsFixture switched = afterChunkOfOlderSnapshot();

    SnapshotsFixture f = empty();
    f.install("s2", 4, META, 0, 3);
    StoreChunk ofTheFirst = f.writtenChunk();
    SnapshotMeta newer = meta(12, 4);
    f.ask("s2", 4, newer);
    boolean silent = f.answers().isEmpty();
    f.answers()
        .forEach(
            answer ->
                f.expect(
                    "The offset in its answer about this new snapshot", answer.getOffset(), 0));
    f.stored(ofTheFirst);
    f.ask("s2", 4, newer);
    f.expect("Its offset, after a write for an earlier snapshot,", answeredOffset(f), 0);
    f.install("s2", 4, newer, 0, 3);
    f.writtenChunk();
    f.stored();
    f.ask("s3", 5, newer.toBuilder().setId("taken-by-s3").build());
    f.expect("Its offset for this other snapshot with the same index", answeredOffset(f), 0);
    HarmlessFailure.throwIf(
        silent,
        "The leader asked about a newer snapshot. The follower must answer with the offset 0.");
    switched.install("s3", 5, meta(7, 3), 0, 3);
    switched.writtenChunk();
  }

  /** Returns a follower whose new leader sends an older snapshot than its previous leader did. */
  private static SnapshotsFixture afterChunkOfOlderSnapshot() {
    SnapshotsFixture f = empty();
    f.install("s2", 4, META, 0, 3);
    f.stored(f.writtenChunk());
    f.install("s3", 5, meta(7, 3), 3, 3);
    f.expect(
        "Its bytes 0 to 2 belong to another snapshot. The number of its writes",
        f.effects.of(StoreChunk.class).size(),
        0);
    f.expect("The flag \"installed\" in its answer", f.saysInstalled(), false);
    return f;
  }

  /** The next leader has the same snapshot, so it sends no byte again. */
  @Test
  void nextLeaderContinuesSameSnapshot() {
    SnapshotsFixture f = empty();
    f.install("s2", 4, META, 0, 3);
    f.stored();
    f.ask("s3", 5, META);
    assertThat(f.answer().getOffset()).isEqualTo(3);
    f.ask("s3", 5, META.toBuilder().setChecksum(8).build());
    assertThat(f.answer().getOffset()).isZero();
  }

  @Test
  void snapshotThatCannotBeStoredStartsFromBeginning() {
    SnapshotsFixture f = empty();
    f.install("s2", 4, META, 0, 3);
    f.stored();
    f.install("s2", 4, META, 3, 3);
    StoreChunk lost = f.only(StoreChunk.class);
    f.step(s -> f.snapshots.storeFailed(s, lost));
    assertThat(f.answer().getNotStored()).isEqualTo(META.getId());
    assertThat(f.answer().getId()).as("snapshot id").isEmpty();
    f.ask("s2", 4, META);
    assertThat(f.answer().getOffset()).isZero();
  }

  /** Figure 13, step 5: the log has all entries of the snapshot before the last chunk is stored. */
  @Points(2)
  @Exercise({"4.4", "4.3"})
  @Rule("SN-5")
  @Bugs("S01-overtaken")
  @Test
  void snapshotOvertakenByLogIsNotRestored() {
    SnapshotsFixture f = start(1, 1);
    StoreChunk last = f.receiveUpToLastWrite(meta(5, 4));
    f.append(4, 3, 1, 6, entry(4, 4), entry(5, 4), entry(6, 4));
    f.stored(last);
    f.expectEffects(Restore.class, 0);
    f.expect("Its commitIndex", f.replication.commitIndex(), 6);
    checkOvertakenSnapshotThatIsIncomplete();
    checkOvertakenSnapshotThatIsNotTheNewest();
    HarmlessFailure.throwIf(
        !f.snapshots.latest().equals(Optional.of(meta(5, 4))),
        "The log has overtaken a complete snapshot. The follower must keep it as its newest snapshot.");

    SnapshotsFixture level = start(1, 1);
    StoreChunk end = level.receiveUpToLastWrite(meta(5, 4));
    level.append(4, 3, 1, 5, entry(4, 4), entry(5, 4));
    level.stored(end);
    HarmlessFailure.throwIf(
        !level.effects.of(Restore.class).isEmpty(),
        "The follower has committed entry 5, and restores a snapshot that ends at entry 5. It must only keep the snapshot.");
    SnapshotsFixture behind = start(1, 1);
    StoreChunk needed = behind.receiveUpToLastWrite(meta(5, 4));
    behind.append(4, 3, 1, 4, entry(4, 4));
    behind.stored(needed);
    HarmlessFailure.throwIf(
        behind.effects.of(Restore.class).isEmpty(),
        "The follower's log ends at entry 4, and it has stored a snapshot up to entry 5. It must restore the snapshot.");
  }

  private static void checkOvertakenSnapshotThatIsIncomplete() {
    SnapshotsFixture f = start(1, 1);
    f.install("s2", 4, meta(5, 4), 0, 3);
    StoreChunk first = f.writtenChunk();
    f.append(4, 3, 1, 6, entry(4, 4), entry(5, 4), entry(6, 4));
    f.stored(first);
    assertThat(f.snapshots.latest().isPresent())
        .withFailMessage(
            f.got()
                + "\nIt keeps that snapshot as its newest one, but should not, because it has only 3 of the 7 bytes.")
        .isFalse();
  }

  private static void checkOvertakenSnapshotThatIsNotTheNewest() {
    SnapshotsFixture f = start(1, 1);
    StoreChunk last = f.receiveUpToLastWrite(meta(5, 4));
    f.append(4, 3, 1, 6, entry(4, 4), entry(5, 4), entry(6, 4));
    f.step(s -> f.replication.applied(s, 6));
    SnapshotMeta own = f.take();
    f.stored(last);
    f.expect(
        "It took a snapshot of its own during that write. Its newest snapshot",
        f.snapshots.latest().map(SnapshotMeta::getId).orElse(""),
        own.getId());
  }

  /**
   * Figure 13, step 8: the state machine must not get the same entries both in the snapshot and
   * from the log. If it did, a counter would count these entries twice.
   */
  @Points(3)
  @Exercise({"4.4", "4.3"})
  @Rule({"SN-8", "UN-33"})
  @Bugs("B35-restoring")
  @Test
  void noEntryIsAppliedDuringRestore() {
    SnapshotsFixture f = start(1, 1).receiveWhole(meta(5, 4));
    f.install("s2", 4, meta(12, 4), 0, 3);
    f.expect(
        "The number of its writes for another snapshot during a restore",
        f.effects.of(StoreChunk.class).size(),
        0);
    f.append(4, 3, 1, 6, entry(4, 4), entry(5, 4), entry(6, 4));
    f.expect(
        "The number of times that it applies entries during a restore",
        f.effects.of(LogEffect.Apply.class).size(),
        0);
    f.restored(meta(5, 4));
    HarmlessFailure.throwIf(
        f.effects.of(LogEffect.Apply.class).isEmpty(),
        "The restore has ended at entry 5, and entry 6 is committed. The follower must apply entry 6.");
    f.expectApplied(entry(6, 4));
  }

  @Test
  void noOtherSnapshotIsStoredDuringRestore() {
    SnapshotsFixture f = empty().receiveWhole(META);
    f.install("s2", 4, meta(12, 4), 0, 3);
    assertThat(f.effects.of(StoreChunk.class)).isEmpty();
    f.restored(META);
    assertThat(f.replication.commitIndex()).isEqualTo(9);
  }

  @Test
  void snapshotMessagesResetElectionTimer() {
    SnapshotsFixture f = start(1, 1);
    for (int i = 0; i < 20; i++) {
      f.pass(40 * MS);
      f.ask("s2", 4, META);
    }
    assertThat(f.core.leader()).isEqualTo("s2");
    assertThat(f.core.currentTerm()).isEqualTo(4);
  }

  /** Figure 13, step 1: the follower refuses a request from an earlier term. */
  @Test
  void formerLeaderIsRefused() {
    SnapshotsFixture f = start(1, 1);
    f.append(5, 3, 1, 0);
    f.install("s3", 4, META, 0, 3);
    assertThat(f.effects.of(StoreChunk.class)).isEmpty();
    assertThat(CoreFixture.sent(f.effects, BodyCase.INSTALL_SNAPSHOT_REPLY).get(0).getTerm())
        .isEqualTo(5);
    assertThat(f.answer().getInstalled()).isFalse();
  }

  @Test
  void emptySnapshotIsRestored() {
    SnapshotMeta nothing = META.toBuilder().setSize(0).build();
    SnapshotsFixture f = empty();
    f.ask("s2", 4, nothing);
    f.stored();
    assertThat(f.only(Restore.class).meta()).isEqualTo(nothing);
  }
}
