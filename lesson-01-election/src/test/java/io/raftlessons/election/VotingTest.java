package io.raftlessons.election;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.core.CoreFixture.T;
import static io.raftlessons.core.CoreFixture.actions;
import static io.raftlessons.core.CoreFixture.hardState;
import static io.raftlessons.core.CoreFixture.heartbeat;
import static io.raftlessons.core.CoreFixture.kinds;
import static io.raftlessons.core.CoreFixture.preVote;
import static io.raftlessons.core.CoreFixture.requestVote;
import static io.raftlessons.core.CoreFixture.requestVoteByTransfer;
import static io.raftlessons.core.CoreFixture.vote;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.election.ElectionFixture.group;
import static io.raftlessons.election.ElectionFixture.started;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.Effect.SaveHardState;
import io.raftlessons.core.Effect.SendAfterSync;
import io.raftlessons.core.Effect.SendNow;
import io.raftlessons.core.LogView;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which requests get a vote, and which events reset the election timer. */
class VotingTest {
  @Nested
  class Section52Voting {
    /** Figure 2, persistent state: the vote must be durable before the reply leaves. */
    @Points(1)
    @Exercise({"1.3", "1.1"})
    @Rule("PS-1")
    @Bugs("E03")
    @Test
    void voteIsSavedBeforeItIsSent() {
      ElectionFixture server = started(3).passMinimumTimeout();

      server.receive(requestVote("s2", 1));

      HarmlessFailure.throwIfSetUpFailed(
          !server.granted(),
          "A server without a vote and without a leader refused s2, whose log equals its own. It must grant the vote.");
      assertThat(kinds(server.effects))
          .withFailMessage(
              "s1 granted a vote and did %s.\n"
                  + "It should save the vote, answer after the sync, and report its role.",
              actions(server.effects))
          .containsExactly("SaveHardState", "SendAfterSync", "RoleChanged");
      expect(
          "s1 granted its vote to s2 in term 1.",
          "The list of saved states",
          server.effects.of(SaveHardState.class),
          List.of(new SaveHardState(hardState(1, "s2"))));
      SendAfterSync reply = server.effects.of(SendAfterSync.class).get(0);
      expect(
          "s1 granted its vote to s2 in term 1.",
          "The receiver of the reply",
          reply.envelope().getTo(),
          "s2");
      expect(
          "s1 granted its vote to s2 in term 1.",
          "The term of the reply",
          reply.envelope().getTerm(),
          1);

      ElectionFixture inTransfer = started(3);
      inTransfer.receive(requestVoteByTransfer("s2", 1));
      assertNoVoteBeforeTheSync(inTransfer, "s2 asked s1 for a vote with leadershipTransfer.");
      ElectionFixture inTerm = group(3).stored(4, "").start().passMinimumTimeout();
      inTerm.receive(requestVote("s2", 4));
      assertNoVoteBeforeTheSync(inTerm, "s2 asked for a vote in a term that s1 has on disk.");
    }

    private static void assertNoVoteBeforeTheSync(ElectionFixture server, String situation) {
      expect(
          situation,
          "The number of votes that s1 sent before the sync",
          server.effects.of(SendNow.class).stream()
              .filter(send -> send.envelope().getRequestVoteReply().getGranted())
              .count(),
          0);
      if (server.granted()) {
        expect(situation + " s1 granted it.", "The vote of s1", server.core.votedFor(), "s2");
      }
    }

    /** The term is already on disk, but the vote is not. */
    @Test
    void voteInTheCurrentTermIsSavedToo() {
      ElectionFixture server = group(3).stored(4, "").start().passMinimumTimeout();
      server.receive(requestVote("s2", 4));
      assertThat(kinds(server.effects)).containsExactly("SaveHardState", "SendAfterSync");
      assertThat(server.effects.of(SaveHardState.class))
          .containsExactly(new SaveHardState(hardState(4, "s2")));
    }

    @Points(1)
    @Exercise({"1.3", "1.1"})
    @Rule("RV-2")
    @Bugs("E16")
    @Test
    void secondCandidateOfATermGetsNoVote() {
      ElectionFixture server = started(3).passMinimumTimeout();
      server.receive(requestVote("s2", 1));
      HarmlessFailure.throwIfSetUpFailed(
          !server.granted(),
          "A server without a vote refused s2, whose log equals its own. It must grant the vote.");

      assertNoSecondVote(server, requestVote("s3", 1), "s1 voted for s2.");
      expect(
          "s1 voted for s2, and s3 asked for a vote in the same term.",
          "The vote of s1",
          server.core.votedFor(),
          "s2");
      expect(
          "s1 voted for s2, and s3 asked for a vote in the same term.",
          "The list of saved states",
          server.effects.of(SaveHardState.class),
          List.of());

      assertNoSecondVote(
          server,
          requestVoteByTransfer("s3", 1),
          "s1 voted for s2, and a leader hands over to s3.");
      assertNoSecondVote(
          group(3).stored(1, "s2").start().passMinimumTimeout(),
          requestVote("s3", 1),
          "s1 voted for s2 and restarted.");
      ElectionFixture candidate = started(3).passMinimumTimeout();
      candidate.campaign(false);
      assertNoSecondVote(candidate, requestVote("s3", 1), "Candidate s1 voted for itself.");
    }

    private static void assertNoSecondVote(ElectionFixture server, Envelope request, String past) {
      String situation = past + " Then s3 asked for a vote in the same term.\n";
      try {
        server.receive(request);
      } catch (IllegalStateException e) {
        throw new AssertionError(situation + "s1 should refuse, but stopped: " + e.getMessage(), e);
      }
      assertThat(server.granted())
          .withFailMessage(situation + "s1 granted it, but should refuse.")
          .isFalse();
    }

    @Test
    void sameCandidateGetsTheVoteAgain() {
      ElectionFixture server = started(3).passMinimumTimeout();
      server.receive(requestVote("s2", 1));

      server.receive(requestVote("s2", 1));

      assertThat(server.granted()).isTrue();
      assertThat(server.effects.of(SaveHardState.class)).isEmpty();
      assertThat(server.effects.of(SendAfterSync.class)).hasSize(1);
    }

    @Test
    void voteSurvivesARestart() {
      ElectionFixture server = group(3).stored(4, "s2").start().passMinimumTimeout();
      server.receive(requestVote("s3", 4));
      assertThat(server.granted()).isFalse();
      server.receive(requestVote("s2", 4));
      assertThat(server.granted()).isTrue();
    }

    @Test
    void newTermAllowsANewVote() {
      ElectionFixture server = group(3).stored(4, "s2").start().passMinimumTimeout();
      server.receive(requestVote("s3", 5));
      assertThat(server.granted()).isTrue();
      assertThat(server.core.votedFor()).isEqualTo("s3");
    }

    @Test
    void voteRequestOfAnOlderTermIsRefusedWithTheCurrentTerm() {
      ElectionFixture server = group(3).stored(4, "").start().passMinimumTimeout();
      server.receive(requestVote("s3", 3));
      assertThat(server.granted()).isFalse();
      assertThat(server.sent(BodyCase.REQUEST_VOTE_REPLY).get(0).getTerm()).isEqualTo(4);
      assertThat(server.core.votedFor()).isEmpty();
    }

    /** A candidate that steps down stays in its term, so its vote for itself still binds it. */
    @Points(1)
    @Exercise({"1.3", "1.2"})
    @Rule("RV-2")
    @Bugs("E01")
    @Test
    void candidateThatSteppedDownKeepsItsVote() {
      ElectionFixture server = started(5);
      server.becomeCandidate();
      server.receive(heartbeat("s2", 1));

      server.receive(requestVote("s3", 1));

      assertThat(server.granted())
          .withFailMessage(
              "s1 voted for itself and stepped down. "
                  + "Then s3 asked for a vote in the same term.\n"
                  + "s1 granted it, but should refuse.")
          .isFalse();
      assertThat(server.core.votedFor())
          .withFailMessage(
              "Candidate s1 heard the leader of its own term.\n"
                  + "Its vote is \"%s\", but should stay \"s1\".",
              server.core.votedFor())
          .isEqualTo("s1");
      assertNoSecondVote(
          server.passMinimumTimeout(),
          requestVote("s3", 1),
          "s1 voted for itself, stepped down, and no longer hears its leader.");
    }

    /**
     * Figure 2, Rules for Servers: the higher term is adopted first, which clears the old vote. The
     * request is checked after that.
     */
    @Test
    void candidateVotesForACandidateOfAHigherTerm() {
      ElectionFixture server = started(3);
      server.becomeCandidate();

      server.receive(requestVote("s2", 2));

      assertThat(server.granted()).isTrue();
      assertThat(server.core.describe())
          .isEqualTo("role=FOLLOWER currentTerm=2 votedFor=s2 leader=-");
    }
  }

  /** §5.2: random election timeouts keep split votes rare. */
  @Nested
  class Section52Randomisation {
    @Points(1)
    @Exercise("1.1")
    @Rule("FOL-2")
    @Bugs("E07")
    @Test
    void timeoutsAreSpreadOverTheWholeRange() {
      int[] tenths = new int[10];
      for (long seed = 0; seed < 1000; seed++) {
        ElectionFixture server = group(3).seed(seed).start();
        long timeout = server.effects.wakeAt() - server.now;
        assertThat(timeout)
            .withFailMessage(
                "s1 started and drew an election timeout of %s ms, but should draw 150 to 300 ms.",
                timeout / MS)
            .isBetween(T, 2 * T - 1);
        tenths[(int) ((timeout - T) * 10 / T)]++;
      }
      assertThat(IntStream.of(tenths).boxed())
          .withFailMessage(
              "1000 servers drew an election timeout. "
                  + "The tenths of the range got %s of them.\n"
                  + "Each tenth should get 60 to 140.",
              Arrays.toString(tenths))
          .allSatisfy(n -> assertThat(n).isBetween(60, 140));
    }

    @Points(1)
    @Exercise("1.1")
    @Rule("CAN-1")
    @Bugs("E07")
    @Test
    void timeoutIsDrawnAgainAtEveryElection() {
      assertNewTimeouts(started(3), "follower");
      assertNewTimeouts(group(3).preVote(false).start(), "candidate");
    }

    private static void assertNewTimeouts(ElectionFixture server, String role) {
      String situation = "The timer of " + role + " s1 expired 50 times.\n";
      TreeSet<Long> timeouts = new TreeSet<>();
      for (int i = 0; i < 50; i++) {
        timeouts.add(server.effects.wakeAt() - server.now);
        server.wakeUp();
        server.persist();
      }
      // Some timeouts are equal if a solution draws whole milliseconds.
      assertThat(timeouts.size())
          .withFailMessage(
              situation + "It used %s different timeouts, but should draw a new one each time.",
              timeouts.size())
          .isGreaterThanOrEqualTo(10);
      assertThat(timeouts.last())
          .withFailMessage(
              situation + "Its longest timeout was %s ms, but should be less than 300 ms.",
              timeouts.last() / MS)
          .isLessThan(2 * T);
      assertThat(timeouts.first())
          .withFailMessage(
              situation + "Its shortest timeout was %s ms, but should be at least 150 ms.",
              timeouts.first() / MS)
          .isGreaterThanOrEqualTo(T);
    }
  }

  /**
   * Figure 2, Followers: only a granted vote and AppendEntries from the current leader reset the
   * timer.
   */
  @Nested
  class Section52Timer {
    @Points(1)
    @Exercise({"1.3", "1.1"})
    @Rule("FOL-2")
    @Bugs("E21")
    @Test
    void grantedVoteResetsElectionTimer() {
      ElectionFixture server = started(3).passMinimumTimeout();
      server.receive(requestVote("s2", 1));
      server.assertTimerRestarted("a granted vote");
      server.passMinimumTimeout().receive(requestVoteByTransfer("s3", 2));
      server.assertTimerRestarted("a vote with leadershipTransfer");
    }

    @Points(1)
    @Exercise("1.1")
    @Rule("FOL-2")
    @Bugs("E17")
    @Test
    void currentLeaderResetsElectionTimer() {
      ElectionFixture server = started(3).pass(100 * MS);
      server.receive(heartbeat("s2", 1));
      server.assertTimerRestarted("a heartbeat");
      server.pass(100 * MS).receive(heartbeat("s2", 1));
      server.assertTimerRestarted("the next heartbeat");
    }

    @Points(1)
    @Exercise({"1.3", "1.1"})
    @Rule("FOL-2")
    @Bugs("E06")
    @Test
    void refusedVoteDoesNotResetElectionTimer() {
      ElectionFixture server = group(3).stored(3, "").log(3, 3).start().passMinimumTimeout();
      long deadline = server.effects.wakeAt();
      server.receive(requestVote("s2", 4, 2, 9));
      assertThat(server.granted())
          .withFailMessage(
              "s2 asked for a vote with a log that ends in an older term.\n"
                  + "s1 granted it, but should refuse.")
          .isFalse();
      expect(
          "s1 was in term 3 and refused a vote request of term 4.",
          "The term of s1",
          server.core.currentTerm(),
          4);
      server.assertTimerExpiresAt(deadline, "the refused vote");
    }

    @Points(1)
    @Exercise("1.1")
    @Rule("FOL-2")
    @Bugs("E06-leader")
    @Test
    void staleLeaderDoesNotResetElectionTimer() {
      ElectionFixture server = group(3).stored(4, "").start().pass(100 * MS);
      long deadline = server.effects.wakeAt();
      server.receive(heartbeat("s2", 3));
      server.assertTimerExpiresAt(deadline, "the message of an old leader");
      expect(
          "s1 is in term 4 and got a heartbeat of term 3.",
          "The leader that s1 knows",
          server.core.leader(),
          "");
    }

    @Test
    void grantedPreVoteDoesNotResetElectionTimer() {
      ElectionFixture server = started(3).passMinimumTimeout();
      long deadline = server.effects.wakeAt();
      server.receive(preVote("s2", 1, 0, 0));
      assertThat(server.grantedPreVote()).isTrue();
      server.assertTimerExpiresAt(deadline, "the granted pre-vote");
    }

    @Test
    void adoptedTermDoesNotResetElectionTimer() {
      ElectionFixture server = started(3).pass(100 * MS);
      long deadline = server.effects.wakeAt();
      server.receive(vote("s2", 7, false));
      assertThat(server.core.currentTerm()).isEqualTo(7);
      server.assertTimerExpiresAt(deadline, "this message");
    }
  }

  /**
   * Figure 2, RequestVote step 2, and §5.4.1: the log with the later last term is more up to date;
   * if the terms are equal, the longer log is.
   */
  @Nested
  class Section541UpToDate {
    @Points(1)
    @Exercise({"1.5", "1.3"})
    @Rule("RV-2")
    @Bugs({"R07", "R07-both"})
    @ParameterizedTest(
        name = "log of the voter: index 5 of term 2, log of the candidate: index {1} of term {0}")
    @CsvSource({
      "0, 0, false",
      "1, 4, false",
      "1, 5, false",
      "1, 6, false",
      "1, 1000000, false",
      "2, 4, false",
      "2, 5, true",
      "2, 6, true",
      "3, 1, true",
      "3, 5, true",
      "3, 6, true",
    })
    void onlyACandidateWithAnUpToDateLogGetsAVote(long lastTerm, long lastIndex, boolean granted) {
      ElectionFixture voter = group(3).log(2, 5).stored(3, "").start().passMinimumTimeout();
      voter.receive(preVote("s2", 4, lastTerm, lastIndex));
      HarmlessFailure.throwIf(
          granted && !voter.grantedPreVote(),
          "The voter refused the pre-vote, but this log is up to date.");
      assertThat(voter.grantedPreVote())
          .withFailMessage(
              "The log of s1 ends at index 5 in term 2, the candidate's at index %s in term %s.\n"
                  + "s1 should %s the pre-vote, but does not.",
              lastIndex, lastTerm, granted ? "grant" : "refuse")
          .isEqualTo(granted);
      voter.receive(requestVote("s2", 4, lastTerm, lastIndex));
      HarmlessFailure.throwIf(
          granted && !voter.granted(), "The voter refused the vote, but this log is up to date.");
      assertThat(voter.granted())
          .withFailMessage(
              "The log of s1 ends at index 5 in term 2, the candidate's at index %s in term %s.\n"
                  + "s1 should %s the vote, but does not.",
              lastIndex, lastTerm, granted ? "grant" : "refuse")
          .isEqualTo(granted);
      expect(
          "s1 answered the vote request of s2.",
          "The vote of s1",
          voter.core.votedFor(),
          granted ? "s2" : "");
      expect(
          "s1 was in term 3 and answered a vote request of term 4.",
          "The term of s1",
          voter.core.currentTerm(),
          4);
    }

    /** The voter must compare its log at the moment of the vote, not an earlier state of it. */
    @Points(1)
    @Exercise({"1.5", "1.3"})
    @Rule("RV-2")
    @Bugs("B37")
    @Test
    void voteDependsOnTheLogAtTheMomentOfTheVote() {
      GrowingLog log = new GrowingLog();
      ElectionFixture voter = group(3).log(log).stored(3, "").start().passMinimumTimeout();
      log.append(2, 5);
      voter.receive(preVote("s2", 4, 2, 5));
      boolean grantedForEqualLog = voter.grantedPreVote();

      log.append(3, 6);
      voter.receive(preVote("s2", 4, 2, 5));
      assertThat(voter.grantedPreVote())
          .withFailMessage(
              "The log of s1 has grown beyond the candidate's.\n"
                  + "s1 granted the pre-vote, but should refuse it.")
          .isFalse();
      voter.receive(requestVote("s2", 4, 2, 5));
      assertThat(voter.granted())
          .withFailMessage(
              "The log of s1 grew to index 6 in term 3, and that of s2 ends at index 5 in term 2.\n"
                  + "s1 granted the vote, but should refuse.")
          .isFalse();

      log.append(3, 7);
      voter.receive(requestVote("s3", 4, 3, 6));
      assertThat(voter.granted())
          .withFailMessage(
              "The log of s1 grew to index 7 in term 3, and that of s3 ends at index 6 in term 3.\n"
                  + "s1 granted the vote, but should refuse.")
          .isFalse();
      HarmlessFailure.throwIf(
          !grantedForEqualLog,
          "The voter refused a pre-vote, but the log of the candidate equals its own.");
    }

    @Test
    void candidateSendsTheCurrentEndOfItsLog() {
      GrowingLog log = new GrowingLog();
      ElectionFixture candidate = group(3).log(log).stored(3, "").start();
      log.append(3, 6);
      candidate.becomeCandidate();
      for (Envelope request : candidate.sent(BodyCase.REQUEST_VOTE)) {
        assertThat(request.getRequestVote().getLastLogTerm()).isEqualTo(3);
        assertThat(request.getRequestVote().getLastLogIndex()).isEqualTo(6);
      }
      assertThat(candidate.sent(BodyCase.REQUEST_VOTE)).hasSize(2);
    }

    private static final class GrowingLog implements LogView {
      private long lastTerm;
      private long lastIndex;

      void append(long term, long index) {
        lastTerm = term;
        lastIndex = index;
      }

      @Override
      public long lastTerm() {
        return lastTerm;
      }

      @Override
      public long lastIndex() {
        return lastIndex;
      }
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 1"})
    void serverWithAnEmptyLogVotesForAnyCandidate(long lastTerm, long lastIndex) {
      ElectionFixture voter = started(3).passMinimumTimeout();
      voter.receive(requestVote("s2", 4, lastTerm, lastIndex));
      assertThat(voter.granted()).isTrue();
    }
  }
}
