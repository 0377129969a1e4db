package io.raftlessons.emptypage.steps;

import io.raftlessons.course.Chapter;
import io.raftlessons.emptypage.check.ForgettingScripts;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.StoreGroup;
import io.raftlessons.emptypage.check.Words;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The checks of chapter 12. Each script plays Raft and the clients for your store. */
public final class StoreChecks implements ChapterChecks {
  private static final Request APPEND_A = new Request(1, 1, "APPEND", "k", "a");
  private static final Request APPEND_B = new Request(2, 1, "APPEND", "k", "b");

  @Override
  public Chapter chapter() {
    return Chapter.STORE;
  }

  @Override
  public Goal goal() {
    return Goal.STORE;
  }

  @Override
  public List<StepCheck> steps() {
    return List.of(
        step(
            1,
            "requests go through the log",
            this::executesEachMethod,
            this::acceptsAnyKeyAndValue,
            this::waitsForTheCommit,
            this::proposesARetryAgain,
            this::followerAppliesButDoesNotRead),
        step(
            2,
            "a snapshot keeps the values",
            this::snapshotHasAllValues,
            this::restoresAnEmptyStore,
            this::restoreReplacesTheValues,
            this::restoredCopyHasTheSameSnapshot),
        step(
            3,
            "a retry counts once",
            this::retryGetsTheFirstAnswer,
            this::skipsASecondCopyInTheLog,
            this::skipsALateCopy,
            this::tellsLargeNumbersApart,
            this::snapshotHasTheSessions,
            this::restoreReplacesTheSessions),
        step(4, "the store forgets", forgettingScripts()),
        step(
            5,
            "a read needs no entry",
            ReadChecks::storeAnswersWhenReadable,
            ReadChecks::storeTellsItsReadsApart),
        step(
            6,
            "the leader confirms a read",
            ReadChecks::majorityConfirmsARead,
            ReadChecks::repliesOnlyInItsTerm,
            ReadChecks::lateReplyConfirmsNothing,
            ReadChecks::countsEachVoterOnce,
            ReadChecks::waitsForItsNoOp,
            ReadChecks::higherTermEndsTheReads));
  }

  private void executesEachMethod(Scene scene) {
    StoreGroup group = start(scene);
    String rule = "the key's value after the request (requests, rule 2)";
    serve(scene, group, new Request(1, 1, "PUT", "k", "a"), "a", rule);
    serve(scene, group, new Request(1, 2, "APPEND", "k", "b"), "ab", rule);
    serve(scene, group, new Request(1, 3, "GET", "k", ""), "ab", rule);
    serve(scene, group, new Request(1, 4, "APPEND", "k", "b"), "abb", rule);
    serve(scene, group, new Request(1, 5, "PUT", "k", "c"), "c", rule);
  }

  private void acceptsAnyKeyAndValue(Scene scene) {
    StoreGroup group = start(scene);
    String rule = "because a new key has the value \"\" (requests, rule 2)";
    serve(scene, group, group.newGet("new"), "", rule);
    serve(scene, group, APPEND_A, "a", rule);
    String anyWord = "because a value can be any word, or empty";
    serve(scene, group, new Request(1, 2, "PUT", "k", "APPEND"), "APPEND", anyWord);
    serve(scene, group, new Request(1, 3, "APPEND", "k", "PUT"), "APPENDPUT", anyWord);
    serve(scene, group, new Request(1, 4, "PUT", "k", ""), "", anyWord);
  }

  private void waitsForTheCommit(Scene scene) {
    StoreGroup group = start(scene);
    for (Request request : List.of(new Request(1, 1, "PUT", "k", "a"), group.newGet("k"))) {
      group.send(request);
      expectNoAnswer(scene, group, request, "because another server may lead by now");
    }
    group.loseProposals();
    serve(scene, group, APPEND_B, "b", "because only apply changes a value (writes, rule 2)");
  }

  private void proposesARetryAgain(Scene scene) {
    StoreGroup group = start(scene);
    group.send(APPEND_A);
    group.loseProposals();
    serve(scene, group, APPEND_A, "a", "because it proposes the retry too (writes, rule 1)");
  }

  private void followerAppliesButDoesNotRead(Scene scene) {
    StoreGroup group = start(scene);
    group.serve(APPEND_A);
    scene.expect(
        group.askFollower(group.newGet("k")).isEmpty(),
        "s1 does not answer, because its values may lag (requests, rule 3).",
        "s1 answers.");
    group.changeLeader();
    serve(scene, group, APPEND_B, "ab", "because every server executes the commands in apply");
  }

  private void snapshotHasAllValues(Scene scene) {
    StoreGroup group = start(scene);
    group.serve(APPEND_A);
    group.serve(new Request(1, 2, "PUT", "7", "8"));
    group.serve(new Request(1, 3, "PUT", "z", ""));
    group.restartLeader();
    String rule = "because a snapshot contains all values (writes, rule 4)";
    serve(scene, group, group.newGet("k"), "a", rule);
    serve(scene, group, group.newGet("7"), "8", rule);
    serve(scene, group, group.newGet("z"), "", rule);
  }

  private void restoresAnEmptyStore(Scene scene) {
    StoreGroup group = start(scene);
    group.restartLeader();
    serve(scene, group, APPEND_A, "a", "because the snapshot has no keys");
  }

  private void restoreReplacesTheValues(Scene scene) {
    StoreGroup group = start(scene);
    group.serve(APPEND_A);
    String snapshot = group.snapshot();
    group.serve(APPEND_B);
    group.serve(new Request(3, 1, "PUT", "other", "c"));
    group.restore(snapshot);
    String rule = "because restore replaces all values (writes, rule 4)";
    serve(scene, group, group.newGet("k"), "a", rule);
    serve(scene, group, group.newGet("other"), "", rule);
  }

  private void restoredCopyHasTheSameSnapshot(Scene scene) {
    ForgettingScripts.equalsItsCopy(start(scene));
    scene.endWith(Rule.EQUAL_SNAPSHOTS.sentence());
  }

  private void retryGetsTheFirstAnswer(Scene scene) {
    StoreGroup group = start(scene);
    group.serve(APPEND_A);
    group.serve(APPEND_B);
    serve(scene, group, APPEND_A, "a", "the answer of the first execution (writes, rule 3)");
    group.changeLeader();
    serve(scene, group, APPEND_B, "ab", "because every server keeps the sessions (writes, rule 3)");
  }

  private void skipsASecondCopyInTheLog(Scene scene) {
    StoreGroup group = start(scene);
    group.send(APPEND_A);
    group.send(APPEND_A);
    group.commit();
    serve(scene, group, group.newGet("k"), "a", "because apply skips a copy (writes, rule 3)");
  }

  private void skipsALateCopy(Scene scene) {
    StoreGroup group = start(scene);
    Request put = new Request(1, 1, "PUT", "k", "a");
    Request append = new Request(1, 2, "APPEND", "k", "b");
    group.serve(put);
    group.serve(append);
    group.serve(put);
    String rule = "because a lower number changes nothing (requests, rule 1; writes, rule 3)";
    serve(scene, group, group.newGet("k"), "ab", rule);
    serve(scene, group, append, "ab", rule);
  }

  private void tellsLargeNumbersApart(Scene scene) {
    StoreGroup group = start(scene);
    group.inOneMove(
        "s0 serves the requests #1 to #199 of c1, each a PUT k a.",
        () -> {
          for (int number = 1; number < 200; number++) {
            group.serve(new Request(1, number, "PUT", "k", "a"));
          }
        });
    Request append = new Request(1, 200, "APPEND", "k", "b");
    serve(
        scene,
        group,
        append,
        "ab",
        "because 200 is higher than 199 (requests, rule 1; writes, rule 3)");
    serve(
        scene,
        group,
        append,
        "ab",
        "because the numbers are equal (requests, rule 1; writes, rule 3)");
    serve(scene, group, new Request(11, 1, "PUT", "k", "c"), "c", "because c11 is a new client");
  }

  private void snapshotHasTheSessions(Scene scene) {
    StoreGroup group = start(scene);
    Request emptyPut = new Request(3, 1, "PUT", "k", "");
    group.serve(emptyPut);
    group.serve(APPEND_A);
    group.restartLeader();
    String rule = "because a snapshot has each session's number and answer (writes, rule 4)";
    serve(scene, group, APPEND_A, "a", rule);
    serve(scene, group, emptyPut, "", rule);
    serve(scene, group, group.newGet("k"), "a", rule);
  }

  private void restoreReplacesTheSessions(Scene scene) {
    StoreGroup group = start(scene);
    Request second = new Request(1, 2, "APPEND", "k", "b");
    group.serve(APPEND_A);
    group.cutOffFollower();
    group.serve(second);
    group.changeLeader();
    serve(scene, group, second, "ab", "because restore replaces the sessions (writes, rule 4)");
  }

  private static StepCheck.Script[] forgettingScripts() {
    List<StepCheck.Script> scripts = new ArrayList<>();
    scripts.add(
        scene -> {
          scene.skipUnless(
              start(scene).canForget(), "To begin, let MyStore implement ShrinkableStore.");
          scene.endWith("The store starts, and implements ShrinkableStore.");
        });
    for (ForgettingScripts.Script script : ForgettingScripts.all()) {
      scripts.add(
          scene -> {
            script.moves().accept(start(scene));
            scene.endWith(script.rule());
          });
    }
    return scripts.toArray(new StepCheck.Script[0]);
  }

  static StoreGroup start(Scene scene) {
    return new StoreGroup(scene.implementation(), scene::move);
  }

  private static void serve(
      Scene scene, StoreGroup group, Request request, String answer, String reason) {
    group.serve(request);
    expectAnswer(scene, group, request, answer, reason);
  }

  static void expectAnswer(
      Scene scene, StoreGroup group, Request request, String answer, String reason) {
    scene.expect(
        group.answerTo(request).equals(Optional.of(answer)),
        "The store answers \"" + answer + "\", " + reason + ".",
        group.answerInWords(request));
  }

  static void expectNoAnswer(Scene scene, StoreGroup group, Request request, String reason) {
    scene.expect(
        group.answerTo(request).isEmpty(),
        "The store does not answer " + Words.request(request) + " yet, " + reason + ".",
        group.answerInWords(request));
  }
}
