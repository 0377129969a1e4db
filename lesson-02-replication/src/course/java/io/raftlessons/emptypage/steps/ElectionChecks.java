package io.raftlessons.emptypage.steps;

import io.raftlessons.course.Chapter;
import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.check.Goal;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The checks of chapter 2. Server s0 is your class, and each script plays the other servers. */
public final class ElectionChecks implements ChapterChecks {
  /** Ticks between two heartbeats, at most. Every election timeout is longer. */
  private static final int LONGEST_PAUSE = 10;

  @Override
  public Chapter chapter() {
    return Chapter.ELECTION;
  }

  @Override
  public Goal goal() {
    return Goal.ELECTION;
  }

  @Override
  public List<StepCheck> steps() {
    return List.of(
        step(
            1,
            "a timeout starts an election",
            this::asksAllOthersInANewTerm,
            this::drawsEachTimeoutAnew),
        step(
            2,
            "a server votes",
            this::votesOnceInEachTerm,
            this::refusesAnOldCandidate,
            this::candidateKeepsItsOwnVote,
            this::adoptsTheTermOfAReply,
            this::voteRestartsTheTimer,
            this::refusalKeepsTheTimer,
            this::higherTermKeepsTheTimer),
        step(
            3,
            "a majority elects a leader",
            this::winsWithAMajority,
            this::countsNoRefusal,
            this::countsEachVoterOnce,
            this::countsOnlyVotesOfThisTerm,
            this::higherTermEndsACandidacy,
            this::refusalOfAHigherTermEndsACandidacy,
            this::higherTermDeposesALeader),
        step(
            4,
            "heartbeats keep the leader",
            this::leaderSendsHeartbeats,
            this::heartbeatRestartsTheTimer,
            this::refusesAnOldLeader,
            this::heartbeatKeepsTheVote,
            this::deposedLeaderStartsItsTimer));
  }

  // Step 1

  private void asksAllOthersInANewTerm(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    for (int term = 1; term <= 2; term++) {
      int ticks = s0.timeOut();
      scene.expect(
          ticks > LONGEST_PAUSE,
          "s0 starts its timer, and waits for 15 to 60 ticks (rule 3).",
          "s0 sends RequestVote at tick " + ticks + ".");
      s0.expect(s0.term() == term, "s0 raises its term to " + term + ", and then asks (rule 4).");
      s0.expect(
          s0.receivers(RequestVote.class).equals(Set.of(1, 2)),
          "s0 sends RequestVote to s1 and to s2 (rule 4).");
      s0.expectLeader(false, "s0 does not lead without votes (rule 6).");
    }
  }

  private void drawsEachTimeoutAnew(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.timeOut();
    TreeSet<Integer> lengths = new TreeSet<>();
    scene.move(
        "s0 times out 20 more times.",
        () -> {
          for (int election = 0; election < 20; election++) {
            lengths.add(s0.timeOut());
          }
        });
    scene.expect(
        lengths.size() > 1 && lengths.first() > LONGEST_PAUSE,
        "Each timeout has a new random length of 15 to 60 ticks (rule 3).",
        "The timeouts range from " + lengths.first() + " to " + lengths.last() + " ticks.");
  }

  // Step 2

  private void votesOnceInEachTerm(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(1, new RequestVote(1, 0, 0));
    s0.expect(
        s0.sentTo(1, Message.class).contains(new RequestVoteReply(1, true)),
        "s0 adopts term 1, and grants s1 its vote in this term (rules 1 and 5).");
    s0.receive(2, new RequestVote(1, 0, 0));
    s0.expect(!s0.grantsVote(), "s0 refuses, because it has voted for s1 in this term (rule 5).");
    s0.receive(2, new RequestVote(3, 0, 0));
    s0.expect(
        s0.sentTo(2, Message.class).contains(new RequestVoteReply(3, true)),
        "s0 adopts term 3, clears its vote, and grants it to s2 (rule 1).");
  }

  private void refusesAnOldCandidate(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(1, new RequestVote(2, 0, 0));
    s0.receive(1, new RequestVote(1, 0, 0));
    // A right design may leave this request unanswered, because a refusal can be lost too.
    List<RequestVoteReply> answers = s0.sent(RequestVoteReply.class);
    s0.expect(
        answers.isEmpty() || answers.stream().allMatch(new RequestVoteReply(2, false)::equals),
        "s0 refuses the old request, and its reply carries its own term 2 (rule 2).");
  }

  private void candidateKeepsItsOwnVote(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.timeOut();
    s0.receive(1, new RequestVote(1, 0, 0));
    s0.expect(
        !s0.grantsVote(), "s0 refuses, because a candidate votes for itself (rules 4 and 5).");
  }

  private void adoptsTheTermOfAReply(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.timeOut();
    s0.receive(1, new RequestVoteReply(5, false));
    s0.timeOut();
    s0.expect(s0.term() == 6, "s0 adopts the term of a reply too, and so asks in term 6 (rule 1).");
  }

  private void voteRestartsTheTimer(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.keepReceiving(1, round -> new RequestVote(round, 0, 0), "RequestVote of a new term");
    s0.expectElection(false, "s0 restarts its timer whenever it grants a vote (rule 3).");
  }

  private void refusalKeepsTheTimer(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(1, new RequestVote(1, 0, 0));
    s0.keepReceiving(2, round -> new RequestVote(1, 0, 0), "RequestVote term=1");
    s0.expectElection(true, "s0 times out, because a refusal does not restart its timer (rule 3).");
  }

  private void higherTermKeepsTheTimer(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.timeOut();
    s0.keepReceiving(1, round -> new RequestVoteReply(1 + round, false), "a refusal of a new term");
    s0.expectElection(
        true, "s0 times out, because a higher term alone does not restart its timer (rule 3).");
  }

  // Step 3

  private void winsWithAMajority(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.timeOut();
    s0.receive(2, new RequestVoteReply(1, true));
    s0.expectLeader(true, "s0 leads, because its own vote and that of s2 are a majority (rule 6).");
  }

  private void countsNoRefusal(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    ScriptedServer s1 = s0.peer(1);
    s0.timeOut();
    s1.timeOut();
    s1.receiveFrom(s0);
    s0.receiveFrom(s1);
    s0.expectLeader(false, "s1 has voted for itself, and s0 does not count its refusal (rule 6).");
  }

  private void countsEachVoterOnce(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 4);
    s0.timeOut();
    s0.receive(1, new RequestVoteReply(1, true));
    s0.expectLeader(false, "s0 waits, because two votes of four are no majority (rule 6).");
    s0.receive(1, new RequestVoteReply(1, true));
    s0.expectLeader(false, "s0 counts s1 once, although its reply arrives twice (rule 6).");
    s0.receive(2, new RequestVoteReply(1, true));
    s0.expectLeader(true, "s0 leads with three votes of four (rule 6).");
  }

  private void countsOnlyVotesOfThisTerm(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 5);
    s0.timeOut();
    s0.receive(1, new RequestVoteReply(1, true));
    s0.timeOut();
    s0.receive(2, new RequestVoteReply(2, true));
    s0.expectLeader(false, "s0 counts anew in term 2, in which s1 has not voted (rule 6).");
    s0.receive(3, new RequestVoteReply(1, true));
    s0.expectLeader(false, "s0 ignores the reply of term 1, because it is in term 2 (rule 2).");
    s0.timeOut();
    s0.receive(3, new RequestVoteReply(2, true));
    s0.receive(4, new RequestVoteReply(3, true));
    s0.expectLeader(
        false, "s0 has two votes in term 3. It keeps no trace of the old one (rule 2).");
  }

  private void higherTermEndsACandidacy(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.timeOut();
    s0.receive(2, new RequestVote(2, 0, 0));
    s0.receive(1, new RequestVoteReply(1, true));
    s0.expectLeader(false, "s0 is a follower in term 2, and ignores the old vote (rules 1 and 2).");
  }

  private void refusalOfAHigherTermEndsACandidacy(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.timeOut();
    s0.receive(2, new RequestVoteReply(2, false));
    s0.receive(1, new RequestVoteReply(1, true));
    s0.expectLeader(false, "s0 is a follower in term 2, and ignores the old vote (rules 1 and 2).");
  }

  private void higherTermDeposesALeader(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.winElection();
    s0.receive(1, heartbeat(2));
    s0.expectLeader(false, "s0 steps down at any message with a higher term (rule 1).");
  }

  // Step 4

  private void leaderSendsHeartbeats(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.winElection();
    for (int pause = 0; pause < 2; pause++) {
      s0.tick(LONGEST_PAUSE + 1);
      s0.expect(
          s0.receivers(AppendEntries.class).equals(Set.of(1, 2)) && s0.term() == 1,
          "s0 sends heartbeats of term 1 to s1 and to s2, at once and then every 5 ticks (rule 7).");
    }
  }

  private void heartbeatRestartsTheTimer(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.timeOut();
    s0.keepReceiving(1, round -> heartbeat(1), "a heartbeat of term 1");
    s0.expectElection(
        false, "s0 follows s1, and each heartbeat restarts its timer (rules 3 and 8).");
  }

  private void refusesAnOldLeader(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(2, heartbeat(2));
    s0.receive(1, heartbeat(1));
    s0.expect(s0.confirmedIndex() < 0, "s0 refuses the heartbeat of the lower term (rule 2).");
    s0.keepReceiving(1, round -> heartbeat(1), "a heartbeat of term 1");
    s0.expectElection(
        true, "s0 times out, because an old leader does not restart its timer (rule 3).");
  }

  private void heartbeatKeepsTheVote(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(1, new RequestVote(1, 0, 0));
    s0.receive(1, heartbeat(1));
    s0.receive(2, new RequestVote(1, 0, 0));
    s0.expect(!s0.grantsVote(), "s0 refuses, because only a higher term clears its vote (rule 8).");
  }

  private void deposedLeaderStartsItsTimer(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.winElection();
    s0.receive(1, new RequestVoteReply(2, false));
    s0.tick(LONGEST_PAUSE);
    s0.expect(
        s0.sent(Message.class).isEmpty() && s0.term() == 1,
        "s0 steps down, and is silent for a whole election timeout (rules 1 and 3).");
  }

  private static AppendEntries heartbeat(int term) {
    return new AppendEntries(term, 0, 0, List.of(), 0);
  }
}
