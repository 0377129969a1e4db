package io.raftlessons.replication;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.replication.ReplicationFixture.entry;
import static io.raftlessons.replication.ReplicationFixture.group;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.core.Gate;
import io.raftlessons.core.Step;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.replication.Proposal.Accepted;
import io.raftlessons.replication.Proposal.Reason;
import io.raftlessons.replication.Proposal.Refused;
import io.raftlessons.wire.Entry;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which proposals a leader accepts, and how it refuses the others. */
class ProposalTest {
  private static final int MIB = 1 << 20;

  private static ReplicationConfig bounds(int uncommitted, int entry) {
    return new ReplicationConfig(MIB, 100, MIB, uncommitted, entry, MIB, MIB);
  }

  private static Refused refused(Proposal answer) {
    assertThat(answer).isInstanceOf(Refused.class);
    return (Refused) answer;
  }

  @Points(1)
  @Exercise("2.1")
  @Rule("LD-2")
  @Bugs("R10-entry")
  @Test
  void leaderAppendsACommandAndReturnsItsIndexAndTerm() {
    ReplicationFixture f = group(3).term(4).start().lead().requireNoop();
    expect(
        "The leader of term 5 has only its no-op, and got the command a.",
        "Its answer",
        f.propose("a"),
        new Accepted(2, 5));
    expect(
        "The leader of term 5 got the commands a and b.",
        "Its answer for b",
        f.propose("b"),
        new Accepted(3, 5));
    expect(
        "The leader of term 5 got the commands a and b.",
        "The data of entry 2",
        f.log.get(2).getData().toStringUtf8(),
        "a");
    expect(
        "The leader of term 5 got the commands a and b.",
        "The type of entry 2",
        f.log.get(2).getType(),
        Entry.Type.COMMAND);
    ByteString extensions = ByteString.copyFromUtf8("x");
    f.step(s -> f.replication.propose(s, Entry.Type.BARRIER, ByteString.EMPTY, extensions));
    expect(
        "The leader got a command of type BARRIER with the extensions x, at the time 1000.",
        "The type of the entry",
        f.log.get(4).getType(),
        Entry.Type.BARRIER);
    assertThat(f.log.get(4).getExtensions())
        .withFailMessage(
            "The leader got a command of type BARRIER with the extensions \"x\".\n"
                + "The entry has the extensions \"%s\", but should keep the given ones.",
            f.log.get(4).getExtensions().toStringUtf8())
        .isEqualTo(extensions);
    expect(
        "The leader got a command of type BARRIER with the extensions x, at the time 1000.",
        "The log time of the entry",
        f.log.get(4).getTime(),
        1_000);
    f.step(
        s ->
            f.replication.propose(s, Entry.Type.COMMAND, ByteString.copyFromUtf8("c"), extensions));
    String situation = "The leader got the command c with the extensions x.";
    expect(situation, "The data of the entry", f.log.get(5).getData().toStringUtf8(), "c");
    expect(
        situation,
        "The field extensions of the entry",
        f.log.get(5).getExtensions().toStringUtf8(),
        "x");

    Entry ahead = entry(1, 1).toBuilder().setTime(50_000).build();
    ReplicationFixture next = group(3).stored(List.of(ahead)).start().lead().requireNoop();
    expect(
        "s1 became the leader at the time 1000, and its last entry has the time 50000.",
        "The log time of its no-op",
        next.log.get(2).getTime(),
        50_000);
  }

  @Test
  void followerRefusesACommandAndNamesTheLeader() {
    ReplicationFixture f = group(3).start();
    assertThat(refused(f.propose("a")))
        .isEqualTo(new Refused(Reason.NOT_LEADER, "not the leader", ""));
    f.append(4, 0, 0, 0);
    assertThat(refused(f.propose("a")).leader()).isEqualTo("s2");
    assertThat(f.log.lastIndex()).isZero();
    assertThat(f.unsynced).isEmpty();
  }

  @Test
  void candidateRefusesACommand() {
    ReplicationFixture f = group(3).start();
    f.step(Step::becomeCandidate);
    assertThat(refused(f.propose("a")).reason()).isEqualTo(Reason.NOT_LEADER);
  }

  @Test
  void tooLargeCommandIsRefused() {
    ReplicationFixture f = group(3).bounds(bounds(MIB, 100)).start().leadSettled();
    Refused answer = refused(f.propose(101));
    assertThat(answer.reason()).isEqualTo(Reason.TOO_LARGE);
    assertThat(answer.why()).isEqualTo("a command of 101 bytes; at most 100 are taken");
    assertThat(f.propose(100)).isInstanceOf(Accepted.class);
  }

  /** A leader without a quorum must not accept commands until its memory is full. */
  @Test
  void leaderWithTooManyUncommittedBytesIsBusy() {
    ReplicationFixture f = group(3).bounds(bounds(1000, MIB)).start().leadSettled();
    int taken = 0;
    while (f.propose(100) instanceof Accepted) {
      taken++;
      assertThat(taken).isLessThan(11);
    }
    assertThat(taken).isGreaterThan(7);
    assertThat(refused(f.propose(100)).reason()).isEqualTo(Reason.BUSY);
    assertThat(f.log.lastIndex()).isEqualTo(1 + taken);
  }

  @Test
  void commitMakesRoomForFurtherCommands() {
    ReplicationFixture f = group(3).bounds(bounds(250, MIB)).start().leadSettled();
    f.propose(100);
    f.propose(100);
    assertThat(f.propose(100)).isInstanceOf(Refused.class);
    f.persist();
    f.success("s2", 1, 1);
    assertThat(f.propose(100)).isInstanceOf(Accepted.class);
    assertThat(f.propose(100)).isInstanceOf(Refused.class);
    f.persist();
    f.hasAll("s2");
    assertThat(f.propose(100)).isInstanceOf(Accepted.class);
    assertThat(f.propose(100)).isInstanceOf(Accepted.class);
    assertThat(f.propose(100)).isInstanceOf(Refused.class);
  }

  /**
   * Followers can commit entries without the leader's disk. The leader keeps them in memory until
   * its own disk has them.
   */
  @Test
  void leaderWithASlowDiskIsBusyAlthoughAllEntriesAreCommitted() {
    ReplicationFixture f = group(3).bounds(bounds(250, MIB)).start().leadSettled();
    int taken = 0;
    while (f.propose(100) instanceof Accepted) {
      f.hasAll("s2");
      f.hasAll("s3");
      assertThat(f.replication.commitIndex()).isEqualTo(f.log.lastIndex());
      assertThat(++taken).isLessThan(10);
    }
    assertThat(refused(f.propose(100)).why()).contains("not on the leader's own disk");
    f.persist();
    assertThat(f.log.unpersistedBytes()).isZero();
    assertThat(f.propose(100)).isInstanceOf(Accepted.class);
  }

  /** The state machine is behind only because the disk does not return its next entries. */
  @Test
  void leaderWhoseMachineWaitsForItsDiskRefusesBecauseOfTheDisk() {
    ReplicationConfig tinyCache = new ReplicationConfig(MIB, 100, MIB, 1_000, MIB, 1, 1);
    ReplicationFixture f = group(3).bounds(tinyCache).start().leadSettled();
    for (int i = 0; i < 3; i++) {
      f.propose(10);
      f.persist();
      f.hasAll("s2");
    }
    while (f.propose(10) instanceof Accepted) {
      f.hasAll("s2");
      f.hasAll("s3");
    }
    assertThat(refused(f.propose(10)).why()).contains("state machine is behind");
    assertThat(f.replication.refusesBecauseOfDisk()).as("while the machine is busy").isFalse();

    f.step(s -> f.replication.applied(s, f.replication.lastApplied() + 1));
    assertThat(f.replication.refusesBecauseOfDisk()).isTrue();
  }

  @Test
  void singleCommandAboveTheLimitIsAccepted() {
    ReplicationFixture f = group(3).bounds(bounds(10, 1000)).start().leadSettled();
    assertThat(f.propose(1000)).isInstanceOf(Accepted.class);
    assertThat(refused(f.propose(0)).reason()).isEqualTo(Reason.BUSY);
  }

  /** The limit counts only entries that this leader has appended. */
  @Test
  void entriesOfEarlierTermsDoNotCountTowardsTheLimit() {
    ReplicationFixture f =
        group(3).log(1, 1, 1, 1, 1, 1, 1, 1).bounds(bounds(30, MIB)).start().leadSettled();
    assertThat(f.propose(5)).isInstanceOf(Accepted.class);
    assertThat(f.propose(50)).isInstanceOf(Refused.class);
  }

  @Points(1)
  @Exercise("2.1")
  @Rule("UN-23")
  @Bugs("R13")
  @Test
  void newLeadershipStartsWithoutUncommittedBytes() {
    ReplicationFixture f = group(3).bounds(bounds(250, 200)).start().lead().requireNoop();
    f.propose(100);
    f.propose(100);
    f.persist();
    f.step(Step::becomeFollower);
    f.lead();
    f.persist();
    assertThat(f.propose(100))
        .withFailMessage(
            "s1 leads again, and got the first 100 of the 250 bytes that may be uncommitted.\n"
                + "It refused them, but should not count the bytes of its earlier term.")
        .isInstanceOf(Accepted.class);
    assertThat(f.propose(100))
        .withFailMessage(
            "s1 leads again, and got the second 100 of the 250 bytes that may be uncommitted.\n"
                + "It refused them, but should accept them.")
        .isInstanceOf(Accepted.class);
    assertThat(f.propose(100))
        .withFailMessage(
            "s1 got a third 100 bytes, although only 250 may be uncommitted.\n"
                + "It accepted them, but should refuse.")
        .isInstanceOf(Refused.class);
    expect(
        "s1 accepted the command at index 6 and refused the next one.",
        "The last index of s1",
        f.log.lastIndex(),
        6);

    ReplicationFixture other = group(3).bounds(bounds(MIB, 200)).start().lead();
    ByteString half = ByteString.copyFrom(new byte[101]);
    other.step(s -> other.replication.propose(s, Entry.Type.COMMAND, half, half));
    expect(
        "s1 got 101 bytes of data and 101 of extensions. " + "The limit for both together is 200.",
        "The last index of s1",
        other.log.lastIndex(),
        1);
  }

  @Test
  void closedGateRefusesACommandWithItsReason() {
    Gate closed =
        new Gate() {
          @Override
          public Optional<Gate.Refusal> proposalRefused(Step step) {
            return Optional.of(new Gate.Refusal(Gate.Why.BUSY, "the disk is full"));
          }
        };
    ReplicationFixture f = group(3).gate(closed).start().leadSettled();
    assertThat(refused(f.propose("a")))
        .isEqualTo(new Refused(Reason.BUSY, "the disk is full", "s1"));
    assertThat(f.log.lastIndex()).as("a closed gate does not refuse the no-op").isEqualTo(1);
  }

  @Test
  void entriesHaveTheLeadersTime() {
    ReplicationFixture f = group(3).start().leadSettled();
    f.pass(6_000);
    f.propose("a");
    assertThat(f.log.get(2).getTime()).isEqualTo(7_000);
  }

  @Test
  void logTimeDoesNotGoBackWithTheClock() {
    ReplicationFixture f = group(3).start().leadSettled();
    f.pass(6_000);
    f.propose("a");
    f.clockMillis = 3_000;
    f.propose("b");
    assertThat(f.log.get(3).getTime()).isEqualTo(7_000);
    f.now += 1_000 * MS;
    f.clockMillis = 8_000;
    f.propose("c");
    assertThat(f.log.get(4).getTime()).isEqualTo(8_000);
  }

  /**
   * Sessions expire by log time, so a leader whose clock is behind continues from the time of the
   * log.
   */
  @Test
  void logTimeDoesNotGoBackFromLeaderToLeader() {
    Entry ahead = entry(1, 1).toBuilder().setTime(50_000).build();
    ReplicationFixture f = group(3).stored(List.of(ahead)).start().lead();
    assertThat(f.log.get(2).getTime()).isEqualTo(50_000);

    Entry further = entry(3, 9).toBuilder().setTime(90_000).build();
    f.append(9, 2, 2, 0, further);
    f.lead();
    f.propose("a");
    assertThat(f.log.get(4).getTime()).isEqualTo(90_000);
    assertThat(f.log.get(5).getTime()).isEqualTo(90_000);
  }

  /** The time of a truncated entry does not count any more. */
  @Test
  void timeOfATruncatedEntryIsIgnored() {
    ReplicationFixture f = group(3).start().leadSettled();
    f.pass(89_000);
    f.propose("lost");
    assertThat(f.log.get(2).getTime()).isEqualTo(90_000);
    f.append(9, 1, 1, 1, entry(2, 9).toBuilder().setTime(2_000).build());
    f.clockMillis = 2_000;
    f.lead();
    assertThat(f.log.get(3).getTime()).isEqualTo(2_000);
  }

  /**
   * A listener of the log, as in lesson 3, receives each append, truncation and commit once and in
   * order.
   */
  @Test
  void logListenersReceiveEachEventOnceAndInOrder() {
    ReplicationFixture f = group(3).start();
    f.append(1, 0, 0, 0, entry(1, 1), entry(2, 1), entry(3, 1));
    f.append(1, 0, 0, 0, entry(1, 1));
    f.append(2, 1, 1, 2, entry(2, 2));
    f.lead();
    f.propose("a");
    assertThat(f.heard)
        .containsExactly(
            "appended [1, 2, 3]",
            "truncated 2",
            "appended [2]",
            "committed 2",
            "appended [3]",
            "appended [4]");
  }
}
