package io.raftlessons.election;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.core.CoreFixture.T;
import static io.raftlessons.core.CoreFixture.actions;
import static io.raftlessons.core.CoreFixture.hardState;
import static io.raftlessons.core.CoreFixture.heartbeat;
import static io.raftlessons.core.CoreFixture.kinds;
import static io.raftlessons.core.CoreFixture.preVote;
import static io.raftlessons.core.CoreFixture.sent;
import static io.raftlessons.core.CoreFixture.servers;
import static io.raftlessons.core.CoreFixture.vote;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.election.ElectionFixture.group;
import static io.raftlessons.election.ElectionFixture.started;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.ChangingElectorate.Loss;
import io.raftlessons.core.Effect.RoleChanged;
import io.raftlessons.core.Effect.SaveHardState;
import io.raftlessons.core.Effect.SendNow;
import io.raftlessons.core.Effects;
import io.raftlessons.core.Gate;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.course.TestNote;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests leader election, in the order of the paper's sections. */
class ElectionTest {
  @Nested
  class Section52Candidates {
    @Test
    void startsAsFollowerWithoutALeader() {
      ElectionFixture server = group(3).stored(4, "s2").start();

      assertThat(server.core.role()).isEqualTo(Role.FOLLOWER);
      assertThat(server.core.currentTerm()).isEqualTo(4);
      assertThat(server.core.votedFor()).isEqualTo("s2");
      assertThat(server.core.leader()).isEmpty();
      assertThat(server.effects.list()).isEmpty();
    }

    @Test
    void serverThatWinsThePreVoteEntersTheNextTermAndVotesForItself() {
      ElectionFixture server = group(3).stored(4, "s2").start();

      server.becomeCandidate();

      assertThat(server.core.currentTerm()).isEqualTo(5);
      assertThat(server.core.votedFor()).isEqualTo("s1");
    }

    /**
     * Figure 2, persistent state. A candidate that forgets its own vote could vote twice in its
     * term.
     */
    @Points(1)
    @Exercise({"1.2", "1.1"})
    @Rule("PS-1")
    @Bugs("E02")
    @Test
    void candidateSavesItsTermAndVoteBeforeItAsksForVotes() {
      ElectionFixture server = group(3).stored(4, "s2").log(3, 17).start();

      Effects effects = server.becomeCandidate();

      assertThat(kinds(effects))
          .withFailMessage(
              "s1 became a candidate and did %s.\n"
                  + "It should save its vote, send two requests after the sync, and report its role.",
              actions(effects))
          .containsExactly("SaveHardState", "SendAfterSync", "SendAfterSync", "RoleChanged");
      expect(
          "s1 was in term 4 and became a candidate.",
          "The list of saved states",
          effects.of(SaveHardState.class),
          List.of(new SaveHardState(hardState(5, "s1"))));
      expect(
          "s1 was in term 4 and became a candidate.",
          "The list of reported role changes",
          effects.of(RoleChanged.class),
          List.of(new RoleChanged(Role.CANDIDATE, 5, "")));
      expect(
          "s1 was in term 4 and became a candidate.",
          "The list of servers that got a RequestVote",
          sent(effects).stream().map(Envelope::getTo).toList(),
          List.of("s2", "s3"));
      for (Envelope request : sent(effects)) {
        expect(
            "s1 was in term 4 and became a candidate.",
            "The term of its request",
            request.getTerm(),
            5);
        expect(
            "s1 was in term 4 and became a candidate.",
            "The sender of its request",
            request.getFrom(),
            "s1");
        expect(
            "s1 asked for votes. Its log ends at index 17 in term 3.",
            "The lastLogTerm of the request",
            request.getRequestVote().getLastLogTerm(),
            3);
        expect(
            "s1 asked for votes. Its log ends at index 17 in term 3.",
            "The lastLogIndex of the request",
            request.getRequestVote().getLastLogIndex(),
            17);
        expect(
            "s1 campaigned because its timer expired.",
            "The leadershipTransfer flag of its request",
            request.getRequestVote().getLeadershipTransfer(),
            false);
      }

      expect(
          "The leader asked s1 to take over, and the vote of s1 is not on disk yet.",
          "The number of requests that s1 sent before the sync",
          started(3).campaign(true).of(SendNow.class).size(),
          0);
    }

    @Points(1)
    @Exercise({"1.2", "1.1"})
    @Rule("CAN-1")
    @Bugs({"E23", "E25"})
    @Test
    void candidateAsksOnlyVotersAndRestartsItsTimer() {
      for (int voters = 2; voters <= 4; voters++) {
        assertCampaign(voters, false);
        assertCampaign(voters, true);
      }
      for (Loss loss : Loss.values()) {
        assertCampaignWithoutVote(1, loss);
        assertCampaignWithoutVote(3, loss);
      }
    }

    private static void assertCampaignWithoutVote(int voters, Loss loss) {
      ElectionFixture server = started(voters + 1);
      String situation = server.electorate.takeVote("s1", loss) + "\ns1 started an election.";
      server.campaign(false);
      expect(situation, "The role of s1", server.core.role(), Role.CANDIDATE);
      expect(
          situation,
          "The list of servers that got a RequestVote",
          server.sent(BodyCase.REQUEST_VOTE).stream().map(Envelope::getTo).toList(),
          servers(voters + 1).subList(1, voters + 1));
    }

    private static void assertCampaign(int voters, boolean transfer) {
      ElectionFixture server = group(voters).nonvoter("n1").start().passMinimumTimeout();
      server.campaign(transfer);
      String situation = "s1 became a candidate" + (transfer ? " in a transfer." : ".");
      expect(
          situation + " The voters are " + servers(voters) + ", and n1 has no vote.",
          "The list of servers that got a RequestVote",
          server.sent(BodyCase.REQUEST_VOTE).stream().map(Envelope::getTo).toList(),
          servers(voters).subList(1, voters));
      assertThat(server.timer())
          .withFailMessage(
              "%s Its timer expires in %s ms, but should restart with 150 to 300 ms.",
              situation, server.timer() / MS)
          .isBetween(T, 2 * T - 1);
    }

    @Test
    void withoutPreVoteATimeoutStartsTheElectionAtOnce() {
      ElectionFixture server = group(3).preVote(false).stored(4, "s2").start();

      server.wakeUp();

      assertThat(server.core.role()).isEqualTo(Role.CANDIDATE);
      assertThat(server.core.currentTerm()).isEqualTo(5);
      assertThat(server.sent(BodyCase.REQUEST_VOTE)).hasSize(2);
    }

    /** §5.2: without pre-vote a candidate starts a new term after each timeout, as in the paper. */
    @Points(1)
    @Exercise({"1.2", "1.1"})
    @Rule("CAN-4")
    @Bugs("E08")
    @Test
    void withoutPreVoteACandidateThatTimesOutStartsANewTerm() {
      ElectionFixture server = group(3).preVote(false).start();
      server.wakeUp();

      server.wakeUp();

      expect(
          "The timer of s1 expired twice, without pre-votes.",
          "The role of s1",
          server.core.role(),
          Role.CANDIDATE);
      assertThat(server.core.currentTerm())
          .withFailMessage(
              "The timer of s1 expired twice, without pre-votes.\n"
                  + "It is in term %s, but should be in term 2.",
              server.core.currentTerm())
          .isEqualTo(2);
      expect(
          "The timer of s1 expired twice, without pre-votes.",
          "The list of saved states",
          server.effects.of(SaveHardState.class),
          List.of(new SaveHardState(hardState(2, "s1"))));
      expect(
          "The timer of s1 expired twice, without pre-votes.",
          "The number of its new RequestVotes",
          server.sent(BodyCase.REQUEST_VOTE).size(),
          2);
    }

    /** Thesis 9.6: a candidate that times out asks for pre-votes before it enters another term. */
    @Points(1)
    @Exercise({"1.6", "1.2"})
    @Rule("UN-2")
    @Bugs({"B20", "E08"})
    @Test
    void candidateThatTimesOutAsksForPreVotesAndKeepsItsTerm() {
      ElectionFixture server = started(3);
      server.becomeCandidate();
      expect(
          "s1 became a candidate for the first time.",
          "The term of s1",
          server.core.currentTerm(),
          1);

      for (int i = 0; i < 5; i++) {
        server.wakeUp();
        assertThat(server.core.role())
            .withFailMessage(
                "The timer of candidate s1 expired.\n"
                    + "It is %s, but should ask for pre-votes as FOLLOWER.",
                server.core.role())
            .isEqualTo(Role.FOLLOWER);
        expect(
            "The timer of s1 expired in term 1, and no server granted it a pre-vote.",
            "The term of s1",
            server.core.currentTerm(),
            1);
        assertThat(server.sent(BodyCase.PRE_VOTE))
            .extracting(Envelope::getTerm)
            .withFailMessage(
                "The timer of s1 expired in term 1.\n"
                    + "It asked for pre-votes for the terms %s, but should ask for term 2.",
                server.sent(BodyCase.PRE_VOTE).stream().map(Envelope::getTerm).toList())
            .containsOnly(2L);
      }

      server.becomeCandidate();
      expect(
          "s1 was in term 1 and got all pre-votes.",
          "The term of s1",
          server.core.currentTerm(),
          2);
    }

    @Test
    void candidateThatAsksAgainCanWinInTheSameTimeout() {
      ElectionFixture server = started(3);
      server.becomeCandidate();

      server.becomeCandidate();

      assertThat(server.core.currentTerm()).isEqualTo(2);
    }

    @Test
    void serverDoesNotCampaignWhileTheGateRefuses() {
      Gate closed =
          new Gate() {
            @Override
            public Optional<Gate.Refusal> campaignRefused(Step step) {
              return Optional.of(new Gate.Refusal(Gate.Why.BUSY, "refused by the test"));
            }
          };
      for (boolean preVote : new boolean[] {true, false}) {
        ElectionFixture server = group(3).gate(closed).preVote(preVote).start();
        server.run(20 * T);
        assertThat(server.core.describe()).startsWith("role=FOLLOWER currentTerm=0 votedFor=-");
      }
    }

    @Test
    void followerForgetsALeaderThatSendsNothing() {
      ElectionFixture server = started(3);
      server.receive(heartbeat("s2", 1));
      assertThat(server.core.leader()).isEqualTo("s2");

      server.wakeUp();

      assertThat(server.core.leader()).isEmpty();
      assertThat(server.effects.of(RoleChanged.class))
          .containsExactly(new RoleChanged(Role.FOLLOWER, 1, ""));
    }

    /**
     * Figure 2, Candidates: AppendEntries from the new leader turns a candidate into a follower.
     */
    @Test
    void candidateStepsDownForALeaderOfItsOwnTerm() {
      ElectionFixture server = started(3);
      server.becomeCandidate();

      Effects effects = server.receive(heartbeat("s2", 1));

      assertThat(server.core.describe())
          .isEqualTo("role=FOLLOWER currentTerm=1 votedFor=s1 leader=s2");
      assertThat(effects.of(SaveHardState.class)).isEmpty();
      assertThat(server.sent(BodyCase.APPEND_ENTRIES_REPLY))
          .extracting(m -> m.getAppendEntriesReply().getSuccess())
          .containsExactly(true);
    }

    @Test
    void candidateRefusesALeaderOfAnOlderTerm() {
      ElectionFixture server = group(3).stored(4, "").start();
      server.becomeCandidate();

      server.receive(heartbeat("s2", 4));

      assertThat(server.core.role()).isEqualTo(Role.CANDIDATE);
      Envelope reply = server.sent(BodyCase.APPEND_ENTRIES_REPLY).get(0);
      assertThat(reply.getTerm()).isEqualTo(5);
      assertThat(reply.getAppendEntriesReply().getSuccess()).isFalse();
    }

    @Test
    void candidateLearnsAHigherTermFromARefusal() {
      ElectionFixture server = started(3);
      server.becomeCandidate();

      server.receive(vote("s2", 9, false));

      assertThat(server.core.describe())
          .isEqualTo("role=FOLLOWER currentTerm=9 votedFor=- leader=-");
      assertThat(server.effects.of(SaveHardState.class))
          .containsExactly(new SaveHardState(hardState(9, "")));
    }
  }

  @Nested
  class Section52Counting {
    /**
     * Figure 2, persistent state. A vote counts only when it is on disk, and that includes the
     * candidate's own. Only a single voter can break this rule: the requests of a larger group
     * leave after the sync, so no other vote arrives before the candidate's own.
     */
    @Points(1)
    @Exercise({"1.4", "1.2"})
    @Rule("PS-1")
    @Bugs({"B25-own-vote", "E26"})
    @Test
    void ownVoteCountsOnlyWhenItIsOnDisk() {
      ElectionFixture withNonvoter = group(1).nonvoter("n1").start();
      withNonvoter.campaign(false);
      expect(
          "s1 is the only voter of two members, and its own vote is not on disk yet.",
          "The role of s1",
          withNonvoter.core.role(),
          Role.CANDIDATE);

      ElectionFixture alone = group(1).stored(3, "").start();
      alone.campaign(false);
      expect(
          "s1 is the only voter, and its own vote is not on disk yet.",
          "The role of s1",
          alone.core.role(),
          Role.CANDIDATE);
      alone.campaign(false);
      alone.persisted(hardState(4, "s1"));
      expect(
          "s1 is the only voter and campaigns in term 5, but its own vote on disk is of term 4.",
          "The role of s1",
          alone.core.role(),
          Role.CANDIDATE);

      ElectionFixture server = group(3).stored(4, "").start();
      server.becomeCandidate();
      server.persist();
      server.receive(vote("s2", 5, true));
      server.receive(vote("s3", 5, true));

      HarmlessFailure.throwIf(
          server.core.role() != Role.LEADER,
          "The candidate has all three votes, and its own is on disk. It must become the leader.");
      expect("s1 won the election.", "The leader that s1 knows", server.core.leader(), "s1");
    }

    @Test
    void savedVoteOfAnOlderTermDoesNotCount() {
      ElectionFixture server = group(3).preVote(false).start();
      server.wakeUp();
      server.wakeUp();
      assertThat(server.core.currentTerm()).isEqualTo(2);

      server.persisted(hardState(1, "s1"));
      server.receive(vote("s2", 2, true));

      assertThat(server.core.role()).isEqualTo(Role.CANDIDATE);
    }

    /**
     * The numbers include groups of even size, where half of the votes is not enough. A member
     * without a vote hides this mistake if the members are counted instead of the voters, and its
     * absence hides others. A candidate that has lost its vote needs one more from the others. The
     * contract does not demand that such a candidate wins, so its caution only earns a note.
     */
    @Points(1)
    @Exercise({"1.4", "1.2"})
    @Rule("CAN-2")
    @Bugs({"E10", "E12", "E28", "E28-half"})
    @ParameterizedTest(name = "a group of {0} needs {1} more votes")
    @CsvSource({
      "1, 0, true",
      "2, 1, true",
      "3, 1, true",
      "4, 2, true",
      "5, 2, true",
      "6, 3, true",
      "7, 3, true",
      "3, 2, false",
      "4, 3, false",
      "2, 2, false",
      "1, 1, false"
    })
    void majorityOfVotesMakesALeader(
        int servers, int needed, boolean candidateVotes, TestReporter reporter) {
      List<String> tooCautious = new ArrayList<>();
      if (candidateVotes) {
        assertMajority(group(servers).start(), servers, needed, "all members vote", tooCautious);
        assertMajority(
            group(servers).nonvoter("n1").start(),
            servers,
            needed,
            "n1 is a non-voter",
            tooCautious);
      } else {
        for (Loss loss : Loss.values()) {
          assertMajorityWithoutOwnVote(servers, needed, loss, reporter);
        }
      }
      HarmlessFailure.throwFirstOf(tooCautious);
    }

    /** Thesis 4.2.2: a server campaigns until its removal is committed, but has no vote. */
    private static void assertMajorityWithoutOwnVote(
        int voters, int majority, Loss loss, TestReporter reporter) {
      ElectionFixture server = started(voters + 1);
      String situation = server.electorate.takeVote("s1", loss) + "\n";
      server.campaign(false);
      server.persist();
      for (int votes = 0; votes < majority; votes++) {
        expect(
            situation
                + "s1 has voted for itself, and has the votes of "
                + votes
                + " of the voters.",
            "The role of s1",
            server.core.role(),
            Role.CANDIDATE);
        server.receive(vote("s" + (votes + 2), 1, true));
      }
      TestNote.addIf(
          server.core.role() != Role.LEADER,
          reporter,
          "s1 has lost its vote, and does not lead although a majority of the voters has voted for "
              + "it. A group that needs the log of s1 then has no leader. Keep every vote in "
              + "votes, and let electorate.isQuorum choose which ones count.");
    }

    private static void assertMajority(
        ElectionFixture server, int servers, int needed, String members, List<String> tooCautious) {
      server.becomeCandidate();
      if (needed == 0) {
        server.persist();
      } else {
        server.persist();
        for (int i = 2; i < 1 + needed; i++) {
          server.receive(vote("s" + i, 1, true));
        }
        expect(
            "s1 has " + needed + " of " + servers + " votes, including its own (" + members + ").",
            "The role of s1",
            server.core.role(),
            Role.CANDIDATE);
        server.receive(vote("s" + (1 + needed), 1, true));
      }
      if (server.core.role() != Role.LEADER) {
        tooCautious.add(
            String.format(
                Locale.ROOT,
                "The candidate has %d of %d votes, including its own (%s). It must become the leader.",
                needed + 1,
                servers,
                members));
      }
    }

    @Test
    void groupOfOneLeadsOnlyWhenItsVoteIsOnDisk() {
      ElectionFixture server = started(1);
      server.wakeUp();
      assertThat(server.core.role()).isEqualTo(Role.CANDIDATE);
      server.persist();
      assertThat(server.core.role()).isEqualTo(Role.LEADER);
      server.run(20 * T);
      assertThat(server.core.role()).isEqualTo(Role.LEADER);
    }

    /** The network may duplicate a vote. */
    @Points(1)
    @Exercise({"1.4", "1.2"})
    @Rule("CAN-2")
    @Bugs("E09")
    @Test
    void duplicateVotesCountOnce() {
      ElectionFixture server = started(5);
      server.becomeCandidate();
      server.persist();
      for (int i = 0; i < 4; i++) {
        server.receive(vote("s2", 1, true));
      }
      assertThat(server.core.role())
          .withFailMessage(
              "s1 got the vote of s2 four times, so it has two of five votes.\n"
                  + "It is %s, but should stay CANDIDATE.",
              server.core.role())
          .isEqualTo(Role.CANDIDATE);
      server.receive(vote("s3", 1, false));
      server.receive(vote("s4", 1, false));
      expect(
          "s1 got two of five votes, and two refusals.",
          "The role of s1",
          server.core.role(),
          Role.CANDIDATE);
      // A candidate asks only voters, so no correct server sends this vote.
      server.receive(vote("stranger", 1, true));
      HarmlessFailure.throwIf(
          server.core.role() != Role.CANDIDATE,
          "s1 has two of five votes, and got the vote of a nonmember. It must stay a candidate.");
    }

    @Points(1)
    @Exercise({"1.4", "1.2"})
    @Rule("CAN-2")
    @Bugs("E04")
    @Test
    void votesOfAnOlderTermDoNotCount() {
      ElectionFixture server = started(3);
      server.becomeCandidate();
      server.persist();
      server.becomeCandidate();
      server.persist();
      expect("s1 became a candidate twice.", "The term of s1", server.core.currentTerm(), 2);

      server.receive(vote("s2", 1, true));

      expect(
          "s1 has its own vote of term 2, and got a vote of s2 of term 1.",
          "The role of s1",
          server.core.role(),
          Role.CANDIDATE);
    }

    /** Votes of an earlier candidacy must not count in the next one. */
    @ParameterizedTest(name = "pre-vote {0}")
    @ValueSource(booleans = {true, false})
    void votesOfAnEarlierCandidacyDoNotCount(boolean preVote) {
      ElectionFixture server = group(5).preVote(preVote).start();
      server.becomeCandidate();
      server.persist();
      server.receive(vote("s2", 1, true));
      server.becomeCandidate();
      server.receive(vote("s3", 2, true));
      server.persist();
      assertThat(server.core.role()).isEqualTo(Role.CANDIDATE);
      server.receive(vote("s4", 2, true));
      assertThat(server.core.role()).isEqualTo(Role.LEADER);
    }

    /** No server may receive a heartbeat before the candidate has won. */
    @Points(1)
    @Exercise({"1.4", "1.2"})
    @Rule("LD-1")
    @Bugs({"E13", "E23"})
    @Test
    void onlyTheWinnerSendsHeartbeatsAndDoesSoAtOnce() {
      ElectionFixture server = started(3);
      server.becomeCandidate();
      assertThat(server.sent(BodyCase.APPEND_ENTRIES))
          .withFailMessage("s1 has no majority yet. It sent heartbeats, but only a leader may.")
          .isEmpty();
      server.persisted(hardState(1, "s1"));
      assertThat(server.sent(BodyCase.APPEND_ENTRIES))
          .withFailMessage("s1 has only its own vote. It sent heartbeats, but only a leader may.")
          .isEmpty();

      server.pass(T / 3).receive(vote("s3", 1, true));

      expect(
          "s1 has just won the election of term 1.",
          "The list of servers that got a heartbeat",
          server.sent(BodyCase.APPEND_ENTRIES).stream().map(Envelope::getTo).toList(),
          List.of("s2", "s3"));
      expect(
          "s1 has just won the election of term 1.",
          "The list of reported role changes",
          server.effects.of(RoleChanged.class),
          List.of(new RoleChanged(Role.LEADER, 1, "s1")));
      expect(
          "s1 has just won the election of term 1.",
          "The time until its quorum check, in nanoseconds,",
          server.timer(),
          T);
    }

    @Test
    void votesAfterTheElectionChangeNothing() {
      ElectionFixture server = started(3).becomeLeader();
      String before = server.core.describe();
      server.receive(vote("s3", 1, true));
      server.receive(vote("s3", 1, false));
      assertThat(server.core.describe()).isEqualTo(before);
      assertThat(server.effects.list()).isEmpty();
    }

    @Test
    void leaderSendsHeartbeatsAtTheInterval() {
      ElectionFixture server = started(3).becomeLeader();
      for (int i = 0; i < 2; i++) {
        server.after(49 * MS);
        assertThat(server.sent(BodyCase.APPEND_ENTRIES)).isEmpty();
        server.after(MS);
        assertThat(server.sent(BodyCase.APPEND_ENTRIES)).hasSize(2);
      }
    }
  }
}
