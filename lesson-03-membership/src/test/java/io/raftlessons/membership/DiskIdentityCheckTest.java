package io.raftlessons.membership;

import static io.raftlessons.membership.MembershipFixture.from;
import static io.raftlessons.membership.MembershipFixture.life;
import static io.raftlessons.membership.MembershipFixture.message;
import static io.raftlessons.membership.MembershipFixture.vote;
import static io.raftlessons.membership.MembershipFixture.voter;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.CoreFixture;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Server;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Tests how a server detects a member whose disk is not the one with its votes and
 * acknowledgements. In these tests, s2 has joined with disk 2.
 */
class DiskIdentityCheckTest {
  private static final Server RECORDED = voter("s2");
  private static final Server UNKNOWN = Configurations.voter("s2", "s2");

  private static final TreeSet<String> S2 = new TreeSet<>(List.of("s2"));

  private final DiskIdentityCheck guard = new DiskIdentityCheck(life(1));

  private String refused(Server recorded, Envelope message) {
    return guard.refuse(message, recorded, true).orElse("");
  }

  private static Envelope acknowledged(long index) {
    return message(
        "s2",
        5,
        Envelope.newBuilder()
            .setAppendEntriesReply(
                AppendEntriesReply.newBuilder().setSuccess(true).setPrevLogIndex(index)));
  }

  private static Envelope rejected(long last) {
    return message(
        "s2",
        5,
        Envelope.newBuilder()
            .setAppendEntriesReply(
                AppendEntriesReply.newBuilder().setPrevLogIndex(50).setLastIndex(last)));
  }

  private static Envelope heartbeat() {
    return from(CoreFixture.heartbeat("s2", 5), 2, 1).toBuilder().setReceiverLife(life(1)).build();
  }

  @Test
  void messagesFromRecordedDiskAreAccepted() {
    assertThat(refused(RECORDED, vote("s2", 5))).isEmpty();
    assertThat(refused(RECORDED, acknowledged(9))).isEmpty();
    assertThat(refused(RECORDED, rejected(3)))
        .as("reason to refuse a rejection that arrived late")
        .isEmpty();
    assertThat(guard.storageOf("s2")).isEqualTo(2);
  }

  @Test
  void answersFromAnotherDiskAreRefused() {
    for (Envelope promise : new Envelope[] {vote("s2", 5), acknowledged(9), rejected(0)}) {
      assertThat(refused(RECORDED, from(promise, 7, 1)))
          .isEqualTo(
              "it joined the group with another disk: this one does not know its votes and"
                  + " acknowledgements");
    }
    assertThat(guard.storageOf("s2")).isZero();
  }

  @Test
  void requestFromAnotherDiskIsAcceptedButNotRemembered() {
    assertThat(refused(RECORDED, from(heartbeat(), 7, 9))).isEmpty();
    assertThat(guard.storageOf("s2")).isZero();
    assertThat(refused(RECORDED, heartbeat())).isEmpty();
  }

  @Test
  void allMessagesFromEarlierStartAreRefused() {
    assertThat(refused(RECORDED, from(heartbeat(), 2, 4))).isEmpty();
    assertThat(refused(RECORDED, from(vote("s2", 5), 2, 3)))
        .isEqualTo(
            "its disk was restored to an older state: this is its start number 3, but it has been heard with number 4");
    assertThat(refused(RECORDED, from(heartbeat(), 2, 3)))
        .startsWith("its disk was restored to an older state");
    assertThat(refused(RECORDED, from(heartbeat(), 2, 4))).isEmpty();
    assertThat(refused(RECORDED, from(heartbeat(), 2, 5))).isEmpty();
  }

  /** The copy sends from another address, so it has not received any message of this server. */
  @Test
  void copyAtAnotherAddressProvesNothingAboutMember() {
    assertThat(refused(RECORDED, acknowledged(9))).isEmpty();
    assertThat(refused(RECORDED, hearing(0, from(heartbeat(), 2, 4)))).isEmpty();
    assertThat(refused(RECORDED, hearing(life(9), from(heartbeat(), 2, 4)))).isEmpty();
    assertThat(refused(RECORDED, acknowledged(10)))
        .as("reason to refuse an acknowledgement from start 1")
        .isEmpty();
  }

  @Test
  void answerToCopyOfThisServerIsDetected() {
    assertThat(guard.answersAnother(hearing(life(2), acknowledged(9)))).isTrue();
    assertThat(guard.answersAnother(hearing(life(2), vote("s2", 5)))).isTrue();
    assertThat(guard.answersAnother(acknowledged(9))).isFalse();
    assertThat(guard.answersAnother(hearing(0, acknowledged(9))))
        .as("is an answer that names no start of this server")
        .isFalse();
    assertThat(guard.answersAnother(hearing(life(2), heartbeat())))
        .as("is a heartbeat, which answers nothing")
        .isFalse();
  }

  @Test
  void answerThatNamesNoStartOfThisServerProvesTheStartOfItsSender() {
    assertThat(refused(RECORDED, hearing(0, from(vote("s2", 5), 2, 4)))).isEmpty();
    assertThat(refused(RECORDED, hearing(0, from(vote("s2", 5), 2, 3)))).startsWith("its disk");
  }

  private static Envelope hearing(long receiverLife, Envelope message) {
    return message.toBuilder().setReceiverLife(receiverLife).build();
  }

  /**
   * The disk was copied after start 3 and was then used for start 4. After that, the copy was
   * restored, so the next start has number 4 again.
   */
  @Test
  void sameStartNumberWithOtherRandomBitsProvesRestoredDisk() {
    assertThat(refused(RECORDED, from(heartbeat(), 2, 4))).isEmpty();
    Envelope again = from(heartbeat(), 2, 4);
    again = again.toBuilder().setLife(again.getLife() + 1).build();
    assertThat(refused(RECORDED, again))
        .isEqualTo(
            "its disk was restored to an older state: this is its start number 4, but it has been heard with number 4");
  }

  @Test
  void laterStartThatLacksAcknowledgedEntriesIsRefused() {
    assertThat(refused(RECORDED, acknowledged(9))).isEmpty();
    assertThat(refused(RECORDED, from(rejected(9), 2, 2))).isEmpty();
    assertThat(refused(RECORDED, from(rejected(8), 2, 2)))
        .isEqualTo(
            "its disk was restored to an older state: its log ends at 8, but it has acknowledged entries up to 9");
  }

  /**
   * The rejection and the acknowledgement come from the same start of the server. So the rejection
   * may simply have arrived late.
   */
  @Test
  void rejectionFromSameStartAsAcknowledgementIsAccepted() {
    assertThat(refused(RECORDED, from(acknowledged(9), 2, 2))).isEmpty();
    assertThat(refused(RECORDED, from(rejected(3), 2, 2))).isEmpty();
  }

  @Test
  void acknowledgementsOfOtherTermsProveNothing() {
    assertThat(guard.refuse(acknowledged(9), RECORDED, false)).isEmpty();
    assertThat(refused(RECORDED, from(rejected(3), 2, 2))).isEmpty();
    assertThat(refused(RECORDED, from(acknowledged(9), 2, 2))).isEmpty();
    guard.newTerm(S2);
    assertThat(refused(RECORDED, from(rejected(3), 2, 3))).isEmpty();
    assertThat(refused(RECORDED, from(rejected(9), 2, 2)))
        .as("reason to refuse a start that is earlier than one from the previous term")
        .isNotEmpty();
  }

  @Test
  void unrecordedDiskIsTheOneInLatestMessage() {
    assertThat(refused(UNKNOWN, from(heartbeat(), 7, 1))).isEmpty();
    assertThat(guard.storageOf("s2")).isEqualTo(7);
    assertThat(refused(UNKNOWN, from(vote("s2", 5), 8, 1))).isEmpty();
    assertThat(guard.storageOf("s2")).isEqualTo(8);
  }

  /** The leader relies on acknowledged entries that the new disk does not have. */
  @Test
  void anotherDiskIsRefusedAfterAcknowledgement() {
    assertThat(refused(UNKNOWN, from(acknowledged(9), 7, 1))).isEmpty();
    assertThat(refused(UNKNOWN, from(acknowledged(3), 8, 1))).startsWith("it joined");
    assertThat(guard.storageOf("s2")).isEqualTo(7);
    guard.newTerm(S2);
    assertThat(refused(UNKNOWN, from(acknowledged(3), 8, 1))).isEmpty();
    assertThat(guard.storageOf("s2")).isEqualTo(8);
  }

  /** The answer may come from a former disk of the server, which is gone. */
  @Test
  void answerToRequestFromBeforeJoiningMayBeOfFormerMember() {
    guard.membersAre(S2, 9);
    assertThat(guard.mayBeOfFormerMember(acknowledged(8), UNKNOWN, true)).isTrue();
    assertThat(guard.mayBeOfFormerMember(acknowledged(9), UNKNOWN, true)).isFalse();
    assertThat(guard.mayBeOfFormerMember(acknowledged(8), UNKNOWN, false)).isFalse();
    assertThat(guard.mayBeOfFormerMember(acknowledged(8), RECORDED, true)).isFalse();
    assertThat(guard.mayBeOfFormerMember(vote("s2", 5), UNKNOWN, true)).isFalse();
  }

  @Test
  void diskIsKnownOnceMemberHasAnswered() {
    guard.membersAre(S2, 9);
    assertThat(refused(UNKNOWN, acknowledged(9))).isEmpty();
    guard.membersAre(S2, 12);
    assertThat(guard.mayBeOfFormerMember(acknowledged(8), UNKNOWN, true)).isFalse();
    assertThat(refused(UNKNOWN, from(acknowledged(8), 7, 1))).startsWith("it joined");
  }

  @Test
  void memberSinceBeforeTermHasNoFormerDisk() {
    guard.newTerm(S2);
    guard.membersAre(S2, 9);
    assertThat(guard.mayBeOfFormerMember(acknowledged(8), UNKNOWN, true)).isFalse();
    guard.membersAre(new TreeSet<>(), 10);
    guard.membersAre(S2, 11);
    assertThat(guard.mayBeOfFormerMember(acknowledged(10), UNKNOWN, true)).isTrue();
    guard.newTerm(S2);
    assertThat(guard.mayBeOfFormerMember(acknowledged(10), UNKNOWN, true)).isFalse();
  }

  @Test
  void recordedDiskOverridesDiskFromMessages() {
    refused(UNKNOWN, from(acknowledged(9), 7, 5));
    assertThat(refused(RECORDED, acknowledged(3))).isEmpty();
    assertThat(guard.storageOf("s2")).isEqualTo(2);
  }

  @Test
  void removedServerIsForgotten() {
    refused(RECORDED, from(acknowledged(9), 2, 4));
    guard.membersAre(new TreeSet<>(), 9);
    assertThat(guard.storageOf("s2")).isZero();
    assertThat(refused(UNKNOWN, acknowledged(3))).isEmpty();
  }

  @Test
  void missingDisksOfVotersAreRecorded() {
    Configuration group =
        MembershipFixture.configuration(
            Configurations.voter("s1", "s1"),
            UNKNOWN,
            voter("s3").toBuilder().setStorage(33).build(),
            Configurations.voter("s4", "s4"));
    assertThat(DiskIdentityCheck.disksLacking(group)).isEqualTo(3);
    assertThat(guard.disksToRecord(group, "s1"))
        .as("disks to record: only the one of this server")
        .isEqualTo(1);
    refused(UNKNOWN, heartbeat());
    assertThat(guard.disksToRecord(group, "s1")).isEqualTo(2);
    Configuration filled = guard.withDisks(group, "s1", 11);
    assertThat(filled.getServersList())
        .extracting(Server::getStorage)
        .containsExactly(11L, 2L, 33L, 0L);
    assertThat(DiskIdentityCheck.disksLacking(filled)).isEqualTo(1);
    assertThat(guard.disksToRecord(filled, "s1"))
        .as("disks to record when all known ones are recorded")
        .isZero();
  }

  /**
   * The acknowledgements of a nonvoter do not count yet. The disk of a nonvoter is recorded when
   * the server gets its vote.
   */
  @Test
  void disksOfNonvotersAreNotRecorded() {
    refused(UNKNOWN, heartbeat());
    Configuration group = MembershipFixture.configuration(Configurations.nonvoter("s2", "s2"));
    assertThat(DiskIdentityCheck.disksLacking(group)).isZero();
    assertThat(guard.disksToRecord(group, "s2")).isZero();
    assertThat(guard.withDisks(group, "s1", 11)).isEqualTo(group);
  }
}
