package io.raftlessons.emptypage.steps;

import io.raftlessons.course.Chapter;
import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.check.Goal;
import java.util.List;

/** The checks of chapter 5. Server s0 is your class, and each script plays the other servers. */
public final class CommitChecks implements ChapterChecks {
  private static final Entry A1 = new Entry(1, "a");
  private static final Entry B1 = new Entry(1, "b");
  private static final Entry C1 = new Entry(1, "c");
  private static final Entry D2 = new Entry(2, "d");

  @Override
  public Chapter chapter() {
    return Chapter.COMMIT;
  }

  @Override
  public Goal goal() {
    return Goal.REPLICATION;
  }

  @Override
  public List<StepCheck> steps() {
    return List.of(
        step(
            1,
            "a follower applies committed entries",
            this::appliesUpToLeaderCommit,
            this::appliesOnlyCheckedEntries),
        step(
            2,
            "the leader commits",
            this::commitsWithOneFollowerOfTwo,
            this::waitsForAMajority,
            this::countsAFollowerThatIsAhead,
            this::commitsOldEntriesOnlyWithANewOne,
            this::countsNoCopiesOfAnEarlierTerm),
        step(
            3,
            "only a complete log wins",
            this::candidateNamesItsLastEntry,
            this::lastTermOutranksLength,
            this::lengthDecidesBetweenEqualTerms,
            this::outdatedCandidateDoesNotDelayOthers));
  }

  // Step 1

  private void appliesUpToLeaderCommit(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(1, new AppendEntries(1, 0, 0, List.of(A1, B1, C1), 1));
    s0.expectApplied(List.of("a"), "s0 applies only entry 1, which is committed (rules 3 and 4).");
    s0.receive(1, new AppendEntries(1, 3, 1, List.of(), 3));
    s0.expectApplied(List.of("a", "b", "c"), "s0 also applies the entries 2 and 3 (rule 4).");
    s0.receive(1, new AppendEntries(1, 3, 1, List.of(), 1));
    s0.receive(1, new AppendEntries(1, 3, 1, List.of(), 3));
    s0.expectApplied(List.of("a", "b", "c"), "s0 applies no entry twice (rule 4).");
  }

  private void appliesOnlyCheckedEntries(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 5);
    s0.receive(1, new AppendEntries(1, 0, 0, List.of(A1, B1), 0));
    s0.receive(2, new AppendEntries(2, 2, 2, List.of(), 2));
    s0.expectApplied(List.of(), "s0 refuses the request, and so commits nothing (rule 3).");
    s0.receive(2, new AppendEntries(2, 1, 1, List.of(), 2));
    s0.expectApplied(
        List.of("a"),
        "s0 stops at entry 1, because the request has not compared its 2:1 (rule 3).");
  }

  // Step 2. The followers that answer are your class, too.

  private void commitsWithOneFollowerOfTwo(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    ScriptedServer s1 = s0.peer(1);
    s0.winElection();
    s0.propose("a");
    s0.expectApplied(List.of(), "s0 waits, because no follower has the entry (rule 1).");
    s0.exchangeWith(s1);
    s0.expectApplied(List.of("a"), "s0 applies a, because s0 and s1 are a majority (rule 1).");
    s1.expectApplied(List.of("a"), "s0 sends its commitIndex, so s1 applies a (rule 2).");
    s0.propose("b");
    s0.receiveLateSuccessOf(s1);
    s0.expectApplied(
        List.of("a"), "s0 does not apply b, which no follower has confirmed (rule 1).");
  }

  private void waitsForAMajority(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 4);
    ScriptedServer s1 = s0.peer(1);
    s0.winElection();
    s0.propose("a");
    s0.exchangeWith(s1);
    s0.expectApplied(List.of(), "s0 waits, because two copies of four are no majority (rule 1).");
    s1.expectApplied(List.of(), "leaderCommit stays 0, so s1 waits too (rule 2).");
  }

  private void countsAFollowerThatIsAhead(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 5);
    ScriptedServer s1 = s0.peer(1);
    ScriptedServer s2 = s0.peer(2);
    s0.winElection();
    s0.exchangeWith(s1, s2);
    s0.propose("a");
    s0.replicateTo(s2, "a");
    s0.propose("b");
    s0.replicateTo(s1, "b");
    s0.expectApplied(List.of("a"), "s0 applies only a, which s0, s1 and s2 have (rule 1).");
  }

  /** Plays the panels (c) and (e) of Figure 8. */
  private void commitsOldEntriesOnlyWithANewOne(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    ScriptedServer s1 = s0.peer(1);
    s0.receive(2, new AppendEntries(1, 0, 0, List.of(A1), 0));
    s1.receive(2, new AppendEntries(1, 0, 0, List.of(A1), 0));
    s0.winElection();
    s1.receiveRequestOf(s0);
    s0.receiveFrom(s1);
    // A leader that begins with a no-op has sent an entry of term 2, and may commit both.
    if (s1.confirmedIndex() <= 1) {
      s0.expectApplied(List.of(), "s0 leads term 2, so it counts no copies of 1:1 (rule 1).");
      s0.propose("d");
      s0.receiveLateSuccessOf(s1);
      s0.expectApplied(List.of(), "s0 waits until a majority has an entry of term 2 (rule 1).");
    } else {
      s0.propose("d");
    }
    s0.exchangeWith(s1);
    s0.expectApplied(List.of("a", "d"), "s0 commits d, and with it the older a (rule 1).");
  }

  private void countsNoCopiesOfAnEarlierTerm(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 5);
    ScriptedServer s1 = s0.peer(1);
    s0.winElection();
    scene.move("s0 is given two commands.", () -> List.of("a", "b").forEach(s0::propose));
    s0.replicateTo(s1, "b");
    s0.receive(2, new AppendEntries(2, 0, 0, List.of(D2), 0));
    s0.winElection();
    s0.propose("e");
    s0.receiveLateSuccessOf(s1);
    s0.replicateTo(s0.peer(3), "e");
    s0.expectApplied(
        List.of(),
        "s0 waits, because s1 has confirmed nothing in term 3 (chapter 4, leaders, rules 1 and 4).");
  }

  // Step 3

  private void candidateNamesItsLastEntry(Scene scene) {
    ScriptedServer s0 = startCandidateWithALog(scene);
    s0.expect(
        s0.sent(RequestVote.class).contains(new RequestVote(4, 3, 2)),
        "s0 names its last entry, as lastLog=3:2 (rule 5).");
  }

  private void lastTermOutranksLength(Scene scene) {
    ScriptedServer s0 = startCandidateWithALog(scene);
    s0.receive(1, new RequestVote(5, 9, 1));
    s0.expect(!s0.grantsVote(), "s0 refuses a longer log with a lower last term (rule 5).");
    s0.receive(2, new RequestVote(5, 2, 3));
    s0.expect(s0.grantsVote(), "s0 votes for a shorter log with a higher last term (rule 5).");
  }

  private void lengthDecidesBetweenEqualTerms(Scene scene) {
    ScriptedServer s0 = startCandidateWithALog(scene);
    s0.receive(1, new RequestVote(5, 2, 2));
    s0.expect(!s0.grantsVote(), "s0 refuses a shorter log with the same last term (rule 5).");
    s0.receive(2, new RequestVote(5, 3, 2));
    s0.expect(s0.grantsVote(), "s0 votes for a log that ends like its own (rule 5).");
    s0.receive(1, new RequestVote(6, 4, 2));
    s0.expect(s0.grantsVote(), "s0 votes for a longer log with the same last term (rule 5).");
    s0.receive(2, new RequestVote(6, 4, 3));
    s0.expect(!s0.grantsVote(), "s0 still votes only once in a term (chapter 2, rule 5).");
  }

  private void outdatedCandidateDoesNotDelayOthers(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(1, new AppendEntries(1, 0, 0, List.of(A1), 0));
    s0.keepReceiving(
        2, round -> new RequestVote(1 + round, 0, 0), "RequestVote of a new term, lastLog=0:0");
    s0.expectElection(
        true,
        "s0 refuses, and a higher term alone does not restart its timer (chapter 2, rule 3).");
  }

  /** Returns a candidate of term 4 whose last entry is 3:2. */
  private static ScriptedServer startCandidateWithALog(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 5);
    s0.receive(3, new AppendEntries(3, 0, 0, List.of(A1, D2, new Entry(2, "e")), 0));
    s0.timeOut();
    return s0;
  }
}
