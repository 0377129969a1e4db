package io.raftlessons.election;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.core.CoreFixture.T;
import static io.raftlessons.core.CoreFixture.heartbeat;
import static io.raftlessons.core.CoreFixture.heartbeatReply;
import static io.raftlessons.core.CoreFixture.requestVote;
import static io.raftlessons.core.CoreFixture.requestVoteByTransfer;
import static io.raftlessons.core.CoreFixture.vote;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.election.ElectionFixture.group;
import static io.raftlessons.election.ElectionFixture.started;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.raftlessons.core.ChangingElectorate.Loss;
import io.raftlessons.core.Effect.RoleChanged;
import io.raftlessons.core.Effect.SaveHardState;
import io.raftlessons.core.Role;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import io.raftlessons.wire.RequestVote;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/**
 * Tests that a leader without a quorum steps down (thesis 6.2), and that other servers do not
 * disturb a leader with a quorum (§6, thesis 4.2.3).
 */
class LeaderLivenessTest {
  @Nested
  class CheckQuorum {
    /** If the leader stayed, its heartbeats would keep the others from electing a new one. */
    @Points(1)
    @Exercise({"1.8", "1.4"})
    @Rule("UN-3")
    @Bugs("B23")
    @Test
    void leaderThatHearsNobodyStepsDownAndSendsNoHeartbeats() {
      ElectionFixture server = started(3).becomeLeader();

      server.run(T);
      expect(
          "s1 won the election one election timeout ago.",
          "The role of s1",
          server.core.role(),
          Role.LEADER);
      server.run(2 * T);

      assertThat(server.core.describe())
          .withFailMessage(
              "Leader s1 heard nobody for three timeouts.\nIt has %s.\n"
                  + "It should be a FOLLOWER of term 1 that keeps its vote and knows no leader.",
              server.core.describe())
          .startsWith("role=FOLLOWER currentTerm=1 votedFor=s1 leader=-");
      long end = server.now + 10 * T;
      while (server.effects.wakeAt() <= end) {
        server.wakeUp();
        assertThat(server.sent(BodyCase.APPEND_ENTRIES))
            .withFailMessage("s1 stepped down. It sent heartbeats, but only a leader may.")
            .isEmpty();
      }
      expect(
          "s1 stepped down in term 1, and no server granted it a pre-vote.",
          "The term of s1",
          server.core.currentTerm(),
          1);
    }

    @Points(1)
    @Exercise({"1.8", "1.4"})
    @Rule("UN-3")
    @Bugs("E20")
    @Test
    void leaderThatHearsAQuorumStays() {
      ElectionFixture server = started(5).becomeLeader();
      for (int i = 0; i < 30; i++) {
        server.run(T / 2);
        server.receive(heartbeatReply("s2", 1));
        server.receive(heartbeatReply("s4", 1));
      }
      expect(
          "Leader s1 hears s2 and s4, so three of five servers are in contact.",
          "The role of s1",
          server.core.role(),
          Role.LEADER);

      ElectionFixture alone = group(3).checkQuorum(false).start().becomeLeader();
      alone.run(20 * T);
      expect(
          "Leader s1 hears nobody, but config.checkQuorum() is false.",
          "The role of s1",
          alone.core.role(),
          Role.LEADER);

      assertStays(started(1).becomeLeader());
      assertStays(started(2).becomeLeader(), "s2");
      assertStays(started(4).becomeLeader(), "s2", "s4");
      assertStays(group(3).nonvoter("n1").start().becomeLeader(), "s3");
      for (Loss loss : Loss.values()) {
        assertStays(leaderWithoutVote(1, loss), "s2");
        assertStays(leaderWithoutVote(3, loss), "s2", "s4");
      }
    }

    /** Only voters count for the quorum, and half of them are not enough. */
    @Points(1)
    @Exercise({"1.8", "1.4"})
    @Rule("UN-3")
    @Bugs("B23")
    @Test
    void repliesOfAMinorityAndOfNonMembersDoNotKeepALeader() {
      assertStepsDown(started(5).becomeLeader(), "s2", "stranger");
      assertStepsDown(started(4).becomeLeader(), "s2");
      assertStepsDown(started(2).becomeLeader());
      assertStepsDown(group(2).nonvoter("n1").start().becomeLeader(), "n1");
      for (Loss loss : Loss.values()) {
        assertStepsDown(leaderWithoutVote(1, loss));
        assertStepsDown(leaderWithoutVote(2, loss), "s2");
        assertStepsDown(leaderWithoutVote(3, loss), "s2");
      }
    }

    /** Returns a leader that has just removed or demoted itself, and left some voters. */
    private static ElectionFixture leaderWithoutVote(int voters, Loss loss) {
      ElectionFixture leader = started(voters + 1).becomeLeader();
      leader.electorate.takeVote("s1", loss);
      return leader;
    }

    private static void assertStays(ElectionFixture leader, String... heard) {
      String situation = hearOnly(leader, heard);
      HarmlessFailure.throwIf(
          leader.core.role() != Role.LEADER,
          situation + "\nIt stepped down, but should stay, because it has a quorum.");
    }

    private static void assertStepsDown(ElectionFixture leader, String... heard) {
      String situation = hearOnly(leader, heard);
      expect(situation, "The role of s1", leader.core.role(), Role.FOLLOWER);
    }

    /** Lets only some servers answer for three timeouts, and returns that situation in words. */
    private static String hearOnly(ElectionFixture leader, String... heard) {
      for (int i = 0; i < 6; i++) {
        leader.run(T / 2);
        for (String id : heard) {
          leader.receive(heartbeatReply(id, 1));
        }
      }
      return "The members are %s, of which %s vote.\nFor three timeouts, leader s1 heard %s."
          .formatted(
              leader.electorate.members(),
              leader.electorate.members().stream().filter(leader.electorate::votes).toList(),
              heard.length == 0 ? "nobody" : "only " + String.join(" and ", heard));
    }

    @Test
    void repliesOfAnOlderTermDoNotKeepALeader() {
      ElectionFixture server = group(3).stored(4, "").start().becomeLeader();
      for (int i = 0; i < 6; i++) {
        server.run(T / 2);
        server.receive(heartbeatReply("s2", 4));
        server.receive(vote("s3", 5, true));
      }
      assertThat(server.core.role()).isEqualTo(Role.FOLLOWER);
    }

    /** Replies to the first leadership must not count for the second. */
    @Test
    void repliesToAnEarlierLeadershipDoNotCountForTheNext() {
      ElectionFixture server = started(3).becomeLeader();
      server.receive(heartbeatReply("s2", 1));
      server.run(4 * T);
      assertThat(server.core.role()).isEqualTo(Role.FOLLOWER);
      server.becomeLeader();
      server.run(T);
      assertThat(server.core.role()).isEqualTo(Role.LEADER);
      server.run(2 * T);
      assertThat(server.core.role()).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void leaderStepsDownForAHigherTermInAReply() {
      ElectionFixture server = started(3).becomeLeader();
      server.receive(heartbeatReply("s2", 8));
      assertThat(server.core.describe())
          .isEqualTo("role=FOLLOWER currentTerm=8 votedFor=- leader=-");
      long deadline = server.effects.wakeAt();
      assertThat(deadline - server.now).isBetween(T, 2 * T - 1);
    }

    @Test
    void leaderFollowsALeaderOfAHigherTerm() {
      ElectionFixture server = started(3).becomeLeader();
      server.receive(heartbeat("s2", 2));
      assertThat(server.effects.of(RoleChanged.class))
          .containsExactly(new RoleChanged(Role.FOLLOWER, 2, "s2"));
      server.run(T / 2);
      assertThat(server.sent(BodyCase.APPEND_ENTRIES)).isEmpty();
    }
  }

  @Nested
  class Stickiness {
    /** Thesis 4.2.3: a server that cannot hear the leader must not depose it. */
    @Test
    void followerThatHeardItsLeaderRefusesAVoteAndKeepsItsTerm() {
      ElectionFixture server = started(3);
      server.receive(heartbeat("s2", 4));

      server.pass(T - 1).receive(requestVote("s3", 99));

      assertThat(server.granted()).isFalse();
      assertThat(server.sent(BodyCase.REQUEST_VOTE_REPLY).get(0).getTerm()).isEqualTo(4);
      assertThat(server.core.describe())
          .isEqualTo("role=FOLLOWER currentTerm=4 votedFor=- leader=s2");
      assertThat(server.effects.of(SaveHardState.class)).isEmpty();
    }

    @Test
    void followerVotesWhenItHasNotHeardItsLeaderForTheMinimumTimeout() {
      ElectionFixture server = started(3);
      server.receive(heartbeat("s2", 4));
      server.pass(T).receive(requestVote("s3", 99));
      assertThat(server.granted()).isTrue();
      assertThat(server.core.currentTerm()).isEqualTo(99);
    }

    @Test
    void leaderRefusesAVoteAndKeepsItsTerm() {
      ElectionFixture server = started(3).becomeLeader();
      server.pass(T).receive(requestVote("s3", 99));
      assertThat(server.granted()).isFalse();
      assertThat(server.core.role()).isEqualTo(Role.LEADER);
      assertThat(server.core.currentTerm()).isEqualTo(1);
    }

    /** Thesis 3.10: the leader itself asked for this election. */
    @Test
    void transferGetsVotesAlthoughALeaderIsAlive() {
      ElectionFixture follower = started(3);
      follower.receive(heartbeat("s2", 4));
      follower.receive(requestVoteByTransfer("s3", 5));
      assertThat(follower.granted()).isTrue();
      assertThat(follower.core.votedFor()).isEqualTo("s3");

      ElectionFixture leader = started(3).becomeLeader();
      leader.receive(requestVoteByTransfer("s3", 2));
      assertThat(leader.granted()).isTrue();
      assertThat(leader.core.role()).isEqualTo(Role.FOLLOWER);
    }

    /**
     * The leader's lease depends on this rule. The rule must hold whichever message brought the new
     * term.
     */
    @Points(1)
    @Exercise({"1.3", "1.1"})
    @Rule("UN-1")
    @Bugs({"E14-equal", "E22"})
    @Test
    void followerThatHeardItsLeaderRefusesAVoteInATermItAlreadyHas() {
      ElectionFixture server = started(3);
      server.receive(heartbeat("s2", 4));
      server.receive(vote("s3", 5, false));
      expect(
          "s1 was in term 4 and got a reply of term 5.",
          "The term of s1",
          server.core.currentTerm(),
          5);
      server.receive(requestVote("s3", 5));
      assertThat(server.granted())
          .withFailMessage(
              "s1 has just heard a leader, and got a RequestVote.\n"
                  + "It granted the vote, but should refuse it.")
          .isFalse();
      expect(
          "s1 has just heard its leader, and refused a vote to s3.",
          "The vote of s1",
          server.core.votedFor(),
          "");

      server.receive(requestVoteByTransfer("s3", 5));
      assertThat(server.granted())
          .withFailMessage(
              "s3 asked for a vote in an election that the leader wants (leadershipTransfer).\n"
                  + "s1 refused, but should grant it.")
          .isTrue();
      server.receive(requestVote("s3", 5));
      if (!server.granted()) {
        server.passMinimumTimeout().receive(requestVote("s3", 5));
        String cause =
            server.granted()
                ? "A server that has heard its leader refuses only a candidate that does not have its vote yet."
                : "Check whether the candidate already has the vote, and compare ids by equals, not by ==.";
        fail(
            "s3 already has this server's vote and asks again. The server refused, but it must repeat its vote. "
                + cause);
      }
    }

    /** The transfer flag overrides a living leader, but not a vote that was already given. */
    @Test
    void transferGivesNoSecondVoteInATerm() {
      ElectionFixture server = group(3).stored(4, "").start();
      server.receive(requestVoteByTransfer("s2", 4));
      assertThat(server.granted()).isTrue();
      server.receive(requestVoteByTransfer("s3", 4));
      assertThat(server.granted()).isFalse();
      assertThat(server.core.votedFor()).isEqualTo("s2");
    }

    @Test
    void transferOfAnOlderTermIsRefusedWithTheCurrentTerm() {
      ElectionFixture server = group(3).stored(4, "").start().passMinimumTimeout();
      server.receive(requestVoteByTransfer("s2", 3));
      assertThat(server.granted()).isFalse();
      assertThat(server.sent(BodyCase.REQUEST_VOTE_REPLY).get(0).getTerm()).isEqualTo(4);
      assertThat(server.core.votedFor()).isEmpty();
    }

    @Points(1)
    @Exercise({"1.2", "1.1"})
    @Rule("MC-6")
    @Bugs("E24")
    @Test
    void campaignByTransferSkipsThePreVoteAndMarksItsRequests() {
      ElectionFixture server = group(3).stored(3, "").log(3, 17).start();
      server.receive(heartbeat("s2", 4));

      server.campaign(true);

      expect(
          "The leader of term 4 asked s1 to campaign.",
          "The role of s1",
          server.core.role(),
          Role.CANDIDATE);
      expect(
          "The leader of term 4 asked s1 to campaign.",
          "The term of s1",
          server.core.currentTerm(),
          5);
      expect(
          "The leader of term 4 asked s1 to campaign.",
          "The leadershipTransfer flag in its two requests",
          server.sent(BodyCase.REQUEST_VOTE).stream()
              .map(m -> m.getRequestVote().getLeadershipTransfer())
              .toList(),
          List.of(true, true));
      RequestVote request = server.sent(BodyCase.REQUEST_VOTE).get(0).getRequestVote();
      String situation = "s1 campaigns in a transfer. Its log ends at index 17 in term 3.";
      expect(situation, "The lastLogIndex of the request", request.getLastLogIndex(), 17);
      expect(situation, "The lastLogTerm of the request", request.getLastLogTerm(), 3);
    }

    /**
     * The next campaign of the same server was not requested by the leader, so it must not carry
     * the flag.
     */
    @Test
    void campaignAfterATransferDoesNotCarryItsMark() {
      ElectionFixture server = started(3);
      server.campaign(true);
      server.becomeCandidate();
      assertThat(server.sent(BodyCase.REQUEST_VOTE))
          .hasSize(2)
          .noneMatch(m -> m.getRequestVote().getLeadershipTransfer());
    }

    /**
     * The server may have heard a leader just before its restart, so it must not vote against that
     * leader.
     */
    @Test
    void restartedServerGrantsNoVoteForTheMinimumTimeout() {
      ElectionFixture server = group(3).stored(4, "").start();
      server.pass(T - 1).receive(requestVote("s3", 5));
      assertThat(server.granted()).isFalse();
      assertThat(server.core.currentTerm()).isEqualTo(4);
      server.pass(1).receive(requestVote("s3", 5));
      assertThat(server.granted()).isTrue();
    }

    /** A late reply with a higher term must not allow a vote within the leader's lease. */
    @Test
    void newTermDoesNotAllowAVoteAgainstALivingLeader() {
      ElectionFixture server = started(3);
      server.receive(heartbeat("s2", 5));
      server.receive(vote("s3", 6, false));
      assertThat(server.core.currentTerm()).isEqualTo(6);

      server.pass(10 * MS).receive(requestVote("s3", 7));

      assertThat(server.granted()).isFalse();
      assertThat(server.core.currentTerm()).isEqualTo(6);
    }
  }

  @Test
  void secondLeaderInTheSameTermThrows() {
    ElectionFixture server = started(3).becomeLeader();
    assertThatThrownBy(() -> server.receive(heartbeat("s2", 1)))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("two leaders in term 1: s1 and s2");
  }

  @Test
  void followersAnswerHeartbeats() {
    ElectionFixture server = started(3);
    server.receive(heartbeat("s2", 4));
    Envelope reply = server.sent(BodyCase.APPEND_ENTRIES_REPLY).get(0);
    assertThat(reply.getTo()).isEqualTo("s2");
    assertThat(reply.getTerm()).isEqualTo(4);
    assertThat(reply.getAppendEntriesReply().getSuccess()).isTrue();
  }
}
