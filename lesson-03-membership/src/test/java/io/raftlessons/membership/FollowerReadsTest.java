package io.raftlessons.membership;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.core.CoreFixture.T;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.membership.ReadLevel.LINEARIZABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.core.CoreFixture;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.course.TestNote;
import io.raftlessons.replication.ReadEffect.ReadFailed;
import io.raftlessons.replication.ReadEffect.ReadReady;
import io.raftlessons.replication.ReadEffect.Reason;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import io.raftlessons.wire.ReadIndexReply;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/**
 * Tests reads at followers: with a read index from the leader, and with a maximum age (thesis 6.4).
 */
class FollowerReadsTest {
  private static final ReadLevel STALE = ReadLevel.boundedStale(Duration.ofMillis(100));

  /** Returns a follower of s2 in term 2. */
  private static ReadFixture follower() {
    ReadFixture f = ReadFixture.of(3, ReadOptions.DEFAULTS);
    f.hear("s2", 2);
    return f;
  }

  private static ReadFailed lost(long id, String leader) {
    String why = "the leader changed before it confirmed the read";
    return new ReadFailed(id, Reason.LEADERSHIP_LOST, why, leader);
  }

  private static ReadIndexReply reply(long question, boolean ready, long index) {
    return ReadIndexReply.newBuilder()
        .setRequestId(question)
        .setReady(ready)
        .setReadIndex(index)
        .build();
  }

  /** Returns the answers of the last step to a follower, in words. */
  private static List<String> answersTo(ReadFixture f, String follower) {
    return f.toldTo(follower).stream().map(FollowerReadsTest::inWords).toList();
  }

  private static String inWords(ReadIndexReply reply) {
    return reply.getReady()
        ? "index " + reply.getReadIndex() + " for request " + reply.getRequestId()
        : "refusal of request " + reply.getRequestId();
  }

  @Test
  void followerReadsAtIndexFromLeader() {
    ReadFixture f = follower();
    f.read(7, LINEARIZABLE);
    long question = f.asked("s2");
    assertThat(f.answers()).isEmpty();
    f.told("s2", question, true, 5);
    assertThat(f.answers()).containsExactly(new ReadReady(7, 5));
    f.told("s2", question, true, 5);
    assertThat(f.answers()).as("results after the leader's answer has arrived twice").isEmpty();
    assertThat(f.reads.served()).isEqualTo(new ReadLevels.Served(0, 1, 0));
  }

  /** Only a leader has a lease, and a follower does not know whether its leader has one. */
  @Test
  void leaseReadAtFollowerAsksLeader() {
    ReadFixture f = ReadFixture.of(3, ReadFixture.LEASES);
    f.hear("s2", 2);
    f.read(7, ReadLevel.LEASE);
    f.told("s2", f.asked("s2"), true, 1);
    assertThat(f.answers()).containsExactly(new ReadReady(7, 1));
  }

  /** As in HashiCorp's interface, only a leader can answer this call. */
  @Test
  void readWithoutLevelFailsAtFollower() {
    ReadFixture f = follower();
    f.step(s -> f.reads.read(s, 7));
    assertThat(f.answers())
        .containsExactly(new ReadFailed(7, Reason.NOT_LEADER, "not the leader", "s2"));
  }

  /** The leader's answer may be older than a read that started after the request was sent. */
  @Test
  void readsDuringRequestShareNextRequest() {
    ReadFixture f = follower();
    f.read(1, LINEARIZABLE);
    long first = f.asked("s2");
    f.read(2, LINEARIZABLE);
    f.read(3, LINEARIZABLE);
    assertThat(f.sent(BodyCase.READ_INDEX)).isEmpty();
    f.told("s2", first, true, 5);
    assertThat(f.answers()).containsExactly(new ReadReady(1, 5));
    long second = f.asked("s2");
    assertThat(second).isGreaterThan(first);
    f.told("s2", first, true, 5);
    assertThat(f.answers()).as("results after a late answer to the first request").isEmpty();
    f.told("s2", second, true, 6);
    assertThat(f.answers()).containsExactly(new ReadReady(2, 6), new ReadReady(3, 6));
  }

  /** The request or its answer may get lost. */
  @Test
  void requestIsRepeatedUntilItIsAnswered() {
    ReadFixture f = follower();
    f.read(1, LINEARIZABLE);
    long question = f.asked("s2");
    f.pass(49 * MS);
    assertThat(f.sent(BodyCase.READ_INDEX)).isEmpty();
    for (int i = 0; i < 5; i++) {
      f.hear("s2", 2);
      assertThat(f.effects.wakeAt()).isLessThanOrEqualTo(f.now + 50 * MS);
      f.pass(50 * MS);
      assertThat(f.asked("s2")).isEqualTo(question);
    }
    f.told("s2", question, true, 1);
    assertThat(f.answers()).containsExactly(new ReadReady(1, 1));
    f.hear("s2", 2);
    f.pass(60 * MS);
    assertThat(f.sent(BodyCase.READ_INDEX)).isEmpty();
  }

  @Test
  void answerFromOtherServerOrToOtherRequestIsIgnored() {
    ReadFixture f = follower();
    f.read(1, LINEARIZABLE);
    long question = f.asked("s2");
    f.told("s3", question, true, 9);
    f.told("s2", question + 1, true, 9);
    assertThat(f.answers()).isEmpty();
    f.told("s2", question, true, 1);
    assertThat(f.answers()).containsExactly(new ReadReady(1, 1));
  }

  /**
   * The read index of an earlier leader may be lower than the index of a write that a later leader
   * has acknowledged.
   */
  @Test
  void newLeaderFailsWaitingReadsAndLateAnswerIsIgnored() {
    ReadFixture f = follower();
    f.read(1, LINEARIZABLE);
    long question = f.asked("s2");
    f.read(2, LINEARIZABLE);
    f.hear("s3", 3);
    assertThat(f.answers()).containsExactly(lost(1, "s3"), lost(2, "s3"));
    f.read(3, LINEARIZABLE);
    assertThat(f.asked("s3")).isNotEqualTo(question);
    f.receive("s2", 2, envelope(reply(question, true, 4)));
    f.told("s2", question, true, 4);
    assertThat(f.answers()).isEmpty();
  }

  private static Envelope.Builder envelope(ReadIndexReply reply) {
    return Envelope.newBuilder().setReadIndexReply(reply);
  }

  /** Another server may have been the leader between the two terms. */
  @Test
  void answerOfSameLeaderFromEarlierTermIsIgnored() {
    ReadFixture f = follower();
    f.read(1, LINEARIZABLE);
    long question = f.asked("s2");
    f.hear("s2", 4);
    assertThat(f.answers()).containsExactly(lost(1, "s2"));
    f.read(2, LINEARIZABLE);
    long next = f.asked("s2");
    f.receive("s2", 2, envelope(reply(question, true, 4)));
    f.receive("s2", 2, envelope(reply(next, true, 4)));
    assertThat(f.answers()).isEmpty();
  }

  @Test
  void waitingReadsFailWhenServerHasNoLeader() {
    ReadFixture f = follower();
    f.read(1, LINEARIZABLE);
    f.pass(2 * T);
    assertThat(f.answers())
        .as("results when the leader is no longer heard")
        .containsExactly(lost(1, ""));
    f.read(2, LINEARIZABLE);
    assertThat(f.answers())
        .containsExactly(new ReadFailed(2, Reason.NOT_LEADER, "no leader is known", ""));
    f.hear("s2", 2);
    f.read(3, LINEARIZABLE);
    f.step(Step::becomeCandidate);
    assertThat(f.answers()).containsExactly(lost(3, ""));
  }

  /**
   * Requests from different starts have different ids, because an answer to an earlier start may
   * still arrive.
   */
  @Test
  void answerToEarlierStartIsIgnored() {
    ReadFixture before = follower();
    before.read(1, LINEARIZABLE);
    long question = before.asked("s2");
    Configuration three = Configurations.ofVoters(CoreFixture.servers(3));
    ReadFixture f = ReadFixture.of(three, ReadOptions.DEFAULTS, 2);
    f.hear("s2", 2);
    f.read(1, LINEARIZABLE);
    f.told("s2", question, true, 1);
    assertThat(f.answers()).isEmpty();
  }

  /**
   * A leader silently drops malformed messages. With a malformed request id, the reads would wait
   * for ever.
   */
  @Test
  void requestsOfEveryStartAreAnsweredAndHaveDifferentIds() {
    Configuration three = Configurations.ofVoters(CoreFixture.servers(3));
    ReadFixture leader = ReadFixture.of(3, ReadOptions.DEFAULTS).leadSettled();
    Set<Long> questions = new TreeSet<>();
    for (int starts = 1; starts <= 20; starts++) {
      ReadFixture f = ReadFixture.of(three, ReadOptions.DEFAULTS, starts);
      f.hear("s2", 2);
      f.read(1, LINEARIZABLE);
      long question = f.asked("s2");
      leader.ask("s2", question);
      assertThat(leader.sent(BodyCase.APPEND_ENTRIES)).as("start " + starts).isNotEmpty();
      long round = leader.sent(BodyCase.APPEND_ENTRIES).get(0).getAppendEntries().getReadRound();
      leader.answer("s3", round);
      assertThat(leader.toldTo("s2"))
          .as("start " + starts)
          .containsExactly(reply(question, true, 2));
      assertThat(questions.add(question)).as("start " + starts).isTrue();
    }
  }

  @Test
  void refusedReadFailsAndNamesLeader() {
    ReadFixture f = follower();
    f.read(1, LINEARIZABLE);
    f.told("s2", f.asked("s2"), false, 0);
    assertThat(f.answers())
        .containsExactly(
            new ReadFailed(1, Reason.NOT_LEADER, "s2 does not confirm the read", "s2"));
  }

  @Test
  void followerRefusesReadsBeyondLimit() {
    ReadFixture f = follower();
    f.step(
        s -> {
          for (int id = 0; id < 20_000; id++) {
            f.reads.read(s, id, LINEARIZABLE);
          }
        });
    assertThat(f.answers()).isEmpty();
    f.read(20_000, LINEARIZABLE);
    assertThat(f.answers())
        .containsExactly(
            new ReadFailed(20_000, Reason.BUSY, "20000 reads are not confirmed yet", "s2"));
  }

  /**
   * Each follower numbers its own requests, and so does the leader with its reads. So the ids of
   * two requests may be equal.
   */
  @Points(1)
  @Exercise("3.8")
  @Rule("UN-5")
  @Bugs("R20-at-once")
  @Test
  void leaderAnswersFollowerWhenQuorumHasConfirmed() {
    ReadFixture f = ReadFixture.of(5, ReadOptions.DEFAULTS).leadSettled();
    f.read(1, LINEARIZABLE);
    long first = f.sent(BodyCase.APPEND_ENTRIES).get(0).getAppendEntries().getReadRound();
    for (String follower : List.of("s2", "s4")) {
      f.ask(follower, 9);
      HarmlessFailure.throwIf(
          f.toldTo(follower).equals(List.of(reply(9, false, 0))),
          "%s asked s1 for a read index. s1 leads and refused, but should ask a quorum."
              .formatted(follower));
      assertThat(f.toldTo(follower))
          .withFailMessage(
              "%s asked s1 for a read index.\n"
                  + "s1 answered at once, but should wait for a quorum.",
              follower)
          .isEmpty();
    }
    f.answer("s2", first);
    f.answer("s3", first);
    expect(
        "Three of five voters have confirmed the round of the leader's own read.",
        "The list of read results",
        f.answers(),
        List.of(new ReadReady(1, 2)));
    assertThat(f.sent(BodyCase.READ_INDEX_REPLY))
        .withFailMessage(
            "s2 and s4 asked for a read index after the confirmed round had started.\n"
                + "s1 answered, but should wait for the next round.")
        .isEmpty();
    HarmlessFailure.throwIf(
        f.sent(BodyCase.APPEND_ENTRIES).isEmpty(),
        "Two followers wait for a read index. s1 started no round for them, but should.");
    long second = f.sent(BodyCase.APPEND_ENTRIES).get(0).getAppendEntries().getReadRound();
    f.answer("s2", second);
    assertThat(f.sent(BodyCase.READ_INDEX_REPLY))
        .withFailMessage(
            "Two of five voters have confirmed the round for s2 and s4.\n"
                + "s1 answered, but should wait for a quorum.")
        .isEmpty();
    f.answer("s3", second);
    for (String follower : List.of("s2", "s4")) {
      HarmlessFailure.throwIf(
          f.toldTo(follower).isEmpty(),
          "A quorum has confirmed s1. %s still waits for its read index, but should get it."
              .formatted(follower));
    }
    expect(
        "Three of five voters have confirmed the round for s2 and s4.",
        "The list of answers to s2",
        answersTo(f, "s2"),
        List.of("index 2 for request 9"));
    expect(
        "Three of five voters have confirmed the round for s2 and s4.",
        "The list of answers to s4",
        answersTo(f, "s4"),
        List.of("index 2 for request 9"));
    expect(
        "Three of five voters have confirmed the round for s2 and s4.",
        "The list of results for the leader's own callers",
        f.answers(),
        List.of());
  }

  @Points(1)
  @Exercise("3.8")
  @Rule("UN-62")
  @Bugs("R20-at-once")
  @Test
  void repeatedRequestIsAnsweredOnce(TestReporter reporter) {
    ReadFixture f = ReadFixture.of(3, ReadOptions.DEFAULTS).leadSettled();
    f.ask("s2", 9);
    expect(
        "s2 asked s1 for a read index, and no quorum has confirmed the read.",
        "The list of answers to s2",
        answersTo(f, "s2"),
        List.of());
    HarmlessFailure.throwIf(
        f.sent(BodyCase.APPEND_ENTRIES).isEmpty(),
        "s2 asked s1 for a read index. s1 started no round, but should.");
    long round = f.sent(BodyCase.APPEND_ENTRIES).get(0).getAppendEntries().getReadRound();
    f.ask("s2", 9);
    assertThat(f.sent(BodyCase.APPEND_ENTRIES))
        .withFailMessage(
            "s2 repeated a request that still waits.\n"
                + "s1 sent new AppendEntries, but should ignore the repetition.")
        .isEmpty();
    assertThat(f.toldTo("s2"))
        .withFailMessage(
            "s2 repeated a request that still waits.\n"
                + "s1 answered with an index, but should wait for a quorum.")
        .noneMatch(ReadIndexReply::getReady);
    TestNote.addIf(
        !f.toldTo("s2").isEmpty(),
        reporter,
        "s1 refuses a repeated request that still waits. A follower's read then fails whenever "
            + "the quorum takes longer than a heartbeat interval. Ignore the repetition.");
    f.answer("s3", round);
    expect(
        "s2 sent request 9 twice, and a quorum has confirmed the read.",
        "The list of answers to s2",
        answersTo(f, "s2"),
        List.of("index 2 for request 9"));
    assertThat(f.sent(BodyCase.APPEND_ENTRIES))
        .withFailMessage(
            "s2 sent request 9 twice, and has got its answer.\n"
                + "s1 started a second read for the repetition, but should not.")
        .isEmpty();
    f.ask("s2", 9);
    assertThat(f.sent(BodyCase.APPEND_ENTRIES))
        .withFailMessage(
            "s2 repeated an answered request, so the answer may have been lost.\n"
                + "s1 sent no AppendEntries, but should start a new round.")
        .isNotEmpty();
    checkTwoRequestsOfOneFollower(2);
    checkTwoRequestsOfOneFollower(4);
  }

  /** Checks that a request with another id is no repetition, and gets a round of its own. */
  private static void checkTwoRequestsOfOneFollower(int voters) {
    ReadFixture f = ReadFixture.withNonvoter(voters, ReadOptions.DEFAULTS).leadSettled();
    String nonvoter = "s" + (voters + 1);
    f.ask("s2", 1);
    f.ask("s2", 2);
    for (int request = 1; request <= 2; request++) {
      long round = f.replication.newestReadRound();
      f.answer(nonvoter, round);
      for (int voter = 2; voter <= voters / 2 + 1; voter++) {
        f.answer("s" + voter, round);
      }
      expect(
          "s2 sent the requests 1 and 2. A quorum has just confirmed s1 after request "
              + request
              + ".",
          "The list of answers to s2",
          answersTo(f, "s2"),
          List.of("index 2 for request " + request));
    }
  }

  /** The request waits for the leader's first commit instead of failing. */
  @Test
  void requestWaitsForFirstCommitOfTerm() {
    ReadFixture f = ReadFixture.of(3, ReadOptions.DEFAULTS).lead();
    f.ask("s2", 9);
    assertThat(f.sent(BodyCase.READ_INDEX_REPLY)).isEmpty();
    f.answer("s3", 0);
    assertThat(f.replication.commitIndex()).isEqualTo(2);
    assertThat(f.sent(BodyCase.READ_INDEX_REPLY)).isEmpty();
    long round = f.sent(BodyCase.APPEND_ENTRIES).get(0).getAppendEntries().getReadRound();
    f.answer("s3", round);
    assertThat(f.toldTo("s2")).containsExactly(reply(9, true, 2));
  }

  @Points(1)
  @Exercise("3.8")
  @Rule("UN-62")
  @Bugs("R20-at-once")
  @Test
  void leaderThatStepsDownRefusesWaitingRequests() {
    ReadFixture f = ReadFixture.of(3, ReadOptions.DEFAULTS).leadSettled();
    f.ask("s2", 9);
    f.step(Step::becomeFollower);
    expect(
        "s1 stepped down while request 9 of s2 waited.\n"
            + "It must refuse with an answer that is not ready.",
        "The list of answers to s2",
        answersTo(f, "s2"),
        List.of("refusal of request 9"));
    f.ask("s3", 4);
    expect(
        "s3 asked the follower s1 for a read index.\n"
            + "s1 must refuse with an answer that is not ready.",
        "The list of answers to s3",
        answersTo(f, "s3"),
        List.of("refusal of request 4"));
  }

  @Points(1)
  @Exercise("3.8")
  @Rule("UN-62")
  @Bugs("R20-stranger")
  @Test
  void leaderRefusesRequestOfNonmember() {
    ReadFixture f = ReadFixture.of(3, ReadOptions.DEFAULTS).leadSettled();
    f.ask("s9", 1);
    expect(
        "s9 is not a member, and asked s1 for a read index.\n"
            + "s1 must refuse with an answer that is not ready.",
        "The list of answers to s9",
        answersTo(f, "s9"),
        List.of("refusal of request 1"));
    f.step(s -> f.membership.change(s, 1, new Change.RemoveServer("s3"), 0, Long.MAX_VALUE));
    f.ask("s3", 2);
    expect(
        "The removed s3 asked s1 for a read index.\n"
            + "s1 must refuse with an answer that is not ready.",
        "The list of answers to s3",
        answersTo(f, "s3"),
        List.of("refusal of request 2"));
    Configuration withNonvoter =
        Configurations.ofVoters(List.of("s1", "s2", "s3")).toBuilder()
            .addServers(Configurations.nonvoter("s4", "s4"))
            .build();
    ReadFixture other = ReadFixture.of(withNonvoter, ReadOptions.DEFAULTS, 1).leadSettled();
    other.ask("s4", 3);
    expect(
        "The nonvoter s4 asked s1 for a read index.\n"
            + "s4 is a member, so its request must wait for a quorum.",
        "The list of answers to s4",
        answersTo(other, "s4"),
        List.of());
  }

  @Test
  void nonmemberRefusesReads() {
    for (Configuration without :
        List.of(Configurations.ofVoters(List.of("s2", "s3")), Configuration.getDefaultInstance())) {
      ReadFixture f = ReadFixture.of(without, ReadOptions.DEFAULTS, 1);
      f.hear("s2", 2);
      f.read(1, LINEARIZABLE);
      ReadFailed refused = new ReadFailed(1, Reason.NOT_LEADER, "s1 is not a member", "s2");
      assertThat(f.answers()).containsExactly(refused);
      f.read(1, STALE);
      assertThat(f.answers()).containsExactly(refused);
    }
  }

  /** A leader sends nothing to a server that it has removed, so no answer would arrive. */
  @Test
  void waitingReadsFailWhenServerLearnsOfItsRemoval() {
    ReadFixture f = follower();
    f.read(1, LINEARIZABLE);
    f.read(2, LINEARIZABLE);
    Configuration without = Configurations.ofVoters(List.of("s2", "s3"));
    AppendEntries removal =
        AppendEntries.newBuilder()
            .setPrevLogIndex(1)
            .setPrevLogTerm(1)
            .addEntries(MembershipFixture.configuration(2, 2, without))
            .build();
    f.receive("s2", 2, Envelope.newBuilder().setAppendEntries(removal));
    String why = "s1 is not a member";
    assertThat(f.answers())
        .containsExactly(
            new ReadFailed(1, Reason.NOT_LEADER, why, "s2"),
            new ReadFailed(2, Reason.NOT_LEADER, why, "s2"));
    f.pass(60 * MS);
    assertThat(f.sent(BodyCase.READ_INDEX)).isEmpty();
  }

  @Test
  void nonvoterServesReads() {
    Configuration configuration =
        Configurations.ofVoters(List.of("s2", "s3")).toBuilder()
            .addServers(Configurations.nonvoter("s1", "s1"))
            .build();
    ReadFixture f = ReadFixture.of(configuration, ReadOptions.DEFAULTS, 1);
    f.hear("s2", 2);
    f.read(1, LINEARIZABLE);
    f.told("s2", f.asked("s2"), true, 1);
    assertThat(f.answers()).containsExactly(new ReadReady(1, 1));
  }

  /** The age counts from the time of the request, because the answer may have been delayed. */
  @Test
  void staleReadIsServedAtOnceOnlyWithinMaximumAge() {
    ReadFixture f = follower();
    f.read(1, STALE);
    long question = f.asked("s2");
    f.pass(40 * MS);
    f.told("s2", question, true, 5);
    assertThat(f.answers()).containsExactly(new ReadReady(1, 5));
    f.pass(60 * MS);
    f.read(2, STALE);
    assertThat(f.answers()).containsExactly(new ReadReady(2, 5));
    assertThat(f.sent(BodyCase.READ_INDEX)).isEmpty();
    f.hear("s2", 2);
    f.now++;
    f.read(3, STALE);
    assertThat(f.answers()).isEmpty();
    f.told("s2", f.asked("s2"), true, 6);
    assertThat(f.answers()).containsExactly(new ReadReady(3, 6));
    assertThat(f.reads.served()).isEqualTo(new ReadLevels.Served(0, 2, 1));
  }

  /** The leader may have answered the first message of a repeated request. */
  @Test
  void ageOfRepeatedRequestCountsFromFirstMessage() {
    ReadFixture f = follower();
    f.read(1, LINEARIZABLE);
    long question = f.asked("s2");
    f.pass(60 * MS);
    assertThat(f.asked("s2")).isEqualTo(question);
    f.told("s2", question, true, 5);
    f.now += 41 * MS;
    f.read(2, STALE);
    assertThat(f.answers()).isEmpty();
  }

  /**
   * The maximum age does not depend on who leads. So reads with a maximum age work for a while
   * without a leader.
   */
  @Test
  void staleReadWithinMaximumAgeNeedsNoLeader() {
    ReadFixture f = follower();
    f.read(1, LINEARIZABLE);
    f.told("s2", f.asked("s2"), true, 5);
    f.step(Step::becomeCandidate);
    assertThat(f.core.role()).isEqualTo(Role.CANDIDATE);
    f.read(2, STALE);
    assertThat(f.answers()).containsExactly(new ReadReady(2, 5));
    f.now += 101 * MS;
    f.read(3, STALE);
    assertThat(f.answers())
        .containsExactly(new ReadFailed(3, Reason.NOT_LEADER, "no leader is known", ""));
  }

  @Test
  void negativeMaximumAgeOrMoreThanOneDayIsRefused() {
    ReadLevel.boundedStale(Duration.ZERO);
    ReadLevel.boundedStale(Duration.ofDays(1));
    assertThatThrownBy(() -> ReadLevel.boundedStale(Duration.ofNanos(-1)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> ReadLevel.boundedStale(Duration.ofDays(1).plusNanos(1)))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
