package io.raftlessons.snapshots;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.course.Expectations.expectAtMost;
import static io.raftlessons.snapshots.SnapshotsFixture.CONTENT;
import static io.raftlessons.snapshots.SnapshotsFixture.start;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.CoreFixture;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.replication.LogWrite.TrimLog;
import io.raftlessons.replication.Progress;
import io.raftlessons.snapshots.SnapshotEffect.LoadChunk;
import io.raftlessons.snapshots.SnapshotEffect.TakeAnother;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import io.raftlessons.wire.InstallSnapshot;
import io.raftlessons.wire.SnapshotMeta;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a leader sends a snapshot to a follower that is too far behind (Figure 13). */
class SendingTest {
  private static final long PATIENCE = CoreFixture.T;

  private final SnapshotsFixture f = start(1, 1, 1).leadWithSnapshot();
  private final SnapshotMeta meta = f.snapshots.latest().orElseThrow();

  private InstallSnapshot onlyInstall() {
    f.expect("The number of InstallSnapshot messages that it sends", f.installs().size(), 1);
    return f.installs().get(0);
  }

  @Test
  void snapshotShortensLog() {
    SnapshotsFixture one = start(1, 1, 1).leadWithSnapshot();
    assertThat(one.effects.of(TrimLog.class)).containsExactly(new TrimLog(one.log.lastIndex()));
    assertThat(one.log.boundary()).isEqualTo(one.log.lastIndex());
  }

  @Test
  void trailingEntriesAreKept() {
    SnapshotsFixture one = start(1, 1, 1).leadWithSnapshot();
    // Another server leads and has more entries.
    one.append(9, one.log.lastIndex(), one.log.lastTerm(), 0);
    long last = one.log.lastIndex();
    one.append(
        9,
        last,
        one.log.lastTerm(),
        last + 2,
        SnapshotsFixture.entry(last + 1, 9),
        SnapshotsFixture.entry(last + 2, 9));
    one.replicate("s3");
    one.step(s -> one.replication.applied(s, last + 2));
    one.taken(SnapshotsFixture.meta(last + 2, 9), 1);
    assertThat(one.log.boundary()).isEqualTo(last + 1);
  }

  @Test
  void followerFarBehindIsAskedForItsOffset() {
    assertThat(onlyInstall().getMeta()).isEqualTo(meta);
    assertThat(onlyInstall().getData().isEmpty()).isTrue();
  }

  @Test
  void leaderSendsNextChunkAfterEachAnswer() {
    StringBuilder got = new StringBuilder();
    for (int offset = 0; offset < CONTENT.size(); offset += 3) {
      f.replies("s2", meta, offset, false);
      assertThat(f.only(LoadChunk.class).offset()).isEqualTo(offset);
      f.loaded();
      got.append(onlyInstall().getData().toStringUtf8());
    }
    assertThat(got.toString()).isEqualTo(CONTENT.toStringUtf8());
    f.replies("s2", meta, CONTENT.size(), false);
    assertThat(f.effects.of(LoadChunk.class))
        .as("reads when the follower has the whole snapshot and restores it")
        .isEmpty();
    f.replies("s2", meta, CONTENT.size(), true);
    assertThat(f.replication.progress("s2").matchIndex()).isEqualTo(meta.getIndex());
    assertThat(f.snapshots.sending()).isEmpty();
    List<AppendEntries> probes =
        CoreFixture.sent(f.effects, BodyCase.APPEND_ENTRIES).stream()
            .filter(m -> m.getTo().equals("s2"))
            .map(Envelope::getAppendEntries)
            .toList();
    assertThat(probes).hasSize(1);
    assertThat(probes.get(0).getPrevLogIndex()).isEqualTo(meta.getIndex());
  }

  /**
   * The leader has taken a newer snapshot since the transfer began. The newer snapshot contains an
   * entry that the follower lacks.
   */
  @Points(2)
  @Exercise({"4.2", "4.1"})
  @Rule({"LD-3", "UN-21"})
  @Bugs({"B31-end", "B31-late"})
  @Test
  void matchIndexIsEndOfSentSnapshot() {
    grow(f);
    f.take();
    f.replies("s2", SnapshotsFixture.meta(2, 1), CONTENT.size(), true);
    f.expect("The matchIndex of s2", f.replication.progress("s2").matchIndex(), 0);
    f.replies("s2", meta, 3, false);
    f.expect("The matchIndex of s2", f.replication.progress("s2").matchIndex(), 0);
    // A follower that has all bytes answers only after its restore, so this answer is made up.
    f.replies("s2", meta, CONTENT.size(), false);
    boolean endedEarly = f.replication.progress("s2").matchIndex() > 0;
    f.replies("s2", meta, CONTENT.size(), true);
    HarmlessFailure.throwIf(
        f.replication.progress("s2").matchIndex() < meta.getIndex(),
        "s2 has installed the snapshot. The leader must raise its matchIndex to the end of that snapshot.");
    f.expect("The matchIndex of s2", f.replication.progress("s2").matchIndex(), meta.getIndex());
    HarmlessFailure.throwIf(
        endedEarly,
        "s2 answered that it has all bytes. The leader ended the transfer, but should wait for the flag \"installed\".");
  }

  @Test
  void transferContinuesAtOffsetOfFollower() {
    f.replies("s2", meta, 5, false);
    assertThat(f.only(LoadChunk.class).offset()).isEqualTo(5);
  }

  /** The request, a chunk or an answer may get lost. The follower would then wait for ever. */
  @Points(1)
  @Exercise({"4.2", "4.1"})
  @Rule("UN-31")
  @Bugs("B31")
  @Test
  void requestWithoutAnswerIsRepeated() {
    f.replies("s2", meta, 0, false);
    f.loaded();
    f.pass(PATIENCE - MS);
    expect(
        "s1 sent a chunk, and s2 has not answered for 1 ms less than an election timeout.",
        "The number of repeated requests",
        f.installs().size(),
        0);
    f.pass(MS);
    expect(
        "s1 sent a chunk, and s2 has not answered for an election timeout.",
        "The number of repeated requests",
        f.installs().size(),
        1);
    f.expect("The number of bytes in its repeated request", onlyInstall().getData().size(), 0);
    f.replies("s2", meta, 3, false);
    f.expect("The offset of the chunk that it reads", f.only(LoadChunk.class).offset(), 3);
    f.loaded();
    f.replies("s2", meta, 0, false);
    f.expect("The offset of the chunk that it reads", f.only(LoadChunk.class).offset(), 0);
  }

  @Test
  void timerIsSetForRepeatedRequest() {
    assertThat(f.effects.wakeAt()).isLessThanOrEqualTo(f.now + PATIENCE);
  }

  @Test
  void duplicateAnswerSendsNoSecondChunk() {
    f.replies("s2", meta, 0, false);
    f.replies("s2", meta, 0, false);
    assertThat(f.effects.of(LoadChunk.class)).isEmpty();
  }

  @Test
  void answerAboutOtherSnapshotIsIgnored() {
    f.replies("s2", SnapshotsFixture.meta(2, 1), 7, true);
    assertThat(f.replication.progress("s2").state()).isEqualTo(Progress.State.SNAPSHOT);
    assertThat(f.snapshots.sending()).containsKey("s2");
  }

  @Test
  void missingSnapshotIsSentAgainAfterPause() {
    f.replies("s2", meta, 3, false);
    LoadChunk load = f.only(LoadChunk.class);
    f.step(s -> f.snapshots.chunkMissing(s, "s2", load.meta()));
    assertThat(f.installs()).as("messages directly after the snapshot could not be read").isEmpty();
    assertThat(f.snapshots.sending()).containsEntry("s2", new Snapshots.Sending(meta, 0));
    f.pass(PATIENCE);
    assertThat(onlyInstall().getMeta()).isEqualTo(meta);
  }

  @Test
  void sendingRateIsLimited() {
    SnapshotConfig slow = new SnapshotConfig(100, Duration.ofSeconds(1), 0, 3, 100);
    SnapshotsFixture one = start(slow, 1, 1, 1).leadWithSnapshot();
    SnapshotMeta its = one.snapshots.latest().orElseThrow();
    one.replies("s2", its, 0, false);
    one.loaded();
    one.replies("s2", its, 3, false);
    assertThat(one.effects.of(LoadChunk.class))
        .as("reads before the limit of 100 bytes per second allows them")
        .isEmpty();
    assertThat(one.effects.wakeAt()).isLessThanOrEqualTo(one.now + 30 * MS);
    one.pass(29 * MS);
    assertThat(one.effects.of(LoadChunk.class)).isEmpty();
    one.pass(MS);
    assertThat(one.effects.of(LoadChunk.class)).hasSize(1);
  }

  @Test
  void deposedLeaderStopsSending() {
    f.append(f.core.currentTerm() + 1, 0, 0, 0);
    assertThat(f.snapshots.sending()).isEmpty();
  }

  /** The leader has read the chunk for an earlier transfer. */
  @Points(2)
  @Exercise({"4.2", "4.1"})
  @Rule("UN-31")
  @Bugs("S08")
  @Test
  void chunkOfEarlierTransferIsNotSent() {
    f.replies("s2", meta, 3, false);
    LoadChunk late = f.only(LoadChunk.class);
    f.refuses("s2", meta); // the disk of s2 is full, so the transfer starts again
    f.pass(PATIENCE);
    f.replies("s2", meta, 0, false);
    f.only(LoadChunk.class);
    f.loaded(late);
    f.expect("s2 expects byte 0, so the number of chunks that s1 sends", f.installs().size(), 0);
    f.append(f.core.currentTerm() + 1, 0, 0, 0);
    f.leadWithSnapshot();
    expect(
        "s1 leads again, and s2 needs entries that s1 has deleted.",
        "The list of followers that get a snapshot",
        f.snapshots.sending().keySet().stream().filter("s2"::equals).toList(),
        List.of("s2"));
    f.loaded(late);
    f.expect(
        "That read began in an earlier term, so the number of chunks that s1 sends",
        f.installs().size(),
        0);
    checkAnswerAndChunkOfOtherSnapshot();
  }

  private static void checkAnswerAndChunkOfOtherSnapshot() {
    SnapshotsFixture leader = start(1, 1, 1).leadWithSnapshot();
    SnapshotMeta earlier = SnapshotsFixture.meta(2, 1);
    leader.replies("s2", earlier, 3, false);
    leader.expectEffects(LoadChunk.class, 0);
    leader.replies("s2", leader.snapshots.latest().orElseThrow(), 0, false);
    leader.loaded(new LoadChunk("s2", earlier, 0, 3));
    leader.expect("The number of chunks that it sends", leader.installs().size(), 0);
  }

  /**
   * If the leader deleted the entries after this snapshot, the follower would need another snapshot
   * at once.
   */
  @Points(3)
  @Exercise("4.1")
  @Rule("UN-30")
  @Bugs("B31-queue")
  @Test
  void logAfterSentSnapshotIsKept() {
    grow(f);
    f.take();
    if (f.log.boundary() > meta.getIndex()) {
      f.expect("The last entry that it has deleted", f.log.boundary(), meta.getIndex());
    }
    List<Compaction> cases =
        List.of(
            new Compaction(60, 10, 60),
            new Compaction(85, 10, 80),
            new Compaction(85, 2, 85),
            new Compaction(95, 0, 90));
    for (Compaction each : cases) {
      expectAtMost(
          each.situation(),
          "The last entry that s1 has deleted",
          lastDeleted(each),
          each.deletable());
    }
    checkSnapshotThatIsFinishedAfterANewerOne();
    HarmlessFailure.throwIf(
        f.log.boundary() < meta.getIndex(),
        "The leader keeps entries that are in the snapshot which it sends. It must delete them.");
    for (Compaction each : cases) {
      HarmlessFailure.throwIf(
          lastDeleted(each) < each.deletable(),
          each.situation() + "\ns1 keeps entry " + each.deletable() + ", but should delete it.");
    }
  }

  /** An older snapshot is useless as a fallback without the log after its last entry. */
  private static void checkSnapshotThatIsFinishedAfterANewerOne() {
    SnapshotsFixture follower = start(1, 1, 1, 1, 1);
    follower.append(4, 6, 1, 6);
    follower.step(s -> follower.replication.applied(s, 6));
    follower.taken(SnapshotsFixture.meta(6, 1), 5);
    follower.taken(SnapshotsFixture.meta(3, 1), 1);
    expectAtMost(
        "s1 had a snapshot up to entry 6, and then finished one up to entry 3 with 1 trailing entry.",
        "The last entry that s1 has deleted",
        follower.log.boundary(),
        2);
  }

  /**
   * A case of page 4.1, whose leader finishes a snapshot up to entry 90.
   *
   * @param neededBehind the index after which s2 needs the log; 60 while s2 receives a snapshot
   * @param deletable the last entry that the leader may delete
   */
  private record Compaction(long neededBehind, long trailing, long deletable) {
    String situation() {
      return "s1 has applied entry 95, and finished a snapshot up to entry 90 with "
          + trailing
          + " trailing entries.\ns2 needs the log after entry "
          + neededBehind
          + ".";
    }
  }

  private static long lastDeleted(Compaction compaction) {
    long[] terms = new long[58]; // the configuration and the leader's no-op make 60 entries
    Arrays.fill(terms, 1);
    SnapshotsFixture leader = start(terms).leadWithSnapshot();
    // s2 must need the snapshot even if the solution keeps too many entries.
    leader.step(s -> leader.replication.compact(s, 60));
    for (long index = 61; index <= 95; index++) {
      grow(leader);
      if (index == compaction.neededBehind()) {
        leader.step(s -> leader.replication.snapshotEnded(s, "s2", compaction.neededBehind()));
      }
    }
    leader.taken(SnapshotsFixture.meta(90, 2), compaction.trailing());
    return leader.log.boundary();
  }

  /** The leader must not keep its log for ever because of a server that is down. */
  @Test
  void logDoesNotWaitForSilentFollower() {
    f.pass(PATIENCE);
    grow(f);
    f.take();
    assertThat(f.log.boundary()).isGreaterThan(meta.getIndex());
  }

  private static void grow(SnapshotsFixture f) {
    f.step(s -> f.replication.propose(s, Entry.Type.COMMAND, SnapshotsFixture.CONTENT));
    f.replicate("s3");
    f.step(s -> f.replication.applied(s, f.log.lastIndex()));
  }

  /** If several snapshots end at the same index, the store may have kept only the last one. */
  @Points(2)
  @Exercise("4.1")
  @Rule("UN-31")
  @Bugs("B31-newest")
  @Test
  void laterOfTwoSnapshotsWithSameEndIsSent() {
    SnapshotMeta again = meta.toBuilder().setId("again").build();
    f.taken(again, 0);
    f.expectNewest(again);
  }

  /**
   * Without a new snapshot, the follower would have to wait until the log is long enough for the
   * next automatic one.
   */
  @Test
  void newSnapshotIsTakenIfNewestCannotBeRead() {
    f.replies("s2", meta, 3, false);
    LoadChunk load = f.only(LoadChunk.class);
    f.step(s -> f.snapshots.chunkMissing(s, "s2", load.meta()));
    f.only(TakeAnother.class);
    SnapshotMeta another = meta.toBuilder().setId("another").build();
    f.taken(another, 0);
    f.pass(PATIENCE);
    f.replies("s2", meta, 3, false);
    f.step(s -> f.snapshots.chunkMissing(s, "s2", meta));
    assertThat(f.effects.of(TakeAnother.class)).isEmpty();
    assertThat(f.snapshots.sending()).containsEntry("s2", new Snapshots.Sending(another, 0));
  }

  /**
   * If the store keeps only one snapshot, and new ones are taken quickly, the newer one could be
   * removed during a pause. Then the follower would never get a snapshot.
   */
  @Points(1)
  @Exercise({"4.2", "4.1"})
  @Rule("UN-31")
  @Bugs("B31-chase")
  @Test
  void newerSnapshotReplacesMissingOneAtOnce() {
    f.replies("s2", meta, 3, false);
    f.only(LoadChunk.class);
    SnapshotMeta newer = SnapshotsFixture.meta(meta.getIndex() + 1, 1);
    f.taken(newer, 1);
    f.step(
        "Its store has replaced this snapshot with a newer one, so a read failed",
        s -> f.snapshots.chunkMissing(s, "s2", meta));
    LoadChunk load = f.only(LoadChunk.class);
    f.expectSnapshot("The snapshot that it reads next", load.meta(), newer);
    f.expect("The offset of the chunk that it reads", load.offset(), 0);
  }

  /**
   * A server may start a snapshot, then receive a newer one from the leader, and finish its own one
   * after that.
   */
  @Points(3)
  @Exercise("4.1")
  @Rule("UN-32")
  @Bugs("B32")
  @Test
  void olderSnapshotDoesNotReplaceNewestOne() {
    f.taken(SnapshotsFixture.meta(2, 1), 0);
    f.expectNewest(meta);
  }
}
