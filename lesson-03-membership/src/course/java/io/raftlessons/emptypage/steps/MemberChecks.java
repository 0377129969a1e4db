package io.raftlessons.emptypage.steps;

import static io.raftlessons.emptypage.steps.ScriptedServer.LONGEST_TIMEOUT;

import io.raftlessons.course.Chapter;
import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.members.Voters;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The checks of chapter 8. Server s0 and its peers are your class, and each script plays the other
 * servers. To stay short, a script may send one configuration in the place of several changes.
 */
public final class MemberChecks implements ChapterChecks {
  @Override
  public Chapter chapter() {
    return Chapter.MEMBERSHIP;
  }

  @Override
  public Goal goal() {
    return Goal.MEMBERS;
  }

  @Override
  public List<StepCheck> steps() {
    return List.of(
        step(
            1,
            "the log says who votes",
            this::asksTheNewestVoters,
            this::forgetsADeletedConfiguration,
            this::winsWithAMajorityOfItsVoters,
            this::newServerOnlyAnswers),
        step(
            2,
            "only the copies of voters count",
            this::commitsWithAMajorityOfItsVoters,
            this::halfOfTheVotersCommitNothing,
            this::copyOfARemovedServerCommitsNothing),
        step(
            3,
            "the leader changes one voter",
            this::addsAVoter,
            this::removesAVoter,
            this::lateReplyOfARemovedServerCommitsNothing,
            this::ignoresACallThatChangesNothing,
            this::waitsForTheLastChange,
            this::waitsForAnEntryOfItsTerm,
            this::changesWithoutAClient),
        step(
            4,
            "a leader removes itself",
            this::leadsUntilItsRemovalIsCommitted,
            this::removedLeaderDoesNotCountItsCopy,
            this::campaignsUntilItsRemovalIsCommitted),
        step(
            5,
            "a removed server disturbs nobody",
            this::ignoresCandidatesWhileItHasALeader,
            this::votesWhenItsLeaderIsGone,
            this::learnsAHigherTermFromARefusal),
        step(6, "a leader without a majority steps down", this::leadsOnlyWhileAMajorityReplies));
  }

  // Step 1

  private void asksTheNewestVoters(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(1, firstEntries(voters(0, 1), voters(0, 1, 3), "a"));
    s0.timeOut();
    s0.expect(
        s0.receivers(RequestVote.class).containsAll(List.of(1, 3)),
        "s0 asks s1 and s3, the voters of its newest configuration, committed or not (rules 1, 2).");
    ScriptedServer restarted = s0.restart();
    restarted.timeOut();
    restarted.expect(
        restarted.receivers(RequestVote.class).containsAll(List.of(1, 3)),
        "s0 finds the same voters in its saved log, and asks s1 and s3 (rule 1).");
  }

  private void forgetsADeletedConfiguration(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 5);
    s0.receive(1, firstEntries(voters(0, 1, 2, 3)));
    s0.receive(2, new AppendEntries(2, 0, 0, List.of(new Entry(2, "a")), 0));
    s0.timeOut();
    s0.expect(
        s0.receivers(RequestVote.class).contains(4),
        "s0 has deleted its only configuration, so it asks s4 again (rule 1).");
  }

  private void winsWithAMajorityOfItsVoters(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 6);
    s0.receive(1, firstEntries(voters(0, 1, 2, 3)));
    s0.timeOut();
    s0.receive(1, new RequestVoteReply(2, true));
    s0.expectLeader(false, "s0 does not lead with the votes of two of its four voters (rule 3).");
    s0.receive(2, new RequestVoteReply(2, true));
    s0.expectLeader(true, "s0 leads with the votes of three of its four voters (rule 3).");
  }

  private void newServerOnlyAnswers(Scene scene) {
    ScriptedServer s3 = ScriptedServer.start(scene, 3).peer(3);
    s3.tick(LONGEST_TIMEOUT);
    s3.expectElection(false, "s3 starts no election, because its voters are s0 to s2 (rule 2).");
    s3.receive(4, new RequestVote(2, 2, 1));
    s3.expect(s3.grantsVote(), "s3 votes, although its log names neither s3 nor s4 (rule 4).");
    s3.receive(4, new AppendEntries(2, 0, 0, List.of(new Entry(1, voters(0, 1, 2, 3))), 0));
    s3.expect(s3.confirmedIndex() == 1, "s3 accepts entries from any leader (rule 4).");
    s3.tick(LONGEST_TIMEOUT);
    s3.expectElection(true, "s3 has become a voter, so it starts an election (rule 2).");
  }

  // Step 2

  private void commitsWithAMajorityOfItsVoters(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 5);
    s0.receive(1, firstEntries(voters(0, 1, 6)));
    s0.winElection();
    s0.propose("a");
    s0.exchangeWith(s0.peer(6));
    s0.expect(s0.receivers(AppendEntries.class).contains(6), "s0 sends to its voter s6 (rule 5).");
    s0.expectApplied("a", true, "s0 applies a, which two of its three voters have (rule 6).");
  }

  private void halfOfTheVotersCommitNothing(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(1, firstEntries(voters(0, 1, 2, 3)));
    s0.winElection();
    s0.propose("a");
    s0.exchangeWith(s0.peer(2));
    s0.expectApplied("a", false, "s0 does not commit a with two of its four voters (rule 6).");
  }

  private void copyOfARemovedServerCommitsNothing(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 4);
    s0.receive(1, firstEntries(voters(0, 1, 2)));
    s0.winElection();
    s0.propose("a");
    s0.exchangeWith(s0.peer(3));
    s0.expectApplied(List.of(), "s0 commits nothing, because s3 is not a voter (rule 6).");
  }

  // Step 3

  private void addsAVoter(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    ScriptedServer s1 = s0.peer(1);
    ScriptedServer s3 = s0.peer(3);
    leadAndCommit(scene, s0, s1);
    s0.addVoter(3);
    s0.exchangeWith(s1, s3);
    s0.expectOnDisk(
        hasSaved(s0, voters(0, 1, 2, 3)), "s0 appends the configuration (s0 s1 s2 s3) (rule 7).");
    s3.expectApplied(
        voters(0, 1, 2, 3),
        true,
        "s0 sends its log to the new voter s3, which applies the configuration (rules 1 and 7).");
  }

  private void removesAVoter(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 4);
    ScriptedServer s1 = s0.peer(1);
    leadAndCommit(scene, s0, s1, s0.peer(2));
    s0.removeServer(2);
    s0.exchangeWith(s1);
    s0.expectApplied(
        voters(0, 1, 3),
        true,
        "s0 appends (s0 s1 s3), and commits it with two of these three voters (rules 1 and 7).");
    s0.removeServer(3);
    s0.exchangeWith(s1);
    s0.expectApplied(
        voters(0, 1),
        true,
        "The first change is committed, so s0 makes the second one (rules 7 and 8).");
  }

  private void lateReplyOfARemovedServerCommitsNothing(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 4);
    ScriptedServer s1 = s0.peer(1);
    ScriptedServer s3 = s0.peer(3);
    leadAndCommit(scene, s0, s1, s3);
    s0.propose("b");
    s3.receiveRequestOf(s0);
    s0.removeServer(3);
    s0.receiveFrom(s3);
    s0.receiveLateSuccessOf(s1);
    s0.expectApplied("b", false, "s0 does not commit b, because s3 is not a voter (rule 6).");
  }

  private void ignoresACallThatChangesNothing(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    ScriptedServer s1 = s0.peer(1);
    leadAndCommit(scene, s0, s1);
    List<Entry> before = s0.outside().saved().log();
    s0.addVoter(1);
    s0.removeServer(4);
    s0.exchangeWith(s1);
    s0.expectOnDisk(
        s0.outside().saved().log().equals(before),
        "s0 appends nothing, because s1 is a voter already and s4 is none (rule 7).");
  }

  private void waitsForTheLastChange(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 4);
    leadAndCommit(scene, s0, s0.peer(1), s0.peer(2));
    s0.removeServer(3);
    s0.removeServer(2);
    s0.addVoter(4);
    s0.tick(10);
    s0.expectOnDisk(
        !hasSaved(s0, voters(0, 1)) && !hasSaved(s0, voters(0, 1, 2, 4)),
        "s0 appends no further change until the removal of s3 is committed (rule 8).");
    s0.expect(
        !s0.isLeader() || s0.receivers(AppendEntries.class).contains(2),
        "s0 still sends to s2. An ignored call must not change the set of voters (rule 1).");
  }

  private void waitsForAnEntryOfItsTerm(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    leadAndCommit(scene, s0, s0.peer(1));
    s0.receive(1, heartbeat(2));
    s0.winElection();
    s0.removeServer(2);
    s0.addVoter(3);
    s0.expectOnDisk(
        !hasSaved(s0, voters(0, 1)) && !hasSaved(s0, voters(0, 1, 2, 3)),
        "s0 appends no change until it has committed an entry of its new term 3 (rule 8).");
  }

  private void changesWithoutAClient(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    ScriptedServer s1 = s0.peer(1);
    s0.winElection();
    s0.removeServer(2);
    s0.exchangeWith(s1);
    s0.removeServer(2);
    s0.exchangeWith(s1);
    s0.expectOnDisk(
        hasSaved(s0, voters(0, 1)), "s0 commits a no-op, and can then remove s2 (rule 9).");
  }

  // Step 4

  private void leadsUntilItsRemovalIsCommitted(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    ScriptedServer s1 = s0.peer(1);
    ScriptedServer s2 = s0.peer(2);
    leadAndCommit(scene, s0, s1, s2);
    s0.removeServer(0);
    s0.receiveLateSuccessOf(s1);
    s0.expectLeader(true, "s0 still leads, because its removal is not committed (rule 10).");
    s0.exchangeWith(s1, s2);
    s0.expectLeader(false, "s0 commits its removal with s1 and s2, and steps down (rule 10).");
  }

  private void removedLeaderDoesNotCountItsCopy(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    ScriptedServer s1 = s0.peer(1);
    leadAndCommit(scene, s0, s1);
    s0.removeServer(0);
    s0.exchangeWith(s1);
    s0.expectApplied(
        voters(1, 2), false, "s0 needs s2 for the commit. Its own copy does not count (rule 12).");
  }

  private void campaignsUntilItsRemovalIsCommitted(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 4);
    s0.receive(1, firstEntries(voters(1, 2, 3)));
    s0.tick(LONGEST_TIMEOUT);
    s0.expectElection(true, "s0 starts elections while its removal is not committed (rule 11).");
    s0.timeOut();
    s0.receive(2, new RequestVoteReply(s0.term(), true));
    s0.expectLeader(false, "s0 needs two of s1 to s3. Its own vote does not count (rule 12).");
    int term = s0.term() + 1;
    s0.receive(1, new AppendEntries(term, 1, 1, List.of(new Entry(term, voters(1, 2))), 2));
    s0.tick(LONGEST_TIMEOUT);
    s0.expectElection(false, "s0 starts no election after its removal is committed (rule 11).");
  }

  // Step 5

  private void ignoresCandidatesWhileItHasALeader(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    ScriptedServer s1 = s0.peer(1);
    leadAndCommit(scene, s0, s1);
    if (s0.receivers(AppendEntries.class).contains(3)) {
      return; // This design sends its log to all servers, so each one learns of its removal.
    }
    s0.receive(3, new RequestVote(5, 0, 0));
    s0.expectLeader(true, "s0 ignores the candidate and its term, and still leads (rule 13).");
    s1.receive(0, heartbeat(1));
    s1.tick(8);
    s1.receive(3, new RequestVote(5, 0, 0));
    s1.receive(0, heartbeat(1));
    s1.expect(
        s1.confirmedIndex() >= 0,
        "s1 has ignored the candidate and its term, so it still follows s0 (rule 13).");
  }

  private void votesWhenItsLeaderIsGone(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(1, heartbeat(1));
    s0.timeOut();
    s0.receive(1, heartbeat(1));
    s0.expect(s0.refusesEntries(), "s0 answers the old term with a refusal (rule 14).");
    s0.receive(2, new RequestVote(3, 0, 0));
    s0.expect(s0.grantsVote(), "s0 votes, because it hears from no leader of its term (rule 13).");
  }

  private void learnsAHigherTermFromARefusal(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    ScriptedServer s1 = s0.peer(1);
    s0.winElection();
    s0.awaitRequestTo(s1);
    s1.receive(2, heartbeat(2));
    s1.receiveFrom(s0);
    s0.receiveFrom(s1);
    s0.expectLeader(false, "s0 steps down. It ignores only the term of a RequestVote (rule 14).");
  }

  // Step 6

  private void leadsOnlyWhileAMajorityReplies(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.winElection();
    s0.tick(3 * LONGEST_TIMEOUT);
    scene.skipUnless(!s0.isLeader(), "Your leader still leads after 300 ticks without a reply.");
    s0.winElection();
    int term = s0.term();
    s0.exchangeWith(s0.peer(1));
    scene.expect(
        s0.isLeader() && s0.term() == term,
        "s0 keeps leading, because s0 and s1 are a majority (rule 15).",
        "s0 has stepped down.");
    s0.tick(3 * LONGEST_TIMEOUT);
    scene.skipUnless(!s0.isLeader(), "Your leader still leads 300 ticks after the last reply.");
  }

  /** Makes s0 a leader that may change the voters. */
  private static void leadAndCommit(Scene scene, ScriptedServer s0, ScriptedServer... followers) {
    scene.move(
        "s0 wins an election, and replicates the command a to a majority.",
        () -> {
          s0.winElection();
          s0.propose("a");
          s0.exchangeWith(followers);
        });
    s0.expectApplied("a", true, "s0 commits and applies a, as in chapter 5.");
  }

  private static String voters(Integer... servers) {
    Set<Integer> voters = new TreeSet<>(List.of(servers));
    return Voters.command(voters);
  }

  /** Returns the first request of the leader of term 1, which has committed nothing. */
  private static AppendEntries firstEntries(String... commands) {
    List<Entry> entries = List.of(commands).stream().map(text -> new Entry(1, text)).toList();
    return new AppendEntries(1, 0, 0, entries, 0);
  }

  private static AppendEntries heartbeat(int term) {
    return new AppendEntries(term, 0, 0, List.of(), 0);
  }

  private static boolean hasSaved(ScriptedServer server, String command) {
    return server.outside().saved().log().stream()
        .anyMatch(entry -> command.equals(entry.command()));
  }
}
