package io.raftlessons.course.lab;

import java.util.List;

class ElectionStartersTest extends StarterSuite {
  @Override
  protected List<String> fewTests() {
    return List.of(
        "election.VotingTest#timeoutsAreSpreadOverTheWholeRange",
        "election.ElectionTest#withoutPreVoteACandidateThatTimesOutStartsANewTerm",
        "election.VotingTest#voteIsSavedBeforeItIsSent",
        "election.ElectionTest#ownVoteCountsOnlyWhenItIsOnDisk",
        "election.VotingTest#onlyACandidateWithAnUpToDateLogGetsAVote",
        "election.PreVoteTest#grantEchoesTermAndRoundAndChangesNothing",
        "election.LeaderLivenessTest#leaderThatHearsNobodyStepsDownAndSendsNoHeartbeats",
        "script.ElectionScriptsTest#splitVote");
  }
}
