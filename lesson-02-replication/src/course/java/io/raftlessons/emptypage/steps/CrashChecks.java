package io.raftlessons.emptypage.steps;

import io.raftlessons.course.Chapter;
import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Words;
import io.raftlessons.emptypage.steps.RecordedOutside.Letter;
import java.util.List;
import java.util.function.Predicate;

/** The checks of chapter 6. Server s0 is your class, and each script plays the other servers. */
public final class CrashChecks implements ChapterChecks {
  private static final Entry A1 = new Entry(1, "a");
  private static final Entry B2 = new Entry(2, "b");

  @Override
  public Chapter chapter() {
    return Chapter.CRASHES;
  }

  @Override
  public Goal goal() {
    return Goal.CRASHES;
  }

  @Override
  public List<StepCheck> steps() {
    return List.of(
        step(
            1,
            "a restarted server remembers",
            this::voterRemembersItsVote,
            this::candidateRemembersItsOwnVote,
            this::followerRemembersItsTerm,
            this::followerRemembersItsLog,
            this::leaderSavesTheCopyThatItCounts));
  }

  private void voterRemembersItsVote(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(1, new RequestVote(1, 0, 0));
    expectSavedAtReply(
        scene,
        s0,
        saved -> saved.currentTerm() == 1 && saved.votedFor() == 1,
        "its term and its vote");
    s0 = s0.restart();
    s0.receive(2, new RequestVote(1, 0, 0));
    s0.expect(!s0.grantsVote(), "s0 starts with the saved term and vote, and refuses (rule 2).");
  }

  private void candidateRemembersItsOwnVote(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.winElection();
    s0 = s0.restart();
    s0.expectLeader(false, "s0 starts as a follower (rule 2).");
    s0.receive(1, new RequestVote(1, 1, 1));
    s0.expect(!s0.grantsVote(), "s0 has saved its vote for itself, and refuses (rule 1).");
  }

  private void followerRemembersItsTerm(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(2, new AppendEntries(2, 0, 0, List.of(B2), 0));
    s0 = s0.restart();
    s0.receive(1, new AppendEntries(1, 0, 0, List.of(A1), 0));
    s0.expect(s0.confirmedIndex() < 0, "s0 is still in term 2, and refuses (rules 1 and 2).");
  }

  private void followerRemembersItsLog(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 5);
    s0.receive(1, new AppendEntries(1, 0, 0, List.of(A1), 0));
    expectSavedAtReply(scene, s0, saved -> saved.log().equals(List.of(A1)), "the log [1:1]");
    s0.receive(2, new AppendEntries(2, 0, 0, List.of(B2), 0));
    expectSavedAtReply(scene, s0, saved -> saved.log().equals(List.of(B2)), "the log [1:2]");
    s0 = s0.restart();
    s0.receive(2, new AppendEntries(2, 1, 2, List.of(new Entry(2, "c")), 0));
    s0.expect(s0.confirmedIndex() == 2, "s0 starts with the saved log, and accepts (rule 2).");
    s0.expectApplied(List.of(), "s0 starts with commitIndex 0, and applies nothing (rule 2).");
    s0.receive(2, new AppendEntries(2, 2, 2, List.of(), 1));
    s0.expectApplied(List.of("b"), "s0 starts with lastApplied 0, and applies entry 1 (rule 2).");
  }

  private void leaderSavesTheCopyThatItCounts(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.winElection();
    s0.propose("a");
    s0.exchangeWith(s0.peer(1));
    scene.expect(
        s0.outside().saved().log().contains(A1),
        "s0 saves a before it counts its own copy (rule 1).",
        "s0 has saved " + s0.outside().diskInWords());
  }

  /** Looks at the disk at the moment of the reply, because a crash may follow at once. */
  private static void expectSavedAtReply(
      Scene scene, ScriptedServer s0, Predicate<Saved> isComplete, String state) {
    String expected = "s0 saves " + state + ", and then replies (rule 1).";
    List<Letter> replies = s0.outside().letters(Message.class);
    s0.expect(!replies.isEmpty(), expected);
    Saved saved = replies.get(0).saved();
    scene.expect(
        isComplete.test(saved), expected, "s0 replies when it has saved " + Words.saved(saved));
  }
}
