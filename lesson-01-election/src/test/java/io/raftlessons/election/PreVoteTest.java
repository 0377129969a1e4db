package io.raftlessons.election;

import static io.raftlessons.core.CoreFixture.T;
import static io.raftlessons.core.CoreFixture.actions;
import static io.raftlessons.core.CoreFixture.heartbeat;
import static io.raftlessons.core.CoreFixture.preVote;
import static io.raftlessons.core.CoreFixture.preVoteGranted;
import static io.raftlessons.core.CoreFixture.preVoteReply;
import static io.raftlessons.core.CoreFixture.requestVote;
import static io.raftlessons.core.CoreFixture.servers;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.election.ElectionFixture.group;
import static io.raftlessons.election.ElectionFixture.started;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.ChangingElectorate.Loss;
import io.raftlessons.core.Effect.SaveHardState;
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
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests pre-votes (thesis 9.6): a server asks whether it could win before it raises its term. */
class PreVoteTest {
  @Nested
  class Asking {
    @Points(1)
    @Exercise({"1.6", "1.1"})
    @Rule("UN-2")
    @Bugs("E25")
    @Test
    void preVoteAsksForTheNextTermAndChangesNoState() {
      ElectionFixture server = group(3).nonvoter("s4").stored(4, "s2").log(3, 17).start();

      server.wakeUp();

      expect(
          "The timer of s1 expired. s2 and s3 are voters, and s4 is not.",
          "The list of servers that got a PreVote",
          server.sent(BodyCase.PRE_VOTE).stream().map(Envelope::getTo).toList(),
          List.of("s2", "s3"));
      expect(
          "The timer of s1 expired in term 4.",
          "The list of its actions",
          actions(server.effects),
          List.of("send at once", "send at once"));
      for (SendNow send : server.effects.of(SendNow.class)) {
        expect(
            "The timer of s1 expired in term 4.",
            "The term of its PreVote",
            send.envelope().getTerm(),
            5);
        expect(
            "s1 asked for pre-votes. Its log ends at index 17 in term 3.",
            "The lastLogTerm of the request",
            send.envelope().getPreVote().getLastLogTerm(),
            3);
        expect(
            "s1 asked for pre-votes. Its log ends at index 17 in term 3.",
            "The lastLogIndex of the request",
            send.envelope().getPreVote().getLastLogIndex(),
            17);
      }
      assertThat(server.core.describe())
          .withFailMessage(
              "s1 asked for pre-votes, and has %s.\n"
                  + "It should stay a FOLLOWER of term 4 that voted for s2 and knows no leader.",
              server.core.describe())
          .startsWith("role=FOLLOWER currentTerm=4 votedFor=s2 leader=-");

      for (int voters : new int[] {2, 4}) {
        ElectionFixture asking = group(voters).nonvoter("n1").start();
        asking.wakeUp();
        expect(
            "The timer of s1 expired. The voters are " + servers(voters) + ", and n1 has no vote.",
            "The list of servers that got a PreVote",
            asking.sent(BodyCase.PRE_VOTE).stream().map(Envelope::getTo).toList(),
            servers(voters).subList(1, voters));
      }
      for (Loss loss : Loss.values()) {
        assertAsksWithoutVote(1, loss);
        assertAsksWithoutVote(3, loss);
      }
    }

    private static void assertAsksWithoutVote(int voters, Loss loss) {
      ElectionFixture server = started(voters + 1);
      String situation = server.electorate.takeVote("s1", loss) + "\nThe timer of s1 expired.";
      server.wakeUp();
      expect(situation, "The role of s1", server.core.role(), Role.FOLLOWER);
      expect(
          situation,
          "The list of servers that got a PreVote",
          server.sent(BodyCase.PRE_VOTE).stream().map(Envelope::getTo).toList(),
          servers(voters + 1).subList(1, voters + 1));
    }

    @Points(1)
    @Exercise({"1.7", "1.6"})
    @Rule("UN-2")
    @Bugs({"E15", "E28"})
    @ParameterizedTest(name = "a group of {0} needs {1} grants")
    @CsvSource({"2, 1", "3, 1", "4, 2", "5, 2"})
    void majorityOfGrantedPreVotesMakesACandidate(int servers, int needed) {
      ElectionFixture server = group(servers).nonvoter("n1").start();
      server.wakeUp();
      Envelope request = server.sent(BodyCase.PRE_VOTE).get(0);
      for (int i = 2; i < 1 + needed; i++) {
        server.receive(preVoteGranted("s" + i, request));
        server.receive(preVoteGranted("s" + i, request));
      }
      expect(
          "s1 has "
              + needed
              + " of "
              + servers
              + " pre-votes, including its own. Grants arrive twice.",
          "The role of s1",
          server.core.role(),
          Role.FOLLOWER);
      server.receive(preVoteGranted("s" + (1 + needed), request));
      expect(
          "s1 has " + (needed + 1) + " of " + servers + " pre-votes, including its own.",
          "The role of s1",
          server.core.role(),
          Role.CANDIDATE);
      server.receive(preVoteGranted("s" + servers, request));
      expect(
          "s1 became a candidate in term 1, and then got another pre-vote.",
          "The term of s1",
          server.core.currentTerm(),
          1);
      for (Loss loss : Loss.values()) {
        assertMajorityWithoutOwnVote(servers, needed + 1, loss);
      }
    }

    private static void assertMajorityWithoutOwnVote(int voters, int majority, Loss loss) {
      ElectionFixture server = started(voters + 1);
      String situation = server.electorate.takeVote("s1", loss) + "\n";
      server.wakeUp();
      List<Envelope> requests = server.sent(BodyCase.PRE_VOTE);
      HarmlessFailure.throwIfSetUpFailed(
          requests.isEmpty(), situation + "The timer of s1 expired. It must ask for pre-votes.");
      for (int grants = 1; grants <= majority; grants++) {
        server.receive(preVoteGranted("s" + (grants + 1), requests.get(0)));
        expect(
            situation + "s1 has the pre-votes of " + grants + " of the voters.",
            "The role of s1",
            server.core.role(),
            grants < majority ? Role.FOLLOWER : Role.CANDIDATE);
      }
    }

    @Test
    void duplicateGrantsAndGrantsOfNonMembersDoNotCount() {
      ElectionFixture server = started(5);
      server.wakeUp();
      Envelope request = server.sent(BodyCase.PRE_VOTE).get(0);
      server.receive(preVoteGranted("s2", request));
      server.receive(preVoteGranted("s2", request));
      server.receive(preVoteGranted("stranger", request));
      server.receive(preVoteReply("s3", 0, false, request.getPreVote().getRound()));
      assertThat(server.core.role()).isEqualTo(Role.FOLLOWER);
    }

    @Points(1)
    @Exercise({"1.7", "1.6"})
    @Rule("UN-2")
    @Bugs("E18")
    @Test
    void grantsOfAnOlderRoundDoNotCount() {
      ElectionFixture server = started(5);
      server.wakeUp();
      Envelope first = server.sent(BodyCase.PRE_VOTE).get(0);
      server.receive(preVoteGranted("s2", first));
      server.wakeUp();
      Envelope second = server.sent(BodyCase.PRE_VOTE).get(0);
      assertThat(second.getPreVote().getRound() != first.getPreVote().getRound())
          .withFailMessage(
              "The timer of s1 expired twice. "
                  + "It asked for pre-votes in round %s and then in round %s.\n"
                  + "The second round should have another number.",
              first.getPreVote().getRound(), second.getPreVote().getRound())
          .isTrue();

      server.receive(preVoteGranted("s3", first));
      server.receive(preVoteGranted("s4", second));
      assertThat(server.core.role())
          .withFailMessage(
              "s1 has two of five grants in this round, and got two of an older round.\n"
                  + "It is %s, but should stay FOLLOWER.",
              server.core.role())
          .isEqualTo(Role.FOLLOWER);
      server.receive(preVoteGranted("s5", second));
      expect(
          "s1 has three of five grants in its newest round.",
          "The role of s1",
          server.core.role(),
          Role.CANDIDATE);
    }

    @Test
    void grantsAfterTheCampaignBeganDoNotStartAnother() {
      ElectionFixture server = started(3);
      server.wakeUp();
      Envelope request = server.sent(BodyCase.PRE_VOTE).get(0);
      server.receive(preVoteGranted("s2", request));
      server.receive(preVoteGranted("s3", request));
      assertThat(server.core.currentTerm()).isEqualTo(1);
      assertThat(server.effects.list()).isEmpty();
    }

    @Points(1)
    @Exercise({"1.7", "1.6"})
    @Rule("UN-2")
    @Bugs("E19")
    @Test
    void heartbeatEndsThePreVote() {
      for (long later : new long[] {0, 1, T / 10}) {
        ElectionFixture server = started(3);
        server.receive(heartbeat("s3", 1));
        server.wakeUp();
        Envelope request = server.sent(BodyCase.PRE_VOTE).get(0);

        server.pass(later).receive(heartbeat("s3", 1));
        server.receive(preVoteGranted("s2", request));

        expect(
            "s1 asked for pre-votes, heard the leader s3 "
                + later
                + " ns later, and then got a grant.",
            "The role of s1",
            server.core.role(),
            Role.FOLLOWER);
        expect(
            "s1 asked for pre-votes, heard the leader s3 "
                + later
                + " ns later, and then got a grant.",
            "The leader that s1 knows",
            server.core.leader(),
            "s3");
      }
    }

    @Test
    void newTermEndsThePreVote() {
      ElectionFixture server = started(3);
      server.wakeUp();
      Envelope request = server.sent(BodyCase.PRE_VOTE).get(0);
      server.receive(requestVote("s3", 1));
      server.receive(preVoteGranted("s2", request));
      assertThat(server.core.describe())
          .isEqualTo("role=FOLLOWER currentTerm=1 votedFor=s3 leader=-");
    }

    /** A grant carries the requested term, which no server has entered. */
    @Test
    void termOfAGrantIsNotAdopted() {
      ElectionFixture server = started(5);
      server.wakeUp();
      server.receive(preVoteGranted("s2", server.sent(BodyCase.PRE_VOTE).get(0)));
      assertThat(server.core.currentTerm()).isZero();
      assertThat(server.effects.of(SaveHardState.class)).isEmpty();
    }

    /**
     * If a server that is behind did not adopt the term, it would ask about an old term for ever.
     */
    @Test
    void higherTermOfARefusalIsAdopted() {
      ElectionFixture server = started(3);
      server.wakeUp();
      server.receive(preVoteReply("s2", 6, false, 1));
      assertThat(server.core.currentTerm()).isEqualTo(6);
      server.wakeUp();
      assertThat(server.sent(BodyCase.PRE_VOTE)).extracting(Envelope::getTerm).containsOnly(7L);
    }

    /**
     * A refusal carries the term of its sender, so it is adopted even if a leader was heard
     * recently.
     */
    @Test
    void higherTermOfARefusalIsAdoptedAlthoughALeaderWasHeard() {
      ElectionFixture server = started(3);
      server.receive(heartbeat("s3", 4));
      server.receive(preVoteReply("s2", 6, false, 1));
      assertThat(server.core.describe())
          .isEqualTo("role=FOLLOWER currentTerm=6 votedFor=- leader=-");
    }

    @ParameterizedTest(name = "reply with granted={0} and term {1}, received in term 4")
    @CsvSource({"true, 4", "true, 3", "false, 4", "false, 3"})
    void replyOfAnEndedPreVoteChangesNothing(boolean granted, long term) {
      ElectionFixture server = group(3).stored(4, "s3").start().passMinimumTimeout();
      String before = server.core.describe();
      server.receive(preVoteReply("s2", term, granted, 1));
      assertThat(server.core.describe()).isEqualTo(before);
      assertThat(server.effects.list()).isEmpty();
    }

    @Test
    void groupOfOneCampaignsWithoutReplies() {
      ElectionFixture server = started(1);
      server.wakeUp();
      assertThat(server.core.role()).isEqualTo(Role.CANDIDATE);
    }
  }

  @Nested
  class Answering {
    @Points(1)
    @Exercise({"1.6", "1.5"})
    @Rule("UN-2")
    @Bugs("B19")
    @Test
    void grantEchoesTermAndRoundAndChangesNothing() {
      ElectionFixture server = group(3).stored(4, "s3").start().passMinimumTimeout();
      String before = server.core.describe();
      long deadline = server.effects.wakeAt();

      server.receive(preVote("s2", 5, 0, 0));

      expect(
          "s1 is in term 4. s2 asked it for a pre-vote for term 5, in round 7.",
          "The list of its actions",
          actions(server.effects),
          List.of("send at once"));
      Envelope reply = server.sent(BodyCase.PRE_VOTE_REPLY).get(0);
      expect(
          "s1 is in term 4. s2 asked it for a pre-vote for term 5, in round 7.",
          "The receiver of the reply",
          reply.getTo(),
          "s2");
      assertThat(reply.getPreVoteReply().getGranted())
          .withFailMessage(
              "s1 has heard no leader recently, and s2 asked for a pre-vote with an equal log.\n"
                  + "s1 refused, but should grant it.")
          .isTrue();
      expect(
          "s1 is in term 4. s2 asked it for a pre-vote for term 5, in round 7.",
          "The term of the grant",
          reply.getTerm(),
          5);
      expect(
          "s1 is in term 4. s2 asked it for a pre-vote for term 5, in round 7.",
          "The round of the grant",
          reply.getPreVoteReply().getRound(),
          7);
      expect(
          "s1 is in term 4. s2 asked it for a pre-vote for term 5, in round 7.",
          "The state of s1",
          server.core.describe(),
          before);
      assertThat(server.effects.wakeAt())
          .withFailMessage(
              "s1 granted a pre-vote. It moved its election timer, but should leave it unchanged.")
          .isEqualTo(deadline);

      server.receive(preVote("s3", 5, 0, 0));
      HarmlessFailure.throwIf(
          !server.grantedPreVote(),
          "s1 granted a pre-vote to s2, which binds it to nothing.\n"
              + "It refused the same question of s3, but should grant it.");
      server.campaign(false);
      server.receive(preVote("s2", 6, 0, 0));
      HarmlessFailure.throwIf(
          !server.grantedPreVote(),
          "s1 is a candidate in term 5, and would vote for s2 in term 6.\n"
              + "It refused the pre-vote for term 6, but should grant it.");
    }

    /** A pre-vote is not a vote, so a server may grant it to several others. */
    @Test
    void preVoteIsGrantedToSeveralServers() {
      ElectionFixture server = started(5).passMinimumTimeout();
      for (String asking : new String[] {"s2", "s3", "s4"}) {
        server.receive(preVote(asking, 1, 0, 0));
        assertThat(server.grantedPreVote()).isTrue();
      }
    }

    /** The refusal tells the sender the current term. */
    @Points(1)
    @Exercise({"1.6", "1.1"})
    @Rule("UN-2")
    @Bugs("B18")
    @ParameterizedTest(name = "pre-vote for term {0}, received in term 4")
    @CsvSource({"4", "3", "1"})
    void preVoteForAnOldTermIsRefusedWithTheCurrentTerm(long term) {
      ElectionFixture server = group(3).stored(4, "").start().passMinimumTimeout();
      server.receive(preVote("s2", term, term - 1, term - 1));
      assertThat(server.grantedPreVote())
          .withFailMessage(
              "s1 is in term 4, and s2 asked for a pre-vote for term %s.\n"
                  + "s1 granted it, but should refuse.",
              term)
          .isFalse();
      Envelope reply = server.sent(BodyCase.PRE_VOTE_REPLY).get(0);
      expect(
          "s1 is in term 4 and refused a pre-vote of round 7.",
          "The term of the refusal",
          reply.getTerm(),
          4);
      expect(
          "s1 is in term 4 and refused a pre-vote of round 7.",
          "The round of the refusal",
          reply.getPreVoteReply().getRound(),
          7);
    }

    @Points(1)
    @Exercise({"1.6", "1.5"})
    @Rule("UN-2")
    @Bugs("E27")
    @Test
    void serverThatHeardItsLeaderRefusesAPreVoteAndKeepsItsTerm() {
      ElectionFixture server = started(3);
      server.receive(heartbeat("s3", 4));
      server.pass(T - 1).receive(preVote("s2", 9, 8, 9));
      assertThat(server.grantedPreVote())
          .withFailMessage(
              "s1 heard its leader less than an election timeout ago.\n"
                  + "It granted a pre-vote to s2, but should refuse.")
          .isFalse();
      expect(
          "s1 is in term 4 and refused a pre-vote for term 9.",
          "The term of the refusal",
          server.sent(BodyCase.PRE_VOTE_REPLY).get(0).getTerm(),
          4);
      server.pass(1).receive(preVote("s2", 9, 8, 9));
      assertThat(server.grantedPreVote())
          .withFailMessage(
              "s1 heard its leader a whole minimum election timeout ago.\n"
                  + "It refused a pre-vote to s2, but should grant it.")
          .isTrue();
      expect(
          "s1 was in term 4 and granted a pre-vote for term 9.",
          "The term of s1",
          server.core.currentTerm(),
          4);

      ElectionFixture restarted = group(3).stored(4, "").start();
      restarted.receive(preVote("s2", 5, 0, 0));
      expect(
          "s1 has just restarted, so it may have heard a leader recently. It got a PreVote.",
          "The field granted of the answer",
          restarted.grantedPreVote(),
          false);
      ElectionFixture leader = started(3).becomeLeader();
      leader.pass(T).receive(preVote("s2", 2, 0, 0));
      expect(
          "s1 is a working leader, and got a PreVote.",
          "The field granted of the answer",
          leader.grantedPreVote(),
          false);
    }

    @Test
    void leaderRefusesAPreVote() {
      ElectionFixture server = started(3).becomeLeader();
      server.pass(T + T / 2).receive(preVote("s2", 2, 1, 9));
      assertThat(server.grantedPreVote()).isFalse();
      assertThat(server.core.role()).isEqualTo(Role.LEADER);
    }

    @Test
    void candidateGrantsAPreVote() {
      ElectionFixture server = started(3);
      server.becomeCandidate();
      server.receive(preVote("s2", 2, 0, 0));
      assertThat(server.grantedPreVote()).isTrue();
      assertThat(server.core.role()).isEqualTo(Role.CANDIDATE);
    }
  }
}
