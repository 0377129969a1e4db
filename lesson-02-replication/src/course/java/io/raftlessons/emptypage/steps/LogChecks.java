package io.raftlessons.emptypage.steps;

import static io.raftlessons.emptypage.steps.ScriptedServer.HEARTBEAT_TICKS;

import io.raftlessons.course.Chapter;
import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.check.Goal;
import java.util.List;

/** The checks of chapter 4. Server s0 is your class, and each script plays the other servers. */
public final class LogChecks implements ChapterChecks {
  private static final Entry A1 = new Entry(1, "a");
  private static final Entry B1 = new Entry(1, "b");
  private static final Entry C1 = new Entry(1, "c");
  private static final Entry D2 = new Entry(2, "d");

  @Override
  public Chapter chapter() {
    return Chapter.LOG;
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
            "the leader sends its entries",
            this::sendsEachCommandToAllFollowers,
            this::namesTheEntryBeforeTheNewOnes),
        step(
            2,
            "a follower checks and appends",
            this::appendsAndConfirms,
            this::refusesUnlessThePreviousEntryMatches,
            this::deletesFromAConflictOn,
            this::keepsItsLogAtALateRequest,
            this::ignoresTheEntriesOfAnOldLeader,
            this::mismatchRestartsTheTimer),
        step(
            3,
            "the leader repairs a follower",
            this::goesBackUntilTheLogsMatch,
            this::repeatsLostEntries,
            this::successConfirmsOnlyItsOwnRequest,
            this::staysAtTheStartOfItsLog,
            this::doesNotRetryAfterARefusalOfAHigherTerm,
            this::forgetsTheRepliesOfAnEarlierTerm));
  }

  // Step 1

  private void sendsEachCommandToAllFollowers(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.winElection();
    s0.propose("a");
    s0.exchangeWith(s0.peer(1), s0.peer(2));
    s0.expect(
        indexSent(s0, 1, A1) > 0 && indexSent(s0, 2, A1) > 0,
        "s0 appends a with its term 1, and sends it to s1 and to s2 (leaders, rules 2 and 3).");
    s0.expect(
        s0.sent(AppendEntries.class).stream()
            .allMatch(request -> request.prevLogTerm() == (request.prevLogIndex() == 0 ? 0 : 1)),
        "prevLog names the entry before the sent ones. Before the first entry, that is 0:0.");
  }

  private void namesTheEntryBeforeTheNewOnes(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    ScriptedServer s1 = s0.peer(1);
    s0.winElection();
    // A leader may begin its term with a no-op, and may send its first heartbeat only at a tick.
    boolean beginsWithNoOp = sendsOrNamesAnEntry(s0);
    s0.tick(HEARTBEAT_TICKS);
    int indexOfA = beginsWithNoOp || sendsOrNamesAnEntry(s0) ? 2 : 1;
    s0.propose("a");
    s0.exchangeWith(s1);
    s0.expect(
        indexSent(s0, 1, A1) == indexOfA,
        "s0 sends a as entry " + indexOfA + ", so prevLogIndex lies before that index.");
    s0.receive(2, new RequestVoteReply(2, false));
    s0.winElection();
    s0.propose("e");
    s0.exchangeWith(s1);
    s0.expect(
        indexSent(s0, 1, new Entry(3, "e")) > indexOfA,
        "s0 appends e after a, with its new term 3, and sends it (leaders, rules 1 to 3).");
    s0.expect(
        s0.sent(AppendEntries.class).stream()
            .noneMatch(request -> request.prevLogIndex() == indexOfA && request.prevLogTerm() != 1),
        "prevLogTerm is the term of the entry at prevLogIndex. The entry a has term 1.");
  }

  // Step 2

  private void appendsAndConfirms(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(1, new AppendEntries(1, 0, 0, List.of(A1, B1), 0));
    s0.expect(
        s0.confirmedIndex() == 2,
        "s0 answers \"success up to 2\", with prevLogIndex 0 and count 2 (followers, rule 4).");
    s0.receive(1, new AppendEntries(1, 1, 1, List.of(B1, C1), 0));
    s0.expect(
        s0.confirmedIndex() == 3,
        "s0 answers \"success up to 3\", with prevLogIndex 1 and count 2 (followers, rule 4).");
    s0.receive(1, new AppendEntries(1, 3, 1, List.of(), 0));
    s0.expect(s0.confirmedIndex() == 3, "s0 has appended 3:1, and accepts (followers, rule 4).");
    s0.receive(1, new AppendEntries(1, 4, 1, List.of(), 0));
    s0.expect(
        s0.refusesEntries(),
        "s0 refuses, because it has 2:1 only once, and no entry 4 (followers, rules 2 and 4).");
  }

  private void refusesUnlessThePreviousEntryMatches(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(1, new AppendEntries(1, 0, 0, List.of(A1), 0));
    s0.receive(2, new AppendEntries(2, 1, 2, List.of(), 0));
    s0.expect(
        s0.refusesEntries(), "s0 refuses, because it has 1:1 and not 1:2 (followers, rule 2).");
    s0.receive(2, new AppendEntries(2, 1, 2, List.of(D2), 0));
    s0.expect(s0.refusesEntries(), "s0 refuses again, for the same reason (followers, rule 2).");
    s0.receive(2, new AppendEntries(2, 2, 2, List.of(), 0));
    s0.expect(s0.refusesEntries(), "s0 refuses, because a refused request appends nothing.");
  }

  private void deletesFromAConflictOn(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 5);
    s0.receive(1, new AppendEntries(1, 0, 0, List.of(A1, B1, C1), 0));
    s0.receive(2, new AppendEntries(2, 0, 0, List.of(A1, D2), 0));
    s0.receive(2, new AppendEntries(2, 2, 2, List.of(), 0));
    s0.expect(
        s0.confirmedIndex() == 2,
        "s0 has replaced 2:1 by 2:2 at the conflict, and so accepts (followers, rule 3).");
    s0.receive(1, new AppendEntries(3, 3, 1, List.of(), 0));
    s0.expect(
        s0.refusesEntries(),
        "s0 refuses, because the conflict has also deleted the later 3:1 (followers, rule 3).");
  }

  private void keepsItsLogAtALateRequest(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(1, new AppendEntries(1, 0, 0, List.of(A1, B1), 0));
    s0.receive(2, new AppendEntries(2, 0, 0, List.of(A1), 0));
    s0.expect(
        s0.confirmedIndex() == 1,
        "s0 confirms only entry 1, because the request has not compared entry 2.");
    s0.receive(2, new AppendEntries(2, 1, 1, List.of(B1), 0));
    s0.receive(2, new AppendEntries(2, 0, 0, List.of(A1), 0));
    s0.receive(2, new AppendEntries(2, 2, 1, List.of(), 0));
    s0.expect(
        s0.confirmedIndex() == 2,
        "s0 still has 2:1 and accepts, because only a conflict deletes (followers, rule 3).");
  }

  private void ignoresTheEntriesOfAnOldLeader(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(2, new AppendEntries(2, 0, 0, List.of(D2), 0));
    s0.receive(1, new AppendEntries(1, 0, 0, List.of(A1), 0));
    s0.expect(s0.confirmedIndex() < 0, "s0 refuses the lower term (followers, rule 1).");
    s0.receive(2, new AppendEntries(2, 1, 2, List.of(), 0));
    s0.expect(s0.confirmedIndex() == 1, "s0 still has 1:2, and accepts (followers, rule 1).");
  }

  private void mismatchRestartsTheTimer(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.keepReceiving(
        1,
        round -> new AppendEntries(2, 30 - round, 1, List.of(), 0),
        "an AppendEntries that does not match its log");
    s0.expectElection(false, "s0 restarts its timer at every AppendEntries of its term.");
  }

  // Step 3. The follower s1 is your class, too.

  private void goesBackUntilTheLogsMatch(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    ScriptedServer s1 = s0.peer(1);
    s0.receive(2, new AppendEntries(1, 0, 0, List.of(A1, B1), 0));
    s0.winElection();
    s0.exchangeWith(s1);
    scene.expect(
        s1.confirmedIndex() >= 2,
        "s0 goes back after each refusal, until the empty s1 accepts (leaders, rule 4).",
        s0.lastExchangeWith(s1));
    // A leader that always sends its whole log needs no nextIndex.
    List<AppendEntries> requests = s0.sentTo(1, AppendEntries.class);
    boolean hasNextIndex = requests.stream().anyMatch(request -> request.prevLogIndex() > 0);
    scene.expect(
        !hasNextIndex || requests.get(requests.size() - 1).entries().isEmpty(),
        "After a success, nextIndex lies after the confirmed entries (leaders, rule 4).",
        s0.lastExchangeWith(s1));
  }

  private void repeatsLostEntries(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    ScriptedServer s1 = s0.peer(1);
    s0.winElection();
    s0.propose("a");
    s0.loseMessages();
    s0.exchangeWith(s1);
    scene.expect(
        s1.confirmedIndex() >= 1,
        "A later heartbeat brings the lost entry to s1 (leaders, rule 3).",
        s0.lastExchangeWith(s1));
  }

  private void successConfirmsOnlyItsOwnRequest(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    ScriptedServer s1 = s0.peer(1);
    s0.winElection();
    s0.exchangeWith(s1);
    s0.propose("a");
    s1.receiveRequestOf(s0);
    s0.propose("b");
    s0.awaitRequestTo(s1);
    s0.tick(10);
    // A pipelining leader sends an entry only once, and relies on a refusal.
    boolean repeats = indexSent(s0, 1, B1) > 0;
    s0.receiveFrom(s1);
    s0.receiveLateSuccessOf(s1);
    s0.tick(10);
    s0.expect(
        !repeats || indexSent(s0, 1, B1) > 0,
        "s0 keeps sending b to s1, which has not confirmed that entry (leaders, rule 4).");
  }

  /** A follower also refuses a request of an old term, and its reply carries the new term. */
  private void staysAtTheStartOfItsLog(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    ScriptedServer s1 = s0.peer(1);
    s0.winElection();
    s0.awaitRequestTo(s1);
    List<AppendEntries> ofTerm1 = s0.sentTo(1, AppendEntries.class);
    s0.receive(2, heartbeat(2));
    s0.winElection();
    s1.receiveRequestOf(s0);
    s0.receiveFrom(s1);
    ofTerm1.stream().findFirst().ifPresent(late -> s1.receive(0, late));
    s0.receiveFrom(s1);
    s0.tick(HEARTBEAT_TICKS);
    List<AppendEntries> requests = s0.sentTo(1, AppendEntries.class);
    s0.expect(
        !requests.isEmpty() && requests.stream().allMatch(request -> request.prevLogIndex() >= 0),
        "s0 keeps sending to s1, and does not lower nextIndex below 1 (leaders, rule 4).");
  }

  private void doesNotRetryAfterARefusalOfAHigherTerm(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    ScriptedServer s1 = s0.peer(1);
    s0.receive(2, new AppendEntries(1, 0, 0, List.of(A1), 0));
    s0.winElection();
    s0.awaitRequestTo(s1);
    s1.receive(2, new RequestVote(3, 1, 1));
    s1.receiveFrom(s0);
    s0.receiveFrom(s1);
    s0.expect(
        s0.sent(AppendEntries.class).stream().noneMatch(request -> request.term() == 3),
        "s0 steps down at the refusal of term 3, and does not retry (chapter 2, rule 1).");
  }

  private void forgetsTheRepliesOfAnEarlierTerm(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 5);
    ScriptedServer s1 = s0.peer(1);
    s0.winElection();
    scene.move("s0 is given three commands.", () -> List.of("a", "b", "c").forEach(s0::propose));
    s0.replicateTo(s1, "c");
    s0.receive(2, new AppendEntries(2, 0, 0, List.of(D2), 0));
    s0.winElection();
    s0.receiveLateSuccessOf(s1);
    s1.receive(2, heartbeat(2));
    s0.propose("e");
    s0.exchangeWith(s1, s0.peer(3));
    scene.expect(
        s1.confirmedIndex() >= 2,
        "s0 begins term 3 with matchIndex 0, and ignores old replies (leaders, rules 1 and 4).",
        s0.lastExchangeWith(s1));
  }

  private static AppendEntries heartbeat(int term) {
    return new AppendEntries(term, 0, 0, List.of(), 0);
  }

  /** Returns whether a request of the leader shows that its log is not empty. */
  private static boolean sendsOrNamesAnEntry(ScriptedServer leader) {
    return leader.sent(AppendEntries.class).stream()
        .anyMatch(request -> !request.entries().isEmpty() || request.prevLogTerm() > 0);
  }

  /** Returns the index with which a leader has sent an entry to a follower, or else 0. */
  private static int indexSent(ScriptedServer leader, int follower, Entry entry) {
    for (AppendEntries request : leader.sentTo(follower, AppendEntries.class)) {
      if (request.entries().contains(entry)) {
        return request.prevLogIndex() + request.entries().indexOf(entry) + 1;
      }
    }
    return 0;
  }
}
