package io.raftlessons.emptypage.steps;

import static io.raftlessons.emptypage.RaftServer.NOBODY;

import io.raftlessons.course.Chapter;
import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Words;
import io.raftlessons.emptypage.members.Voters;
import io.raftlessons.emptypage.snapshots.SnapshotServer;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The checks of chapter 9. Server s0 and its peers are your class. A script plays the others. */
public final class SnapshotChecks implements ChapterChecks {
  /** The snapshot 4:2 of a group in which s3 has replaced s2. */
  private static final Snapshot UP_TO_4 = new Snapshot(4, 2, voters(0, 1, 3), "state 4");

  private static final Entry A2 = new Entry(2, "a");
  private static final Entry B2 = new Entry(2, "b");
  private static final Entry C3 = new Entry(3, "c");
  private static final Entry REMOVE_S3 = new Entry(2, Voters.command(voters(0, 1)));

  @Override
  public Chapter chapter() {
    return Chapter.SNAPSHOTS;
  }

  @Override
  public Goal goal() {
    return Goal.SNAPSHOTS;
  }

  @Override
  public List<StepCheck> steps() {
    return List.of(
        step(
            1,
            "the log begins after a snapshot",
            this::campaignsWithItsSnapshot,
            this::comparesACandidateWithItsSnapshot,
            this::followsAfterItsSnapshot,
            this::findsAConfigurationAfterItsSnapshot,
            this::startsWithItsSnapshotCommitted,
            this::leadsAfterItsSnapshot,
            this::waitsWhileAMajorityHasConfirmedNothing),
        step(
            2,
            "a server compacts its log",
            this::replacesEntriesByASnapshot,
            this::keepsTheVotersAtTheIndex,
            this::ignoresALateCall,
            this::compactsWithoutASlowFollower),
        step(
            3,
            "a message needs deleted entries",
            this::sendsItsSnapshotToAnEmptyFollower,
            this::skipsTheEntriesInItsSnapshot),
        step(
            4,
            "a follower installs a snapshot",
            this::savesRestoresAndConfirms,
            this::refusesTheSnapshotOfAnOldLeader,
            this::followsTheSenderOfASnapshot,
            this::onlyConfirmsALateSnapshot,
            this::keepsTheEntriesAfterAMatch,
            this::deletesItsLogAtAConflict,
            this::deletesALogThatEndsBeforeTheSnapshot,
            this::deletesALogThatEndsWithTheSnapshot,
            this::bringsAnEmptyFollowerUpToDate));
  }

  // Step 1

  private void campaignsWithItsSnapshot(Scene scene) {
    ScriptedServer s0 = startWithSnapshot(scene, 0);
    s0.timeOut();
    s0.expect(
        s0.sent(RequestVote.class).contains(new RequestVote(3, 4, 2)),
        "s0 names the end of its snapshot, 4:2, as its last entry (the log, rule 1).");
    s0.expect(
        s0.receivers(RequestVote.class).contains(3),
        "s0 asks s1 and s3, the voters of its snapshot (the log, rule 2).");
  }

  private void comparesACandidateWithItsSnapshot(Scene scene) {
    ScriptedServer s0 = startWithSnapshot(scene, 0);
    s0.timeOut();
    s0.receive(1, new RequestVote(4, 3, 2));
    s0.expect(!s0.grantsVote(), "s0 refuses, because 3:2 is older than its 4:2 (the log, rule 1).");
    s0.receive(3, new RequestVote(5, 4, 2));
    s0.expect(s0.grantsVote(), "s0 votes, because both logs end with 4:2 (the log, rule 1).");
  }

  private void followsAfterItsSnapshot(Scene scene) {
    ScriptedServer s0 = startWithSnapshot(scene, 0);
    s0.receive(1, new AppendEntries(2, 4, 2, List.of(A2, B2), 4));
    s0.expect(s0.confirmedIndex() == 6, "s0 accepts the entries after its 4:2 (the log, rule 1).");
    s0.receive(1, new AppendEntries(2, 4, 2, List.of(A2, B2), 4));
    expectDisk(
        scene, s0, UP_TO_4, List.of(A2, B2), "s0 saves 5:2 and 6:2 only once (the log, rule 1).");
    s0.receive(3, new AppendEntries(3, 4, 2, List.of(A2, C3), 6));
    expectDisk(
        scene,
        s0,
        UP_TO_4,
        List.of(A2, C3),
        "s0 saves snapshot 4:2 + [5:2 6:3] (the log, rules 1 and 3).");
    s0.expectApplied(List.of("a", "c"), "s0 applies the entries 5 and 6 (the log, rule 3).");
  }

  private void findsAConfigurationAfterItsSnapshot(Scene scene) {
    Entry addS4 = new Entry(2, Voters.command(voters(0, 1, 3, 4)));
    ScriptedServer s0 = startWithEntries(scene, addS4, A2).restart();
    s0.timeOut();
    s0.expect(
        s0.sentTo(4, RequestVote.class).contains(new RequestVote(3, 6, 2)),
        "s0 also asks s4, and names 6:2 as its last entry (the log, rules 1 and 2).");
  }

  private void startsWithItsSnapshotCommitted(Scene scene) {
    ScriptedServer s0 = startWithSnapshot(scene, 0);
    s0.winElection();
    if (s0.sent(AppendEntries.class).isEmpty()) {
      // A right design may wait for its first heartbeat, or begin with its snapshot.
      s0.exchangeWith(startWithSnapshot(scene, 1));
    }
    List<AppendEntries> requests = s0.sent(AppendEntries.class);
    s0.expect(
        !requests.isEmpty() && requests.get(0).leaderCommit() == 4,
        "s0 sends commit=4, because the index of its snapshot is committed (the log, rule 3).");
  }

  private void leadsAfterItsSnapshot(Scene scene) {
    ScriptedServer s0 = startWithSnapshot(scene, 0);
    ScriptedServer s1 = startWithSnapshot(scene, 1);
    s0.winElection();
    s0.propose("c");
    s0.exchangeWith(s1);
    scene.expect(
        s1.confirmedIndex() > 4,
        "s0 sends the entries after 4:2, and s1 accepts them (the log, rule 1).",
        s0.lastExchangeWith(s1));
    s0.expectApplied("c", true, "s0 commits c, which s0 and s1 have (the log, rule 1).");
    s0.removeServer(3);
    s0.addVoter(4);
    s0.expectOnDisk(
        !s0.outside().saved().log().contains(new Entry(3, Voters.command(voters(0, 1, 4)))),
        "s0 waits for the first change, whose index lies after commitIndex (the log, rule 1).");
  }

  /** The index that a majority has confirmed is 0, and the log has no term for that index. */
  private void waitsWhileAMajorityHasConfirmedNothing(Scene scene) {
    Saved saved = new Saved(2, NOBODY, List.of());
    Snapshot ofFive = new Snapshot(4, 2, voters(0, 1, 2, 3, 4), "state 4");
    ScriptedServer s0 = ScriptedServer.start(scene, 0, 5, saved, ofFive);
    ScriptedServer s1 = ScriptedServer.start(scene, 1, 5, saved, ofFive);
    s0.winElection();
    s0.propose("c");
    s0.replicateTo(s1, "c");
    s0.expectApplied(
        List.of(),
        "s0 waits for a third copy, and looks up no term before index 4 (the log, rule 1).");
  }

  // Step 2

  private void replacesEntriesByASnapshot(Scene scene) {
    ScriptedServer s0 = startWithSnapshot(scene, 0);
    s0.receive(1, new AppendEntries(3, 4, 2, List.of(A2, C3), 6));
    s0.compact(5, "state 5");
    expectDisk(
        scene,
        s0,
        new Snapshot(5, 2, voters(0, 1, 3), "state 5"),
        List.of(C3),
        "s0 saves snapshot 5:2(s0 s1 s3) with the given state, and [6:3] (compaction, rule 1).");
    s0.receive(1, new AppendEntries(3, 6, 3, List.of(new Entry(3, "d")), 7));
    s0.expectApplied(
        List.of("a", "c", "d"),
        "s0 has kept only 6:3, so it applies d as entry 7 (compaction, rule 1).");
  }

  private void keepsTheVotersAtTheIndex(Scene scene) {
    ScriptedServer s0 = startWithSnapshot(scene, 0);
    s0.receive(1, new AppendEntries(2, 4, 2, List.of(A2, REMOVE_S3), 6));
    s0.compact(5, "state 5");
    expectDisk(
        scene,
        s0,
        new Snapshot(5, 2, voters(0, 1, 3), "state 5"),
        List.of(REMOVE_S3),
        "s0 saves snapshot 5:2(s0 s1 s3), with the voters at index 5 (compaction, rule 1).");
    s0.compact(6, "state 6");
    expectDisk(
        scene,
        s0,
        new Snapshot(6, 2, voters(0, 1), "state 6"),
        List.of(),
        "s0 saves snapshot 6:2(s0 s1), with the voters at index 6 (compaction, rule 1).");
  }

  private void ignoresALateCall(Scene scene) {
    ScriptedServer s0 = startWithEntries(scene, A2);
    s0.compact(3, "state 3");
    s0.compact(4, "state 4");
    expectDisk(scene, s0, UP_TO_4, List.of(A2), "s0 changes nothing (compaction, rule 2).");
  }

  private void compactsWithoutASlowFollower(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.winElection();
    s0.propose("a");
    s0.exchangeWith(s0.peer(1));
    // s2 needs the deleted entry, which is step 3. So a new leader stops the heartbeats of s0.
    s0.call(
        "s0 is asked to compact its log up to index 1, and then hears from a new leader.",
        server -> {
          ((SnapshotServer) server).compact(1, "state 1");
          server.receive(1, new AppendEntries(2, 1, 1, List.of(), 1));
        });
    s0.expectOnDisk(
        s0.outside().snapshot().index() == 1,
        "s0 compacts as the leader, although s2 lacks entry 1 (compaction, rule 1).");
  }

  // Step 3

  private void sendsItsSnapshotToAnEmptyFollower(Scene scene) {
    ScriptedServer s0 = startWithEntries(scene, A2);
    ScriptedServer s3 = s0.peer(3);
    String expected = "s0 sends InstallSnapshot term=3 4:2 to the empty s3 (leaders, rule 1).";
    s0.winElection();
    s0.exchangeWith(s3);
    scene.expect(
        s0.sentTo(3, InstallSnapshot.class).contains(new InstallSnapshot(3, UP_TO_4)),
        expected,
        s0.lastExchangeWith(s3));
  }

  private void skipsTheEntriesInItsSnapshot(Scene scene) {
    ScriptedServer s0 = startWithEntries(scene, A2);
    List<Entry> late = List.of(new Entry(1, "y"), new Entry(2, "z"), A2);
    String expected = "s0 skips the entries up to 4, and answers with success (followers, rule 5).";
    s0.receive(1, new AppendEntries(2, 2, 1, late, 2));
    s0.expect(s0.confirmedIndex() >= 4, expected);
    s0.receive(1, new AppendEntries(2, 2, 1, late.subList(0, 1), 2));
    expectDisk(scene, s0, UP_TO_4, List.of(A2), "s0 keeps its log as it is (followers, rule 5).");
    s0.receive(1, new AppendEntries(2, 3, 1, List.of(late.get(1), A2, B2), 2));
    s0.expectOnDisk(
        s0.confirmedIndex() < 6 || s0.outside().saved().log().contains(B2),
        "s0 confirms 6:2, so it has saved that entry (followers, rule 5).");
  }

  // Step 4

  private void savesRestoresAndConfirms(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(1, new InstallSnapshot(3, UP_TO_4));
    s0.expect(
        s0.confirmedIndex() == 4 && s0.term() == 3,
        "s0 adopts term 3, and answers \"success up to 4\" (followers, rules 1 and 4).");
    s0.expect(
        s0.outside().restored().contains(UP_TO_4), "s0 restores the snapshot (followers, rule 4).");
    scene.expect(
        s0.outside().letters(AppendEntriesReply.class).get(0).snapshot().equals(UP_TO_4),
        "s0 saves the snapshot before it replies (followers, rule 4).",
        "The reply leaves while the disk of s0 lacks the snapshot.");
    s0.receive(1, new InstallSnapshot(3, new Snapshot(1, 1, voters(0, 1, 2), "state 1")));
    s0.expect(
        s0.outside().lastApplied() == 4,
        "s0 has raised commitIndex to 4, so it restores nothing (followers, rules 2 and 4).");
    s0.timeOut();
    s0.expect(
        s0.receivers(RequestVote.class).contains(3),
        "s0 asks s1 and s3, the voters of its new snapshot (the log, rule 2).");
  }

  private void refusesTheSnapshotOfAnOldLeader(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(3, new AppendEntries(3, 0, 0, List.of(), 0));
    s0.receive(1, new InstallSnapshot(2, UP_TO_4));
    s0.expect(
        s0.confirmedIndex() < 0 && s0.outside().lastApplied() == 0,
        "s0 refuses the lower term, and restores nothing (followers, rule 1).");
  }

  private void followsTheSenderOfASnapshot(Scene scene) {
    ScriptedServer s0 = startWithSnapshot(scene, 0);
    InstallSnapshot request =
        new InstallSnapshot(3, new Snapshot(5, 2, voters(0, 1, 3), "state 5"));
    s0.timeOut();
    s0.receive(1, request);
    s0.expectOnDisk(
        s0.outside().saved().votedFor() != NOBODY,
        "s0 keeps its vote, because the term has not changed (followers, rule 1).");
    s0.receive(3, new RequestVoteReply(3, true));
    s0.expectLeader(false, "s0 follows s1, so a late vote does not count (followers, rule 1).");
    s0.keepReceiving(1, round -> request, "the same InstallSnapshot");
    s0.expectElection(false, "s0 restarts its timer at each of them (followers, rule 1).");
  }

  private void onlyConfirmsALateSnapshot(Scene scene) {
    ScriptedServer s0 = startWithSnapshot(scene, 0);
    Snapshot late = new Snapshot(5, 2, voters(0, 1, 3), "state 5");
    s0.receive(1, new AppendEntries(2, 4, 2, List.of(A2, B2), 6));
    s0.receive(1, new InstallSnapshot(2, late));
    s0.expect(
        s0.confirmedIndex() >= 5 && !s0.outside().restored().contains(late),
        "s0 has committed index 5, so it only answers with success (followers, rule 2).");
  }

  private void keepsTheEntriesAfterAMatch(Scene scene) {
    ScriptedServer s0 = startWithEntries(scene, A2);
    s0.receive(3, new AppendEntries(3, 5, 2, List.of(C3), 4));
    s0.receive(1, new InstallSnapshot(4, new Snapshot(5, 2, voters(0, 1, 3), "state 5")));
    s0.expect(
        s0.confirmedIndex() == 5,
        "s0 confirms only index 5, because s1 may have another entry 6 (leaders, rule 2).");
    s0.expectOnDisk(
        s0.outside().saved().log().contains(C3),
        "s0 has the snapshot's last entry 5:2, so it keeps 6:3 (followers, rule 3).");
  }

  private void deletesItsLogAtAConflict(Scene scene) {
    ScriptedServer s0 = startWithEntries(scene, A2, REMOVE_S3);
    Snapshot other = new Snapshot(5, 3, voters(0, 1, 3), "state 5");
    s0.receive(3, new InstallSnapshot(3, other));
    expectDisk(
        scene,
        s0,
        other,
        List.of(),
        "s0 has 5:2 and not 5:3, so it deletes its log (followers, rule 3).");
    s0.timeOut();
    s0.expect(
        s0.receivers(RequestVote.class).contains(3),
        "s0 has deleted its configuration, so it asks s3 again (the log, rule 2).");
  }

  private void deletesALogThatEndsBeforeTheSnapshot(Scene scene) {
    ScriptedServer s0 = startWithEntries(scene, A2);
    Snapshot later = new Snapshot(6, 2, voters(0, 1, 3), "state 6");
    s0.receive(1, new InstallSnapshot(2, later));
    expectDisk(
        scene,
        s0,
        later,
        List.of(),
        "The log of s0 ends before 6:2, so s0 deletes its log (followers, rule 3).");
  }

  private void deletesALogThatEndsWithTheSnapshot(Scene scene) {
    ScriptedServer s0 = startWithEntries(scene, A2, B2);
    Snapshot ofWholeLog = new Snapshot(6, 2, voters(0, 1, 3), "state 6");
    String expected = "The log of s0 ends with 6:2, so s0 keeps no entry (followers, rule 3).";
    s0.receive(1, new InstallSnapshot(2, ofWholeLog));
    // A follower may also take the snapshot as proof of a commit, and apply its own entries.
    if (s0.outside().snapshot().equals(ofWholeLog)) {
      expectDisk(scene, s0, ofWholeLog, List.of(), expected);
    }
    scene.endWith(expected);
  }

  private void bringsAnEmptyFollowerUpToDate(Scene scene) {
    ScriptedServer s0 = startWithSnapshot(scene, 0);
    ScriptedServer s3 = s0.peer(3);
    s0.winElection();
    s0.propose("c");
    s0.exchangeWith(s3);
    s3.expectApplied(
        "c", true, "The empty s3 receives the snapshot, and then applies c (leaders, rule 2).");
  }

  /** Starts a server in term 2, whose disk has {@link #UP_TO_4} and no entries. */
  private static ScriptedServer startWithSnapshot(Scene scene, int me) {
    return ScriptedServer.start(scene, me, 3, new Saved(2, NOBODY, List.of()), UP_TO_4);
  }

  /** Starts s0 with {@link #UP_TO_4}, and sends it uncommitted entries from index 5 on. */
  private static ScriptedServer startWithEntries(Scene scene, Entry... entries) {
    ScriptedServer s0 = startWithSnapshot(scene, 0);
    s0.receive(1, new AppendEntries(2, 4, 2, List.of(entries), 4));
    return s0;
  }

  private static void expectDisk(
      Scene scene, ScriptedServer server, Snapshot snapshot, List<Entry> log, String expected) {
    List<Entry> saved = server.outside().saved().log();
    if (saved.size() == log.size() + 1
        && saved.get(0).term() <= snapshot.term()
        && savesAPlaceholder(scene)) {
      saved = saved.subList(1, saved.size());
    }
    Snapshot onDisk = server.outside().snapshot();
    server.expectOnDisk(
        Words.snapshot(onDisk).equals(Words.snapshot(snapshot))
            && Words.entries(0, saved).equals(Words.entries(0, log)),
        expected);
    // The words for a disk omit the state and the commands, so they would show no difference.
    server.expect(
        onDisk.equals(snapshot),
        expected,
        "The saved state is \"" + onDisk.state() + "\", and not \"" + snapshot.state() + "\".");
    server.expect(
        saved.equals(log),
        expected,
        "The saved commands are " + commands(saved) + ", and not " + commands(log) + ".");
  }

  private static List<String> commands(List<Entry> log) {
    return log.stream().map(Entry::command).toList();
  }

  /**
   * Returns whether the class keeps a placeholder at position 0 of its saved log. As in the stage,
   * only a save before the first entry proves that. The report does not show these moves.
   */
  private static boolean savesAPlaceholder(Scene scene) {
    ScriptedServer voter = ScriptedServer.start(new Scene(scene.implementation(), List::of), 3);
    voter.receive(1, new RequestVote(1, 0, 0));
    return !voter.outside().saved().log().isEmpty();
  }

  private static Set<Integer> voters(Integer... servers) {
    return new TreeSet<>(List.of(servers));
  }
}
