package io.raftlessons.election;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.core.CoreFixture.T;
import static io.raftlessons.core.CoreFixture.heartbeat;
import static io.raftlessons.core.CoreFixture.heartbeatReply;
import static io.raftlessons.core.CoreFixture.preVote;
import static io.raftlessons.core.CoreFixture.preVoteGranted;
import static io.raftlessons.core.CoreFixture.preVoteReply;
import static io.raftlessons.core.CoreFixture.requestVote;
import static io.raftlessons.core.CoreFixture.vote;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.course.Expectations.expectAtLeast;
import static io.raftlessons.election.ElectionFixture.group;
import static io.raftlessons.election.ElectionFixture.started;

import io.raftlessons.core.Effect.SendNow;
import io.raftlessons.core.Role;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the cases in the comments of {@link AbstractElection} that a solution easily misses. */
class ElectionContractsTest {
  @Points(1)
  @Exercise("1.1")
  @Rule("FOL-2")
  @Bugs("E30")
  @Test
  void followerWaitsItsRandomTimeoutAndLeaderTheMinimum() {
    ElectionFixture follower = started(3);
    long timeout = follower.timer();
    follower.pass(100 * MS).receive(heartbeat("s2", 1));
    expect(
        "Follower s1 has drawn a random timeout, and then heard its leader.",
        "The time until its timer expires, in nanoseconds,",
        follower.timer(),
        timeout);
    follower.receive(vote("s3", 2, false));
    expectAtLeast(
        "Follower s1 has just heard its leader, and then learned of a higher term.",
        "The time until its timer expires, in nanoseconds,",
        follower.timer(),
        timeout);
    expect(
        "s1 has just become the leader.",
        "The time until its timer expires, in nanoseconds,",
        started(3).becomeLeader().timer(),
        T);
  }

  @Points(1)
  @Exercise({"1.3", "1.1"})
  @Rule("RV-2")
  @Bugs("E31")
  @Test
  void candidateWithAStaleLogGetsNoVoteEvenInATransfer() {
    for (boolean transfer : new boolean[] {false, true}) {
      ElectionFixture server = group(3).stored(3, "").log(3, 3).start().passMinimumTimeout();
      Envelope.Builder request = requestVote("s2", 4, 2, 9).toBuilder();
      request.setRequestVote(request.getRequestVote().toBuilder().setLeadershipTransfer(transfer));
      server.receive(request.build());
      expect(
          "The log of s1 ends in term 3. s2 asked for a vote with a log that ends in term 2, and with leadershipTransfer "
              + transfer
              + ".",
          "The vote of s1",
          server.core.votedFor(),
          "");
    }

    ElectionFixture longer = group(3).stored(3, "").log(3, 3).start().passMinimumTimeout();
    longer.receive(requestVote("s2", 4, 3, 2));
    expect(
        "The log of s1 ends at 3:3 (index:term). s2 asked for a vote with a log that ends at 2:3.",
        "The vote of s1",
        longer.core.votedFor(),
        "");
  }

  @Points(1)
  @Exercise({"1.3", "1.1"})
  @Rule("PS-1")
  @Bugs("E32")
  @Test
  void repeatedVoteAlsoWaitsForTheDisk() {
    ElectionFixture server = started(3).passMinimumTimeout();
    server.receive(requestVote("s2", 1));
    server.receive(requestVote("s2", 1));
    expect(
        "s1 voted for s2, and s2 asked again before the vote was on disk.",
        "The number of votes that s1 sent before the sync",
        server.effects.of(SendNow.class).stream()
            .filter(send -> send.envelope().getRequestVoteReply().getGranted())
            .count(),
        0);

    ElectionFixture restarted = group(3).stored(1, "s2").start().passMinimumTimeout();
    restarted.receive(requestVote("s2", 1));
    HarmlessFailure.throwIf(
        !restarted.granted(),
        "s1 voted for s2 and restarted. s2 asked again.\n"
            + "s1 refused, but should repeat its vote. Compare ids by equals, not by ==.");
  }

  @Points(1)
  @Exercise({"1.4", "1.2"})
  @Rule("CAN-2")
  @Bugs("E33")
  @Test
  void lateVotesDoNotElectAServerThatIsNoLongerACandidate() {
    ElectionFixture server = started(3);
    server.becomeCandidate();
    server.wakeUp();
    HarmlessFailure.throwIfSetUpFailed(
        server.core.role() != Role.FOLLOWER,
        "The timer of candidate s1 expired. It should ask for pre-votes as a follower.");
    server.persist();
    assertLateVoteIsIgnored(
        server, "The timer of candidate s1 expired, so it asks for pre-votes as a follower.");
    assertLateVoteIsIgnored(started(3).becomeLeader(), "s1 has won with the vote of s2.");
  }

  private static void assertLateVoteIsIgnored(ElectionFixture server, String past) {
    String situation = past + " Then the vote of s3 arrived.";
    Role before = server.core.role();
    try {
      server.receive(vote("s3", 1, true));
    } catch (IllegalStateException e) {
      throw new AssertionError(
          situation + "\ns1 should ignore the vote, but stopped: " + e.getMessage(), e);
    }
    expect(situation, "The role of s1", server.core.role(), before);
  }

  @Points(1)
  @Exercise({"1.6", "1.1"})
  @Rule("UN-2")
  @Bugs("E34")
  @Test
  void eachPreVoteHasANewRoundAndCountsTheOwnVote() {
    ElectionFixture server = started(3);
    server.wakeUp();
    List<Long> first = rounds(server);
    server.wakeUp();
    expect(
        "The timer of s1 expired twice. The first time, its PreVotes had the rounds " + first + ".",
        "The number of new PreVotes with another round",
        rounds(server).stream().filter(round -> !first.contains(round)).count(),
        2);
    ElectionFixture alone = started(1);
    alone.wakeUp();
    expect(
        "The timer of s1 expired. s1 is the only voter, so its own pre-vote is a quorum.",
        "The role of s1",
        alone.core.role(),
        Role.CANDIDATE);
  }

  @Points(1)
  @Exercise({"1.6", "1.5"})
  @Rule("UN-2")
  @Bugs("E35")
  @Test
  void preVoteOfAStaleLogIsRefused() {
    ElectionFixture server = group(3).stored(3, "").log(3, 3).start().passMinimumTimeout();
    server.receive(preVote("s2", 4, 2, 9));
    expect(
        "The log of s1 ends in term 3. s2 asked for a pre-vote with a log that ends in term 2.",
        "The field granted of the answer",
        server.grantedPreVote(),
        false);
    server.receive(preVote("s3", 4, 3, 2));
    expect(
        "The log of s1 ends at 3:3 (index:term). s3 asked for a pre-vote with a log that ends at 2:3.",
        "The field granted of the answer",
        server.grantedPreVote(),
        false);
  }

  @Points(1)
  @Exercise({"1.7", "1.6"})
  @Rule("UN-2")
  @Bugs("E36")
  @Test
  void refusedPreVoteDoesNotCount() {
    ElectionFixture server = group(3).stored(4, "").start();
    server.wakeUp();
    Envelope request = server.sent(BodyCase.PRE_VOTE).get(0);
    long round = request.getPreVote().getRound();
    server.receive(preVoteReply("s2", 4, false, round));
    server.receive(preVoteReply("s3", 5, false, round));
    expect(
        "s1 asked for pre-votes for term 5. s2 refused in term 4, and s3 in term 5.",
        "The role of s1",
        server.core.role(),
        Role.FOLLOWER);

    ElectionFixture four = group(4).stored(4, "").start();
    four.wakeUp();
    Envelope question = four.sent(BodyCase.PRE_VOTE).get(0);
    four.receive(preVoteReply("s2", 4, false, question.getPreVote().getRound()));
    four.receive(preVoteGranted("s3", question));
    expect(
        "s1 is one of four voters. s2 refused its pre-vote, and s3 granted it.",
        "The role of s1",
        four.core.role(),
        Role.FOLLOWER);
    four.receive(preVoteGranted("s4", question));
    HarmlessFailure.throwIf(
        four.core.role() != Role.CANDIDATE,
        "s1 is one of four voters. s2 refused its pre-vote, and then s3 and s4 granted it.\n"
            + "s1 did not start an election, but should.");
  }

  @Points(1)
  @Exercise({"1.8", "1.4"})
  @Rule("UN-3")
  @Bugs("E37")
  @Test
  void leaderStepsDownAtTheFirstCheckAfterTwoTimeoutsWithoutAnswers() {
    ElectionFixture server = started(3).becomeLeader();
    server.run(T / 2);
    server.receive(heartbeatReply("s2", 1));
    server.run(T + T / 2);
    expect(
        "Leader s1 checked its quorum 1.5 minimum timeouts after the last answer of s2.",
        "The role of s1",
        server.core.role(),
        Role.LEADER);
    server.run(T);
    expect(
        "Leader s1 checked its quorum 2.5 minimum timeouts after the last answer of s2.",
        "The role of s1",
        server.core.role(),
        Role.FOLLOWER);
  }

  private static List<Long> rounds(ElectionFixture server) {
    return server.sent(BodyCase.PRE_VOTE).stream()
        .map(request -> request.getPreVote().getRound())
        .toList();
  }
}
