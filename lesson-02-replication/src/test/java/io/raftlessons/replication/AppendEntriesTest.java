package io.raftlessons.replication;

import static io.raftlessons.core.CoreFixture.actions;
import static io.raftlessons.core.CoreFixture.kinds;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.course.Expectations.expectAtLeast;
import static io.raftlessons.replication.ReplicationFixture.entry;
import static io.raftlessons.replication.ReplicationFixture.group;
import static io.raftlessons.replication.ReplicationFixture.labels;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlessons.core.CoreFixture;
import io.raftlessons.core.Effect.SendAfterSync;
import io.raftlessons.core.Effect.SendNow;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.wire.AppendEntriesReply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the receiver of AppendEntries, in the order of the steps in Figure 2. */
class AppendEntriesTest {
  private ReplicationFixture f = group(3).term(4).log(1, 1, 2).start();

  /** Descriptions of the cases in which the server was too cautious. A test reports them last. */
  private final List<String> tooCautious = new ArrayList<>();

  private void log(long... terms) {
    assertThat(f.terms())
        .withFailMessage(
            "%s\nIts log has the terms %s, but should have %s.",
            f.got(), f.terms(), Arrays.toString(terms))
        .containsExactly(Arrays.stream(terms).boxed().toArray(Long[]::new));
  }

  private void refused() {
    assertThat(f.reply().getSuccess())
        .withFailMessage("%s\nIt accepted the message, but should refuse it.", f.got())
        .isFalse();
  }

  private void refused(long prev, long hintIndex, long hintTerm) {
    refused();
    expect(
        f.got(),
        "Its refusal",
        f.reply(),
        AppendEntriesReply.newBuilder()
            .setPrevLogIndex(prev)
            .setCount(f.reply().getCount())
            .setHintIndex(hintIndex)
            .setHintTerm(hintTerm)
            .setLastIndex(f.log.lastIndex())
            .build());
  }

  private void accepted(long prev, long count) {
    HarmlessFailure.throwIf(
        !f.reply().getSuccess() && f.effects.of(LogWrite.WriteLog.class).isEmpty(),
        f.got() + "\nIt refused the message, but should accept it.");
    assertThat(f.reply().getSuccess())
        .withFailMessage(
            "%s\nIt changed its log and refused, but should accept the message.", f.got())
        .isTrue();
    expect(f.got(), "The prevLogIndex of its answer", f.reply().getPrevLogIndex(), prev);
    expect(f.got(), "The count of its answer", f.reply().getCount(), count);
  }

  /** Sends entry 4:3 after 3:1 to a new follower, as in the picture of exercise 2.2. */
  private void sendEntry4To(long... terms) {
    f = group(3).term(3).log(terms).start();
    f.append(3, 3, 1, 0, entry(4, 3));
  }

  /** Checks the commit index. A follower that commits too little is slow, but loses nothing. */
  private void commits(long index, String situation) {
    long commit = f.replication.commitIndex();
    String sentence =
        situation + "\nIts commitIndex is " + commit + ", but should be " + index + ".";
    assertThat(commit > index).withFailMessage(sentence).isFalse();
    if (commit < index) {
      tooCautious.add(sentence);
    }
  }

  @Test
  void step1_messageOfAnOldTermIsRefusedWithTheCurrentTerm() {
    f.append(3, 3, 2, 3, entry(4, 3));
    log(1, 1, 2);
    assertThat(f.replication.commitIndex()).isZero();
    assertThat(f.reply().getSuccess()).isFalse();
    assertThat(CoreFixture.sent(f.effects).get(0).getTerm()).isEqualTo(4);
    assertThat(kinds(f.effects)).containsExactly("SendAfterSync");
  }

  @Test
  void step2_messageIsRefusedIfThePreviousEntryIsMissing() {
    f.append(4, 5, 2, 0, entry(6, 4));
    refused(5, 3, 2);
    log(1, 1, 2);
  }

  @Test
  void step2_messageIsRefusedIfThePreviousEntryHasAnotherTerm() {
    f.append(4, 3, 3, 3, entry(4, 4));
    refused(3, 2, 1);
    log(1, 1, 2);
    assertThat(f.replication.commitIndex()).isZero();
  }

  /**
   * Figure 2, AppendEntries step 2: a heartbeat has no entries, but its previous entry must match,
   * too.
   */
  @Points(1)
  @Exercise("2.2")
  @Rule("AE-2")
  @Bugs("R03")
  @Test
  void step2_heartbeatIsRefusedIfThePreviousEntryDiffers() {
    f.append(4, 3, 3, 3);
    refused();
    expect(f.got(), "The commitIndex of s1", f.replication.commitIndex(), 0);
    // The contract does not forbid deleting entry 3, which conflicts with the leader's log.
    if (!f.terms().equals(List.of(1L, 1L))) {
      log(1, 1, 2);
    }

    sendEntry4To(1);
    refused();
    log(1);
    sendEntry4To(1, 1); // The message has overtaken the one with entry 3.
    refused();
    log(1, 1);
  }

  @Test
  void step2_messageForTheBeginningOfTheLogIsAccepted() {
    f = group(3).term(4).start();
    f.append(4, 0, 0, 0, entry(1, 3));
    accepted(0, 1);
    log(3);
  }

  /** Figure 2, AppendEntries step 3: two entries are the same only if their terms are equal. */
  @Points(1)
  @Exercise("2.2")
  @Rule("AE-3")
  @Bugs("R11")
  @Test
  void step3_conflictingEntryAndAllAfterItAreDeleted() {
    f.append(4, 1, 1, 0, entry(2, 3));
    accepted(1, 1);
    log(1, 3);
    LogWrite.WriteLog write = f.unsynced.remove();
    expect(f.got(), "The first index that it writes", write.from(), 2);
    expect(f.got(), "The list of entries that it writes", labels(write.entries()), List.of("2:3"));
    assertThat(write.entries().get(0))
        .withFailMessage("%s\nIt changed the entry, but should store it as it is.", f.got())
        .isEqualTo(entry(2, 3));
    expect(
        f.got(), "The list of changes to its log", f.heard, List.of("truncated 2", "appended [2]"));

    sendEntry4To(1, 1, 1, 2, 2);
    accepted(3, 1);
    log(1, 1, 1, 3);
    sendEntry4To(1, 1, 1);
    accepted(3, 1);
    log(1, 1, 1, 3);
  }

  /** Figure 2, AppendEntries step 3: any entry of a message can be the first that conflicts. */
  @Points(1)
  @Exercise("2.2")
  @Rule("AE-3")
  @Bugs("R11-middle")
  @Test
  void step3_entriesBeforeAConflictAreKept() {
    f.append(4, 0, 0, 0, entry(1, 1), entry(2, 1), entry(3, 4), entry(4, 4));
    accepted(0, 4);
    assertThat(f.terms())
        .withFailMessage(
            "A follower with the terms [1, 1, 2] received entries 1 to 4 with the terms [1, 1, 4, 4]."
                + " Its log has the terms %s, but it must equal the message.",
            f.terms())
        .containsExactly(1L, 1L, 4L, 4L);
    long from = f.unsynced.remove().from();
    assertThat(from)
        .withFailMessage(
            "Entry 3 is the first entry of the message that conflicts. The follower replaced its log from entry %s on,"
                + " but it must keep the entries before the conflict.",
            from)
        .isEqualTo(3);
  }

  /**
   * Figure 2, AppendEntries step 3: a delayed message may end before the follower's log does. That
   * is not a conflict.
   */
  @Points(1)
  @Exercise("2.2")
  @Rule("AE-3")
  @Bugs("R02")
  @Test
  void step3_staleMessageDoesNotTruncateTheLog() {
    f.append(4, 3, 2, 0, entry(4, 4), entry(5, 4));
    f.append(4, 0, 0, 0, entry(1, 1), entry(2, 1));
    accepted(0, 2);
    log(1, 1, 2, 4, 4);
    // The acknowledgement of entries 4 and 5 still waits for the disk.
    f.append(4, 3, 2, 0, entry(4, 4));
    accepted(3, 1);
    log(1, 1, 2, 4, 4);

    sendEntry4To(1, 1, 1, 3, 3);
    accepted(3, 1);
    log(1, 1, 1, 3, 3);
    // The same message arrives again after its entry was committed.
    f.append(3, 5, 3, 4);
    f.append(3, 3, 1, 0, entry(4, 3));
    accepted(3, 1);
    log(1, 1, 1, 3, 3);
  }

  @Points(1)
  @Exercise("2.2")
  @Rule("AE-3")
  @Bugs("R02")
  @Test
  void step3_heartbeatDoesNotTruncateTheLog() {
    f.append(4, 1, 1, 0);
    accepted(1, 0);
    log(1, 1, 2);
    assertThat(f.unsynced)
        .withFailMessage("%s\nIt wrote to its log, but should not.", f.got())
        .isEmpty();
  }

  @Test
  void step3_refusedMessageDoesNotTruncateTheLog() {
    f.append(4, 3, 4, 0, entry(4, 4));
    log(1, 1, 2);
    assertThat(f.unsynced).isEmpty();
  }

  @Test
  void step4_onlyMissingEntriesAreAppended() {
    f.append(4, 1, 1, 0, entry(2, 1), entry(3, 2), entry(4, 4));
    accepted(1, 3);
    assertThat(f.unsynced.remove().entries()).containsExactly(entry(4, 4));
  }

  @Test
  void step4_duplicateMessageIsWrittenOnce() {
    f.append(4, 3, 2, 0, entry(4, 4));
    f.append(4, 3, 2, 0, entry(4, 4));
    accepted(3, 1);
    log(1, 1, 2, 4);
    assertThat(f.unsynced).hasSize(1);
  }

  @Test
  void step5_commitIndexFollowsTheLeader() {
    f.append(4, 3, 2, 2);
    assertThat(f.replication.commitIndex()).isEqualTo(2);
    assertThat(f.handedOutIndexes()).containsExactly(1L, 2L);
  }

  /**
   * Figure 2, AppendEntries step 5: after the last entry that the message has verified, the
   * follower may have entries that the leader does not have.
   */
  @Points(4)
  @Exercise({"2.3", "2.2"})
  @Rule("AE-5")
  @Bugs("R04")
  @Test
  void step5_onlyVerifiedEntriesAreCommitted() {
    f.append(4, 1, 1, 3);
    commits(1, "s1 has three entries, and got a heartbeat with prevLogIndex 1 and leaderCommit 3.");
    f.append(4, 1, 1, 3, entry(2, 1));
    commits(2, f.got());
    f.append(4, 2, 1, 3, entry(3, 2), entry(4, 4), entry(5, 4));
    commits(3, f.got());

    long before = f.replication.commitIndex();
    try {
      f.append(4, 1, 1, 5);
    } catch (IllegalArgumentException e) {
      throw new AssertionError(
          f.got() + "\nIt called commitUpTo, but should do so only if the index rises.", e);
    }
    // The index may rise, because entries 4 and 5 came from this leader.
    expectAtLeast(f.got(), "Its commitIndex", f.replication.commitIndex(), before);
    HarmlessFailure.throwFirstOf(tooCautious);
  }

  @Test
  void step5_commitIndexNeverDecreases() {
    f.append(4, 3, 2, 3);
    f.append(4, 3, 2, 1);
    f.append(4, 0, 0, 3);
    f.append(4, 3, 2, -7);
    assertThat(f.replication.commitIndex()).isEqualTo(3);
    assertThat(f.handedOutIndexes()).containsExactly(1L, 2L, 3L);
  }

  /**
   * A majority may have committed new entries before they are on this follower's disk. The follower
   * can apply them at once.
   */
  @Test
  void step5_newEntriesCanCommitBeforeTheyAreOnThisDisk() {
    f.append(4, 3, 2, 4, entry(4, 4));
    assertThat(f.replication.commitIndex()).isEqualTo(4);
    assertThat(f.log.persistedIndex()).isEqualTo(3);
  }

  /** Figure 2, persistent state: entries must be on disk before they are acknowledged. */
  @Points(2)
  @Exercise("2.2")
  @Rule("PS-1")
  @Bugs("R08")
  @Test
  void acknowledgementWaitsForTheDisk() {
    f.append(4, 3, 2, 0, entry(4, 4));
    assertThat(kinds(f.effects))
        .withFailMessage(
            "s1 got a new entry and did %s.\n"
                + "It should answer after the sync, write the entry, and report its role.",
            actions(f.effects))
        .containsExactly("SendAfterSync", "WriteLog", "RoleChanged");
  }

  /** The write of the first message may still be in flight when the duplicate arrives. */
  @Test
  void acknowledgementOfADuplicateWaitsForTheDisk() {
    f.append(4, 3, 2, 0, entry(4, 4));
    f.append(4, 3, 2, 0, entry(4, 4));
    assertThat(kinds(f.effects)).containsExactly("SendAfterSync");
    f.append(4, 4, 4, 0);
    assertThat(kinds(f.effects)).containsExactly("SendAfterSync");
  }

  @Test
  void refusalWaitsForTheDisk() {
    f.append(4, 9, 4, 0);
    assertThat(f.effects.of(SendAfterSync.class)).hasSize(1);
    assertThat(f.effects.of(SendNow.class)).isEmpty();
  }

  @Test
  void replyRepeatsTheRangeOfItsRequest() {
    f.append(4, 9, 4, 0, entry(10, 4), entry(11, 4));
    assertThat(f.reply().getPrevLogIndex()).isEqualTo(9);
    assertThat(f.reply().getCount()).isEqualTo(2);
    f.append(3, 9, 3, 0, entry(10, 3));
    assertThat(f.reply().getPrevLogIndex()).isEqualTo(9);
    assertThat(f.reply().getCount()).isEqualTo(1);
  }

  /**
   * A leader that replaces a committed entry breaks Leader Completeness (Figure 3). The follower
   * must stop, because it could lose acknowledged data.
   */
  @Points(1)
  @Exercise("2.2")
  @Rule("AE-3")
  @Bugs("R12")
  @Test
  void conflictWithACommittedEntryStopsTheServer() {
    f.append(4, 3, 2, 3);
    // No correct leader sends this message, so another reaction to it endangers no data.
    Throwable thrown = catchThrowable(() -> f.append(4, 2, 1, 3, entry(3, 4)));
    String situation = "s1 got an entry that conflicts with its committed entry 3.\n";
    HarmlessFailure.throwIf(
        !(thrown instanceof IllegalStateException),
        situation + "It should throw an IllegalStateException, but does not.");
    HarmlessFailure.throwIf(
        !f.terms().equals(List.of(1L, 1L, 2L)),
        situation + "Its log has the terms " + f.terms() + ", but should have [1, 1, 2].");
  }

  @Test
  void firstUncommittedEntryCanBeReplaced() {
    f.append(4, 2, 1, 2);
    f.append(4, 2, 1, 2, entry(3, 4));
    log(1, 1, 4);
  }

  @Test
  void messageWithAGapIsIgnored() {
    f.append(4, 3, 2, 3, entry(4, 4), entry(6, 4));
    assertThat(CoreFixture.sent(f.effects)).isEmpty();
    f.append(4, 3, 2, 3, entry(5, 4));
    assertThat(CoreFixture.sent(f.effects)).isEmpty();
    log(1, 1, 2);
    assertThat(f.replication.commitIndex()).isZero();
  }

  @Test
  void messageWithANegativeIndexIsIgnored() {
    f.append(4, -1, 0, 3, entry(0, 4));
    assertThat(CoreFixture.sent(f.effects)).isEmpty();
    log(1, 1, 2);
  }

  @Test
  void messageWithDecreasingTermsIsIgnored() {
    f.append(4, 3, 2, 3, entry(4, 4), entry(5, 3));
    assertThat(CoreFixture.sent(f.effects)).isEmpty();
    f.append(4, 3, 2, 3, entry(4, 1));
    assertThat(CoreFixture.sent(f.effects)).isEmpty();
    log(1, 1, 2);
    assertThat(f.replication.commitIndex()).isZero();
  }

  /** If the log had entries of a later term than currentTerm, the server could not start again. */
  @Test
  void messageWithEntriesOfALaterTermIsIgnored() {
    f.append(4, 3, 2, 3, entry(4, 5));
    assertThat(CoreFixture.sent(f.effects)).isEmpty();
    log(1, 1, 2);
  }

  @Test
  void messageWithAHugePrevLogIndexIsRefused() {
    long largest = Long.MAX_VALUE / 2;
    f.append(4, largest, 4, largest);
    refused(largest, 3, 2);
    assertThat(f.replication.commitIndex()).isZero();
  }

  @Test
  void followerIgnoresReplies() {
    f.hasAll("s2");
    f.rejection("s2", 3, 0, 0);
    assertThat(CoreFixture.sent(f.effects)).isEmpty();
    assertThat(f.replication.commitIndex()).isZero();
  }
}
