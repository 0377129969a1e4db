package io.raftlessons.book;

import static io.raftlessons.book.ChangedRaft.assertSafe;
import static io.raftlessons.book.ChangedRaft.changed;
import static io.raftlessons.book.ChangedRaft.variant;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lab.Variant.Edit;
import io.raftlessons.emptypage.lesson1.PlainRaft;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plays the runs of chapter 2 on the Raft of lesson 1, with the tools of lesson 2. */
@Tag("slow")
class Chapter2Test extends Shop {
  private static final Implementation OURS = Implementation.of(PlainRaft::new);

  @Test
  void candidateLeadsWithTwoOfThreeVotesAndSendsHeartbeatsAtOnce() {
    start(3, OURS);
    s0.timeOut();
    roundTrip(s0, s1);
    assertLeads(s0, 1);
    assertThat(deliver(s0, s2)).hasExactlyElementsOfTypes(RequestVote.class, AppendEntries.class);
  }

  @Test
  void oldLeaderStepsDownWhenItsHeartbeatIsRefused() {
    start(3, OURS);
    elect(s0, 1, s1, s2);
    elect(s1, 2, s2);
    assertThat(leaders()).containsExactly(s0, s1);

    s0.heartbeat();
    assertThat(roundTrip(s0, s2)).containsExactly(refusedHeartbeat(2));
    assertThat(leaders()).containsExactly(s1);
  }

  @Test
  void followerThatObeysBothLeadersLetsBothSellTheSeat() throws IOException {
    start(3, changed(2, "if (message.term() > currentTerm)", "if (message.term() != currentTerm)"));
    elect(s0, 1, s1, s2);
    elect(s1, 2, s2);
    s1.propose("Ada 7");
    talk(s1, s2);
    s0.propose("Bob 7");
    talk(s0, s2);
    assertSoldTwice(s1, s0);
  }

  @Test
  void onlyTheFirstOfTwoCandidatesGetsTheVote() {
    bothCandidatesAskS1(OURS);
    assertThat(leaders()).containsExactly(s0);

    run(100, s0, s1, s2);
    assertLeads(s0, 1);
  }

  @Test
  void shorterTimeoutEndsASplitVote() {
    start(3, OURS);
    s0.drawTimeouts(17);
    s2.drawTimeouts(26);
    s0.timeOut();
    s2.timeOut();
    run(16, s0, s2);
    assertThat(leaders()).isEmpty();

    run(1, s0, s2);
    assertLeads(s0, 2);
  }

  @Test
  void returningFollowerMakesAHealthyLeaderStepDown() {
    start(3, OURS);
    elect(s0, 1, s1, s2);
    while (s2.term() < 9) {
      s2.timeOut();
    }
    loseAll();

    s0.heartbeat();
    assertThat(roundTrip(s0, s2)).containsExactly(refusedHeartbeat(9));
    assertThat(leaders()).isEmpty();
    elect(s2, 10, s0, s1);
  }

  @Test
  void leaderThatCannotReceiveKeepsItsFollowersQuiet() {
    start(3, OURS);
    elect(s0, 1, s1);
    run(300, packet -> packet.to() != s0, s0, s1, s2);
    assertThat(List.of(s0.term(), s1.term(), s2.term())).containsOnly(1);
  }

  @Test
  void experiment1SecondVoteElectsASecondLeader() throws IOException {
    Implementation raft = variant(1, "votesTwice");
    bothCandidatesAskS1(raft);
    assertLeads(s0, 1);
    assertLeads(s2, 1);
    assertThat(Checker.check(raft, Goal.ELECTION).story().orElseThrow().moves()).hasSize(4);
  }

  @Test
  void experiment2DuplicatedReplyElectsASecondLeaderAmongFive() throws IOException {
    start(5, variant(1, "countsDuplicateVotes"));
    s0.timeOut();
    deliver(s0, s1);
    List<Packet> vote = delay(s1, s0);
    deliver(vote);
    deliver(vote);
    elect(s2, 1, s3, s4);
    assertLeads(s0, 1);
  }

  @Test
  void experiment3EqualTimeoutsSplitEveryVote() throws IOException {
    start(3, variant(1, "fixedTimeout"));
    run(100 * 15, s0, s1, s2);
    assertThat(leaders()).isEmpty();
    assertThat(s0.term()).isEqualTo(100);
  }

  @Test
  void problem1ServerFollowsAWinnerForWhichItDidNotVote() {
    start(5, OURS);
    assertThat(stand(s0, s2)).containsExactly(s2);
    elect(s1, 1, s3, s4);
    assertThat(roundTrip(s1, s2)).containsExactly(new AppendEntriesReply(1, true, 0, 0, 0, 0));
  }

  @Test
  void problem2ThreeOfFiveServersBelieveThatTheyLead() {
    start(5, OURS);
    elect(s0, 1, s3, s4);
    talk(s0, s1, s2, s3, s4);
    elect(s1, 2, s3, s4);
    talk(s1, s2, s3, s4);
    elect(s2, 3, s3, s4);
    assertThat(leaders()).containsExactly(s0, s1, s2);
  }

  @Test
  void problem3HeartbeatThatClearsTheVoteAllowsASecondLeader() throws IOException {
    start(3, changed(1, "if (current) {", "if (current) { votedFor = NOBODY;"));
    s0.timeOut();
    s2.timeOut();
    roundTrip(s0, s1); // the vote
    roundTrip(s0, s1); // the heartbeat
    roundTrip(s2, s1);
    assertLeads(s0, 1);
    assertLeads(s2, 1);
  }

  @Test
  void problem4RareHeartbeatsAreSafeButNoLeaderLasts() throws IOException {
    Implementation raft = changed(1, "HEARTBEAT_TICKS = 5", "HEARTBEAT_TICKS = 40");
    start(3, raft);
    s0.drawTimeouts(20);
    s1.drawTimeouts(25);
    elect(s0, 1, s1, s2);
    run(30, s0, s1, s2);
    assertLeads(s1, 2);
    run(30, s0, s1, s2);
    assertLeads(s0, 3);
    assertSafe(raft, Goal.ELECTION);
  }

  @Test
  void problem5DifferentFixedTimeoutsAreSafeAndElectInOrder() throws IOException {
    Implementation raft = changed(1, "outside.random(ELECTION_TICKS)", "5 * me");
    start(3, raft);
    run(100, s0, s1, s2);
    assertLeads(s0, 1);
    run(100, s1, s2);
    assertLeads(s1, 2);
    assertSafe(raft, Goal.ELECTION);
  }

  @Test
  void problem6SecondElectionInOneTermElectsASecondLeader() throws IOException {
    List<Edit> savesTerms =
        List.of(
            new Edit("private int currentTerm;", "private int currentTerm, termOfLastLeader;"),
            new Edit("if (current) {", "if (current) { termOfLastLeader = currentTerm;"),
            new Edit("currentTerm++;", "if (termOfLastLeader == currentTerm) currentTerm++;"));
    start(3, changed(1, savesTerms));
    elect(s0, 1, s1);
    s1.tick(29); // its timeout
    talk(s1, s2);
    assertLeads(s0, 1);
    assertLeads(s1, 1);
  }

  private void bothCandidatesAskS1(Implementation raft) {
    start(3, raft);
    s0.timeOut();
    s2.timeOut();
    roundTrip(s0, s1);
    roundTrip(s2, s1);
  }

  private static AppendEntriesReply refusedHeartbeat(int term) {
    return new AppendEntriesReply(term, false, 0, 0, 0, 0);
  }
}
