package io.raftlessons.membership;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.core.CoreFixture.T;
import static io.raftlessons.membership.MembershipFixture.command;
import static io.raftlessons.membership.MembershipFixture.configuration;
import static io.raftlessons.membership.MembershipFixture.empty;
import static io.raftlessons.membership.MembershipFixture.from;
import static io.raftlessons.membership.MembershipFixture.group;
import static io.raftlessons.membership.MembershipFixture.groupOfUnknownDisks;
import static io.raftlessons.membership.MembershipFixture.life;
import static io.raftlessons.membership.MembershipFixture.vote;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.Effect.SaveHardState;
import io.raftlessons.core.Role;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.PreVote;
import io.raftlessons.wire.Server;
import io.raftlessons.wire.StorageRefused;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that the votes and acknowledgements of a member do not count if its disk was emptied or
 * restored to an older state (§5.1).
 */
class DisksTest {
  private static final String ANOTHER =
      "it joined the group with another disk: this one does not know its votes and acknowledgements";

  private static List<Long> recorded(MembershipFixture f) {
    return f.history.latest().getServersList().stream().map(Server::getStorage).toList();
  }

  /** The server may have voted for another candidate in this term before its disk was emptied. */
  @Test
  void voteFromEmptiedDiskDoesNotCount() {
    MembershipFixture f = group(3).start();
    f.campaign();
    f.receive(from(vote("s2", 2), 7, 1));
    assertThat(f.core.role())
        .withFailMessage(
            "s1 got a vote from the emptied disk of s2.\n" + "It is %s, but should stay CANDIDATE.",
            f.core.role())
        .isEqualTo(Role.CANDIDATE);
    f.receive(vote("s2", 2));
    assertThat(f.core.role()).isEqualTo(Role.LEADER);
  }

  @Test
  void acknowledgementFromEmptiedDiskDoesNotCountAndDiskIsRefused() {
    MembershipFixture f = group(3).start().lead();
    f.persist();
    f.receive(from(f.success("s2", 2), 7, 1));
    assertThat(f.replication.commitIndex()).isZero();
    assertThat(f.refused())
        .containsOnlyKeys("s2")
        .containsEntry(
            "s2",
            StorageRefused.newBuilder().setStorage(7).setLife(life(1)).setWhy(ANOTHER).build());
    f.hasAll("s2");
    assertThat(f.replication.commitIndex()).isEqualTo(2);
    assertThat(f.refused()).isEmpty();
  }

  @Test
  void restoredDiskIsDetectedByItsStartNumber() {
    MembershipFixture f = group(3).start().lead();
    f.persist();
    f.receive(from(f.success("s3", 1), 3, 5));
    f.receive(from(f.success("s3", 2), 3, 4));
    assertThat(f.replication.commitIndex())
        .withFailMessage(
            "s3 answered from an older copy of its disk.\n"
                + "The commitIndex of s1 is %s, but should stay 0.",
            f.replication.commitIndex())
        .isZero();
    assertThat(requireNonNull(f.refused().get("s3")).getWhy())
        .isEqualTo(
            "its disk was restored to an older state: this is its start number 4, but it has been heard with number 5");
  }

  @Test
  void restoredDiskIsDetectedByMissingEntries() {
    MembershipFixture f = group(3).start().leadSettled();
    f.receive(from(f.rejection("s3", 2, 1), 3, 2));
    assertThat(requireNonNull(f.refused().get("s3")).getWhy())
        .isEqualTo(
            "its disk was restored to an older state: its log ends at 1, but it has acknowledged entries up to 2");
  }

  /**
   * A copy at another address has a later start number than the member. The leader must not
   * conclude that the member's disk was restored to an older state.
   */
  @Test
  void copyOfDiskDoesNotStopOriginal() {
    MembershipFixture f = group(3).start().lead();
    f.persist();
    Envelope preVote =
        MembershipFixture.message(
            "s3", 3, Envelope.newBuilder().setPreVote(PreVote.newBuilder().setLastLogTerm(1)));
    f.receive(from(preVote, 3, 9).toBuilder().clearReceiverLife().build());
    f.hasAll("s3");
    assertThat(f.refused()).isEmpty();
    assertThat(f.replication.commitIndex()).isEqualTo(2);
  }

  /**
   * Copies of two servers may elect one of them, and may vote and acknowledge entries in the same
   * term as the originals.
   */
  @Test
  void answerToCopyOfThisServerDoesNotCount() {
    MembershipFixture f = group(3).start();
    f.campaign();
    f.receive(vote("s2", 2).toBuilder().setReceiverLife(life(2)).build());
    assertThat(f.core.role()).isEqualTo(Role.CANDIDATE);
    f.receive(vote("s2", 2));
    f.persist();
    f.receive(f.success("s2", 2).toBuilder().setReceiverLife(life(2)).build());
    assertThat(f.replication.commitIndex()).isZero();
  }

  @Test
  void everyMessageContainsStartNumberOfReceiver() {
    MembershipFixture f = group(3).start();
    f.receive(from(vote("s2", 1), 2, 7));
    f.pass(2 * T);
    assertThat(f.sent(Envelope.BodyCase.PRE_VOTE))
        .extracting(Envelope::getReceiverLife)
        .containsExactly(life(7), 0L);
  }

  /**
   * A follower may have deleted entries that it acknowledged in an earlier term, if they were not
   * committed.
   */
  @Test
  void entriesAcknowledgedInEarlierTermMayBeMissing() {
    MembershipFixture f = group(3).start().lead();
    f.has("s3", 2);
    f.append(3, 1, 1, 0, command(2, 3));
    f.lead();
    f.receive(from(f.rejection("s3", 2, 1), 3, 2));
    assertThat(f.refused()).isEmpty();
  }

  /** Only a leader may stop a server because of its disk. */
  @Test
  void onlyLeaderRefusesDisksAndOnlyInItsTerm() {
    MembershipFixture f = group(3).start();
    f.campaign();
    f.receive(from(vote("s2", 2), 7, 1));
    assertThat(f.refused()).isEmpty();
    f.receive(vote("s3", 2));
    f.receive(from(vote("s2", 1), 7, 1));
    assertThat(f.refused()).isEmpty();
    f.receive(from(vote("s2", 2), 7, 1));
    assertThat(f.refused()).containsOnlyKeys("s2");
  }

  private static Envelope refusal(long term, long storage, int number) {
    return refusal("s2", term, storage, number);
  }

  private static Envelope refusal(String from, long term, long storage, int number) {
    return MembershipFixture.message(
        from,
        term,
        Envelope.newBuilder()
            .setStorageRefused(
                StorageRefused.newBuilder()
                    .setStorage(storage)
                    .setLife(life(number))
                    .setWhy("why")));
  }

  @Test
  void refusedServerMarksItsDiskAndSaysWhatToDo() {
    MembershipFixture f = group(3).start();
    f.append(2, 1, 1, 0);
    assertThat(f.receive(refusal(2, 1, 1)).of(SaveHardState.class))
        .extracting(save -> save.state().getRefused())
        .containsExactly("s2 refuses the disk of s1: why. " + RefusalAdvice.OTHER_DISK);
  }

  @Test
  void refusalFromOtherServerThanLeaderIsIgnored() {
    MembershipFixture f = group(3).start();
    f.append(2, 1, 1, 0);
    f.receive(refusal("s3", 2, 1, 1));
    assertThat(f.diskRefused()).isEmpty();
    MembershipFixture g = group(3).start().lead();
    g.receive(refusal(2, 1, 1));
    assertThat(g.diskRefused()).isEmpty();
  }

  /** The refusal may arrive before the first heartbeat of the leader. */
  @Test
  void refusalFromLeaderThatIsNotKnownYetIsAccepted() {
    MembershipFixture f = group(3).term(2).start();
    f.receive(refusal(2, 1, 1));
    assertThat(f.diskRefused()).startsWith("s2 refuses");
  }

  @Test
  void refusalOfOtherDiskStartOrTermIsIgnored() {
    MembershipFixture f = group(3).term(2).start();
    f.receive(refusal(2, 2, 1));
    f.receive(refusal(2, 1, 2));
    f.receive(refusal(1, 1, 1));
    f.receive(refusal(3, 1, 1));
    assertThat(f.core.currentTerm()).isEqualTo(2);
    assertThat(f.diskRefused()).isEmpty();
  }

  /**
   * The message is only late, and the disk was not restored. So the leader refuses only the earlier
   * start of the server, and the running server ignores the refusal.
   */
  @Test
  void lateMessageFromEarlierStartRefusesOnlyThatStart() {
    MembershipFixture f = group(3).start().lead();
    f.receive(from(f.success("s3", 1), 3, 2));
    f.receive(from(f.success("s3", 2), 3, 1));
    assertThat(requireNonNull(f.refused().get("s3")).getLife())
        .as("start that the leader refuses")
        .isEqualTo(life(1));
    f.persist();
    f.receive(from(f.success("s3", 2), 3, 2));
    assertThat(f.replication.commitIndex()).isEqualTo(2);
  }

  /** Lets election timeouts pass, while s2 keeps the leader in office. */
  private static void passTimeouts(MembershipFixture f, int timeouts) {
    for (int i = 0; i < timeouts; i++) {
      f.pass(T);
      f.hasAll("s2");
    }
    assertThat(f.core.role()).isEqualTo(Role.LEADER);
  }

  @Test
  void lateAnswerFromBeforeRestartIsNotReportedEvenIfServerStopsAgain() {
    MembershipFixture f = group(3).start().leadSettled();
    f.receive(from(f.success("s3", 2), 3, 2));
    f.receive(from(f.success("s3", 2), 3, 1));
    passTimeouts(f, 20);
    assertThat(f.reports()).isEmpty();
  }

  @Test
  void lateAnswerFromUnknownStartOrFormerDiskIsNotReportedWhileServerAnswers() {
    MembershipFixture f = group(3).start().leadSettled();
    f.receive(from(f.success("s3", 2), 3, 5));
    f.receive(from(f.success("s3", 2), 3, 4));
    f.receive(from(f.success("s3", 2), 7, 1));
    passTimeouts(f, 1);
    f.receive(from(f.success("s3", 2), 3, 5));
    passTimeouts(f, 20);
    assertThat(f.reports()).isEmpty();
  }

  /** The server stops when it receives the refusal, so the leader gets only one message. */
  @Test
  void restoredDiskIsReportedOnceAlthoughItsServerStops() {
    MembershipFixture f = group(3).start().leadSettled();
    f.receive(from(f.success("s3", 2), 3, 5));
    f.receive(from(f.success("s3", 2), 3, 4));
    passTimeouts(f, 4);
    assertThat(f.reports()).hasSize(1);
    passTimeouts(f, 20);
    assertThat(f.reports()).hasSize(1);
    assertThat(f.reports().get(0).get("s3").why()).contains("restored to an older state");
  }

  /** A virtual machine that is restored with its memory continues an earlier start. */
  @Test
  void earlierStartThatKeepsAnsweringIsReported() {
    MembershipFixture f = group(3).start().leadSettled();
    f.receive(from(f.success("s3", 2), 3, 2));
    f.receive(from(f.success("s3", 2), 3, 1));
    passTimeouts(f, 4);
    f.receive(from(f.success("s3", 2), 3, 1));
    assertThat(f.reports()).hasSize(1);
    assertThat(f.reports().get(0)).containsOnlyKeys("s3");
  }

  @Test
  void removedServerCanJoinAgainWithNewDisk() {
    MembershipFixture f = group(3).start().leadSettled();
    f.receive(from(f.success("s3", 2), 3, 5));
    f.remove("s3");
    f.replicate();
    long add = f.addVoter("s3");
    f.persist();
    f.hasAll("s2");
    f.receive(from(f.success("s3", 4), 7, 1));
    assertThat(f.refused()).isEmpty();
    assertThat(f.latest()).isEqualTo("s1 s2 s3");
    assertThat(f.member("s3").getStorage()).isEqualTo(7);
    f.persist();
    f.receive(from(f.success("s3", 5), 7, 1));
    assertThat(f.answer(add)).isEqualTo("5: s1 s2 s3");
  }

  /**
   * If a late answer from the former disk counted, the leader would refuse the new disk, or would
   * never send the missing entries.
   */
  @Test
  void lateAnswerFromFormerDiskDoesNotAffectNewDisk() {
    MembershipFixture f = group(3).start().leadSettled();
    f.addNonvoter("s4");
    f.replicate();
    f.remove("s4");
    f.replicate();
    f.addVoter("s4");
    f.receive(from(f.success("s4", 3), 4, 1));
    f.receive(from(f.rejection("s4", 2, 0), 4, 1));
    assertThat(f.replication.progress("s4").matchIndex()).isZero();
    assertThat(f.refused())
        .as("refusals while the server may still have its former disk")
        .isEmpty();

    f.receive(from(f.rejection("s4", 5, 0), 7, 1));
    assertThat(f.refused()).isEmpty();
    assertThat(f.replication.progress("s4").nextIndex()).isEqualTo(1);
    f.receive(from(f.success("s4", 3), 4, 1));
    assertThat(requireNonNull(f.refused().get("s4")).getStorage())
        .as("disk that the leader refuses")
        .isEqualTo(4);
    f.receive(from(f.success("s4", 2), 7, 1));
    f.receive(from(f.success("s4", 5), 7, 1));
    f.persist();
    f.hasAll("s2");
    assertThat(f.latest()).isEqualTo("s1 s2 s3 s4");
    assertThat(f.member("s4").getStorage()).isEqualTo(7);
  }

  /** One message may contain both the removal of a server and its return. */
  @Test
  void followerForgetsDiskOfRemovedServer() {
    MembershipFixture f = group(3).start();
    f.receive(from(vote("s3", 1), 3, 5));
    f.append(
        2,
        1,
        1,
        0,
        configuration(2, 2, MembershipFixture.voters(2)),
        configuration(
            3,
            2,
            MembershipFixture.voters(2).toBuilder()
                .addServers(Configurations.voter("s3", "s3"))
                .build()));
    f.campaign();
    f.receive(from(vote("s3", 3), 3, 1));
    assertThat(f.core.role())
        .as("role after a vote from the first start of the new member")
        .isEqualTo(Role.LEADER);
  }

  /**
   * The new disk lacks entries that the old one has acknowledged. The server gets its vote because
   * of the acknowledgements from its old disk.
   */
  @Test
  void anotherDiskIsRefusedWhileServerCatchesUp() {
    MembershipFixture f = group(3).start().leadSettled();
    long add = f.addVoter("s4");
    f.hasAll("s4");
    f.receive(from(f.success("s4", 1), 7, 1));
    assertThat(f.refused()).containsOnlyKeys("s4");
    f.persist();
    f.hasAll("s2");
    assertThat(f.member("s4").getStorage())
        .as("recorded disk, which is the one that has caught up")
        .isEqualTo(4);
    assertThat(f.answer(add)).isEmpty();
  }

  /**
   * If the leader wrote another configuration for this disk, the index in the caller's result would
   * be out of date.
   */
  @Test
  void leaderWritesNoEntryForDiskOfNonvoter() {
    MembershipFixture f = group(3).start().leadSettled();
    f.addNonvoter("s4");
    f.replicate();
    f.hasAll("s4");
    assertThat(f.history.latestIndex()).isEqualTo(3);
    f.pass(20 * T);
    assertThat(f.history.latestIndex()).isEqualTo(3);
  }

  @Test
  void firstLeaderRecordsDisksWhenAllVotersHaveAnswered() {
    MembershipFixture f = groupOfUnknownDisks(3).start().lead();
    f.persist();
    f.hasAll("s2");
    assertThat(recorded(f))
        .as("disks before the leader has heard from s3")
        .containsExactly(0L, 0L, 0L);
    f.pass(50 * MS);
    f.hasAll("s3");
    assertThat(f.history.latestIndex()).isEqualTo(3);
    assertThat(recorded(f)).containsExactly(1L, 2L, 3L);
    f.replicate();
    assertThat(f.history.committedIndex()).isEqualTo(3);
    assertThat(f.log.lastIndex()).isEqualTo(3);
  }

  @Test
  void diskOfSilentVoterIsRecordedLater() {
    MembershipFixture f = groupOfUnknownDisks(3).start().lead();
    f.persist();
    f.hasAll("s2");
    f.pass(10 * T - 1);
    assertThat(recorded(f)).containsExactly(0L, 0L, 0L);
    f.pass(1);
    assertThat(recorded(f)).containsExactly(1L, 2L, 0L);
    f.persist();
    f.hasAll("s2");
    f.hasAll("s3");
    assertThat(recorded(f)).containsExactly(1L, 2L, 3L);
  }

  /**
   * Until a leader has recorded the disks, no server notices that a member has another disk.
   * docs/reference/clocks-and-disks.md describes this limit.
   */
  @Test
  void emptiedDiskIsNotDetectedBeforeDisksAreRecorded() {
    MembershipFixture f = groupOfUnknownDisks(3).start();
    f.campaign();
    f.receive(from(vote("s2", 2), 7, 1));
    assertThat(f.core.role()).isEqualTo(Role.LEADER);
  }

  @Test
  void serverWithoutConfigurationAcceptsEntriesFromAnyLeader() {
    MembershipFixture f = empty().start();
    f.receive(from(vote("s2", 1), 7, 1));
    f.append(1, 0, 0, 0, configuration(1, 1, MembershipFixture.voters(3)));
    assertThat(f.latest()).isEqualTo("s1 s2 s3");
  }
}
