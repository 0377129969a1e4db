package io.raftlessons.membership;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.core.CoreFixture.T;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.membership.ReadFixture.LEASE;
import static io.raftlessons.membership.ReadFixture.LEASES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.replication.ReadEffect.ReadFailed;
import io.raftlessons.replication.ReadEffect.ReadReady;
import io.raftlessons.replication.ReadEffect.Reason;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when a leader may answer reads only by its clock (thesis 6.4.1). */
class LeaseTest {
  /** Returns whether a lease read is answered at once and without a message. */
  private static boolean servedByLease(ReadFixture f) {
    long before = f.reads.served().byLease();
    f.read(1, ReadLevel.LEASE);
    boolean served = f.reads.served().byLease() > before;
    if (served) {
      expect(
          "s1 served a read by lease.",
          "The list of its answers",
          f.answers(),
          List.of(new ReadReady(1, f.replication.commitIndex())));
      expect(
          "s1 served a read by lease.",
          "The number of its messages",
          f.sent(BodyCase.APPEND_ENTRIES).size(),
          0);
    } else {
      expect("s1 got a read, and has no lease.", "The list of its answers", f.answers(), List.of());
    }
    return served;
  }

  @Test
  void leaderHasLeaseWhenQuorumHasAnsweredHeartbeat() {
    ReadFixture f = ReadFixture.of(5, LEASES).leadSettled();
    long round = f.heartbeat();
    f.answer("s2", round);
    assertThat(f.core.role()).isEqualTo(Role.LEADER);
    ReadFixture one = ReadFixture.of(5, LEASES).leadSettled();
    one.answer("s2", one.heartbeat());
    assertThat(servedByLease(one))
        .as("served by lease when two of five voters have answered")
        .isFalse();
    f.answer("s4", round);
    assertThat(servedByLease(f)).isTrue();
  }

  /**
   * The follower votes for no other server from the moment it received the message. The follower's
   * answer may take any time, so the leader must not count from the arrival of the answer.
   */
  @Points(1)
  @Exercise("3.7")
  @Rule("UN-6")
  @Bugs("B17-receive")
  @Test
  void leaseCountsFromSendingOfMessage() {
    ReadFixture f = ReadFixture.of(3, LEASES).leadSettled();
    long round = f.heartbeat();
    f.now += 40 * MS;
    f.answer("s2", round);
    f.now += LEASE - 40 * MS - 1;
    assertServedByLease(f);
    f.now++;
    assertThat(servedByLease(f))
        .withFailMessage(
            "The lease has ended, counted from the sending of the heartbeat.\n"
                + "s1 served a read by lease, but should not.")
        .isFalse();
    checkAnswersOfWhichOneHasExpired();
  }

  /** Delays an answer as on page 3.7, so that it arrives after newer heartbeats have left. */
  private static void checkAnswersOfWhichOneHasExpired() {
    ReadFixture f = ReadFixture.of(4, ReadOptions.withLeases(0)).leadSettled();
    long first = f.heartbeat();
    f.heartbeat();
    f.answer("s3", f.heartbeat());
    f.answer("s2", first);
    f.now += 50 * MS;
    assertNoLease(
        f,
        "s1 leads four voters. s3 has answered a recent heartbeat, and s2 one that left an election timeout ago.");
  }

  /** The clock of the follower may run faster than the leader's. */
  @Points(1)
  @Exercise("3.7")
  @Rule("UN-6")
  @Bugs("B17-drift")
  @Test
  void leaseIsShorterThanElectionTimeoutByClockDrift() {
    ReadFixture f = ReadFixture.of(3, ReadOptions.withLeases(0)).leadSettled();
    f.answer("s2", f.heartbeat());
    f.now += T - 1;
    assertServedByLease(f);
    f.now++;
    assertThat(servedByLease(f))
        .withFailMessage(
            "s1 sent its last heartbeat an election timeout ago.\n"
                + "It served a read by lease, but should not.")
        .isFalse();
    ReadFixture careful = ReadFixture.of(3, ReadOptions.withLeases(0.25)).leadSettled();
    careful.answer("s2", careful.heartbeat());
    careful.now += T * 4 / 5;
    assertThat(servedByLease(careful))
        .withFailMessage(
            "Clocks may drift by a quarter, and 4/5 of an election timeout have passed.\n"
                + "s1 served a read by lease, but should not.")
        .isFalse();
  }

  @Test
  void heartbeatRenewsLeaseWithoutExtraMessage() {
    ReadFixture f = ReadFixture.of(3, LEASES).leadSettled();
    f.answer("s2", f.heartbeat());
    for (int i = 0; i < 10; i++) {
      f.answer("s2", f.heartbeat());
      f.now += 49 * MS;
      assertThat(servedByLease(f)).isTrue();
      f.now -= 49 * MS;
    }
    ReadFixture without = ReadFixture.of(3, ReadOptions.DEFAULTS).leadSettled();
    assertThat(without.heartbeat()).as("read round in a heartbeat when leases are off").isZero();
    assertThat(without.heartbeat()).isZero();
  }

  @Test
  void answersToOldRoundsGiveNoLease() {
    ReadFixture f = ReadFixture.of(3, LEASES).leadSettled();
    long old = f.heartbeat();
    f.answer("s3", old);
    f.heartbeat();
    f.answer("s2", old);
    f.heartbeat();
    f.answer("s2", old);
    assertThat(servedByLease(f)).isFalse();
  }

  /** Answers from different times do not add up to a quorum. */
  @Test
  void leaseNeedsQuorumOfAnswersAtTheSameTime() {
    ReadFixture f = ReadFixture.of(5, LEASES).leadSettled();
    f.answer("s2", f.heartbeat());
    f.heartbeat();
    f.answer("s3", f.heartbeat());
    assertThat(servedByLease(f)).isFalse();
    f.answer("s4", f.heartbeat());
    assertThat(servedByLease(f)).isTrue();
  }

  /** A nonvoter has no vote that it could withhold from another candidate. */
  @Points(1)
  @Exercise("3.7")
  @Rule("UN-6")
  @Bugs("B15-lease")
  @Test
  void nonvotersDoNotCountForLease() {
    Configuration configuration =
        Configurations.ofVoters(List.of("s1", "s2", "s3")).toBuilder()
            .addServers(Configurations.nonvoter("s4", "s4"))
            .addServers(Configurations.nonvoter("s5", "s5"))
            .build();
    ReadFixture f = ReadFixture.of(configuration, LEASES, 1).leadSettled();
    long round = f.heartbeat();
    f.answer("s4", round);
    f.answer("s5", round);
    assertThat(servedByLease(f))
        .withFailMessage(
            "Only two nonvoters have answered the heartbeat.\n"
                + "s1 served a read by lease, but should wait for a quorum of voters.")
        .isFalse();
    for (int voters : new int[] {2, 4, 5}) {
      assertNoLease(
          answeredBy(voters / 2, voters),
          "s1 leads "
              + voters
              + " voters. A nonvoter has answered its heartbeat, but a quorum needs one more voter.");
    }
    for (int otherVoters = 1; otherVoters <= 3; otherVoters++) {
      checkLeaderWithoutVote(otherVoters, new Change.RemoveServer("s1"));
      checkLeaderWithoutVote(otherVoters, new Change.DemoteVoter("s1"));
    }
    f.answer("s2", round);
    assertServedByLease(f);
    for (int voters : new int[] {2, 4, 5}) {
      assertServedByLease(answeredBy(voters / 2 + 1, voters));
    }
  }

  /** Returns a leader that can rely on a nonvoter, and on some voters including itself. */
  private static ReadFixture answeredBy(int boundVoters, int voters) {
    ReadFixture f = ReadFixture.withNonvoter(voters, LEASES).leadSettled();
    long round = f.heartbeat();
    f.answer("s" + (voters + 1), round);
    for (int voter = 2; voter <= boundVoters; voter++) {
      f.answer("s" + voter, round);
    }
    return f;
  }

  private static void checkLeaderWithoutVote(int otherVoters, Change change) {
    ReadFixture f = ReadFixture.of(otherVoters + 1, LEASES).leadSettled();
    long round = f.heartbeat();
    int answers = otherVoters / 2;
    for (int voter = 2; voter <= answers + 1; voter++) {
      f.answer("s" + voter, round);
    }
    f.step(s -> f.membership.change(s, 1, change, 0, Long.MAX_VALUE));
    // The tests of exercises 3.1 and 3.2 report a change that does not begin.
    if (!f.history.votes("s1")) {
      String verb = change instanceof Change.RemoveServer ? "removing" : "demoting";
      assertNoLease(
          f,
          "s1 is %s itself. Its heartbeat has the answers of %s of %s voters."
              .formatted(verb, answers, otherVoters));
    }
  }

  /**
   * An earlier leader may have acknowledged entries that this leader does not know to be committed.
   */
  @Points(1)
  @Exercise("3.7")
  @Rule({"UN-6", "UN-5"})
  @Bugs("B16-lease")
  @Test
  void noLeaseBeforeFirstCommitOfTerm() {
    Configuration configuration = Configurations.ofVoters(List.of("s1", "s2", "s3"));
    ReadFixture f = ReadFixture.of(configuration, LEASES, 1).lead();
    long round = f.heartbeat();
    f.receive(
        "s2",
        f.core.currentTerm(),
        Envelope.newBuilder()
            .setAppendEntriesReply(
                AppendEntriesReply.newBuilder().setPrevLogIndex(1).setReadRound(round)));
    expect(
        "No follower has acknowledged the no-op of the new leader s1.",
        "The commitIndex of s1",
        f.replication.commitIndex(),
        0);
    assertThat(servedByLease(f))
        .withFailMessage(
            "s1 has not committed an entry of its term.\n"
                + "It served a read by lease, but should not.")
        .isFalse();
  }

  @Test
  void singleVoterAlwaysHasLease() {
    ReadFixture f = ReadFixture.of(1, LEASES).leadSettled();
    assertThat(servedByLease(f)).isTrue();
    f.now += 10 * T;
    assertThat(servedByLease(f)).isTrue();
  }

  /**
   * Even if the transfer has failed, the TimeoutNow message may still reach its target. The others
   * then vote for the target in spite of the lease.
   */
  @Points(1)
  @Exercise("3.7")
  @Rule("UN-6")
  @Bugs("B17-transfer")
  @Test
  void noLeaseAfterTimeoutNowForRestOfTerm() {
    ReadFixture f = ReadFixture.of(3, LEASES).leadSettled();
    f.answer("s2", f.heartbeat());
    assertServedByLease(f);
    f.step(s -> f.membership.transfer(s, 1, "s3"));
    expect(
        "s1 was asked to transfer leadership to s3, which has the whole log.",
        "The number of TimeoutNow messages",
        f.sent(BodyCase.TIMEOUT_NOW).size(),
        1);
    f.answer("s2", f.heartbeat());
    assertThat(servedByLease(f))
        .withFailMessage(
            "s1 sent TimeoutNow, and the transfer is under way.\n"
                + "It served a read by lease, but should not.")
        .isFalse();
    f.answer("s2", f.heartbeat());
    f.pass(T);
    f.answer("s2", f.replication.newestReadRound());
    assertThat(f.transfer.underWay())
        .withFailMessage(
            "s3 did not take over within an election timeout.\n"
                + "s1 continues the transfer, but should end it.")
        .isFalse();
    f.answer("s2", f.heartbeat());
    assertThat(servedByLease(f))
        .withFailMessage(
            "s1 sent TimeoutNow in this term, and the transfer failed.\n"
                + "It served a read by lease, but should not.")
        .isFalse();
    f.hear("s3", f.core.currentTerm() + 1);
    f.leadSettled();
    f.answer("s2", f.heartbeat());
    assertServedByLease(f);
  }

  /** The time of the lease has not ended, but there may be a new leader in a later term. */
  @Test
  void leaseEndsWhenAnotherServerLeads() {
    ReadFixture f = ReadFixture.of(3, LEASES).leadSettled();
    f.answer("s2", f.heartbeat());
    assertThat(servedByLease(f)).isTrue();
    f.hear("s3", f.core.currentTerm() + 1);
    f.read(1, ReadLevel.LEASE);
    assertThat(f.answers()).isEmpty();
    f.asked("s3");
    f.leadSettled();
    assertThat(servedByLease(f)).as("served by the lease of an earlier term").isFalse();
  }

  @Test
  void leaseEndsWhenLeaderStepsDown() {
    ReadFixture f = ReadFixture.of(3, LEASES).leadSettled();
    f.answer("s2", f.heartbeat());
    assertThat(servedByLease(f)).isTrue();
    f.step(Step::becomeFollower);
    f.read(2, ReadLevel.LEASE);
    assertThat(f.answers())
        .containsExactly(new ReadFailed(2, Reason.NOT_LEADER, "no leader is known", ""));
  }

  /**
   * The lease needs a quorum of the current configuration. After the group has grown, earlier
   * answers may not be enough.
   */
  @Test
  void leaseNeedsQuorumOfCurrentConfiguration() {
    ReadFixture f = ReadFixture.of(1, LEASES).leadSettled();
    assertThat(servedByLease(f)).isTrue();
    f.step(s -> f.membership.change(s, 1, new Change.AddNonvoter("s2", "s2"), 0, Long.MAX_VALUE));
    f.answer("s2", 0);
    assertThat(servedByLease(f)).isTrue();
    f.step(s -> f.membership.change(s, 2, new Change.AddVoter("s2", "s2"), 0, Long.MAX_VALUE));
    f.answer("s2", 0);
    assertThat(f.history.votes("s2")).as("promoted").isTrue();
    assertThat(servedByLease(f)).isFalse();
    f.answer("s2", f.heartbeat());
    assertThat(servedByLease(f)).isTrue();
  }

  /**
   * The leader leads until its removal is committed. But the leader is no longer a voter, so it
   * does not count itself.
   */
  @Test
  void leaderThatRemovesItselfDoesNotCountForLease() {
    ReadFixture f = ReadFixture.of(3, LEASES).leadSettled();
    f.step(s -> f.membership.change(s, 1, new Change.RemoveServer("s1"), 0, Long.MAX_VALUE));
    assertThat(f.history.votes("s1")).isFalse();
    f.answer("s2", f.heartbeat());
    assertThat(f.core.role()).isEqualTo(Role.LEADER);
    assertThat(servedByLease(f)).isFalse();
  }

  @Test
  void leaseReadWithoutLeaseAsksQuorum() {
    for (ReadOptions options : List.of(LEASES, ReadOptions.DEFAULTS)) {
      ReadFixture f = ReadFixture.of(3, options).leadSettled();
      f.read(1, ReadLevel.LEASE);
      assertThat(f.answers()).isEmpty();
      long round = f.sent(BodyCase.APPEND_ENTRIES).get(0).getAppendEntries().getReadRound();
      f.answer("s2", round);
      assertThat(f.answers()).containsExactly(new ReadReady(1, 2));
      assertThat(f.reads.served().byLease()).isZero();
    }
  }

  /** A linearizable read must not depend on clocks. */
  @Test
  void linearizableReadDoesNotUseLease() {
    ReadFixture f = ReadFixture.of(3, LEASES).leadSettled();
    f.answer("s2", f.heartbeat());
    f.read(1, ReadLevel.LINEARIZABLE);
    assertThat(f.answers()).isEmpty();
    assertThat(f.sent(BodyCase.APPEND_ENTRIES)).hasSize(2);
    ReadFixture asked = ReadFixture.of(3, LEASES).leadSettled();
    asked.answer("s2", asked.heartbeat());
    asked.ask("s2", 9);
    assertThat(asked.sent(BodyCase.READ_INDEX_REPLY)).isEmpty();
  }

  /**
   * Reads may start many rounds during one lease. The leader stores only a few start times. Several
   * rounds share the start time of the first of them.
   */
  @Test
  void manyRoundsNeedOnlyFewStartTimes() {
    Lease lease = new Lease(LEASE);
    for (int round = 1; round <= 100_000; round++) {
      lease.started(round, round * 10_000L);
    }
    StringBuilder text = new StringBuilder();
    lease.describe(text);
    assertThat(text.toString().split("=", -1)).hasSizeLessThan(70);
    long now = 100_000 * 10_000L;
    assertThat(lease.holds(100_000, now)).isTrue();
    assertThat(lease.holds(100_000, now + LEASE - LEASE / 64))
        .as("lease valid until 1/64 before its end")
        .isTrue();
    assertThat(lease.holds(100_000, now + LEASE)).isFalse();
    assertThat(lease.holds(80_000, now)).isFalse();
  }

  @Test
  void settingsThatMakeLeasesUnsafeAreRefused() {
    for (double drift : new double[] {-0.1, 1, 2, Double.NaN, Double.POSITIVE_INFINITY}) {
      assertThatThrownBy(() -> ReadOptions.withLeases(drift))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("maxClockDrift");
    }
    for (RaftConfig config :
        List.of(
            RaftConfig.builder("s1").preVote(false).build(),
            RaftConfig.builder("s1").checkQuorum(false).build())) {
      assertThat(ReadOptions.DEFAULTS.leaseNanos(config)).isEqualTo(T);
      assertThatThrownBy(() -> LEASES.leaseNanos(config))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("preVote and checkQuorum");
    }
    assertThat(LEASES.leaseNanos(RaftConfig.defaults("s1"))).isEqualTo(LEASE);
  }

  private static void assertServedByLease(ReadFixture f) {
    HarmlessFailure.throwIf(
        !servedByLease(f),
        "A quorum has answered a heartbeat, and the lease has not expired. The leader must serve the read from its lease.");
  }

  private static void assertNoLease(ReadFixture f, String situation) {
    assertThat(servedByLease(f))
        .withFailMessage(situation + "\ns1 served a read by lease, but should not.")
        .isFalse();
  }
}
