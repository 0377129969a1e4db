package io.raftlessons.emptypage.steps;

import io.raftlessons.course.Chapter;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.ingress.check.IngressScript;
import java.util.List;

/**
 * The checks of chapter 13. Each script is one run of stage 7, whose rules judge your ingress. Only
 * the runs of the last step let a call reach its timeout.
 */
public final class IngressChecks implements ChapterChecks {
  @Override
  public Chapter chapter() {
    return Chapter.INGRESS;
  }

  @Override
  public Goal goal() {
    return Goal.INGRESS;
  }

  @Override
  public List<StepCheck> steps() {
    return List.of(
        step(
            1,
            "a call gets its answer",
            this::reportsTheAnswer,
            this::tellsOpenCallsApart,
            this::usesNewClientsAfterARestart),
        step(
            2,
            "the ingress finds the leader",
            this::retriesAfterARefusal,
            this::searchesWithoutHints,
            this::leavesADeadServer,
            this::repeatsTheSameRequest,
            this::ignoresLateReplies,
            this::pausesDuringAnElection,
            this::waitsForAReply,
            this::leadsSeveralCallsToTheLeader),
        step(
            3,
            "a caller's retry counts once",
            this::usesTheSessionOfTheKey,
            this::knowsTheKeyAtEveryNode,
            this::tellsKeysApart,
            this::answersBothCallsOfAKey),
        step(
            4,
            "later calls reuse a session",
            this::needsFewSessions,
            this::lendsASessionToOneCall,
            this::keepsTheSessionOfAKeyApart,
            this::tellsTheCallsOfASessionApart),
        step(
            5,
            "the timeout tells the truth",
            this::refusedCallIsNotDone,
            this::unansweredCallIsUnknown,
            this::eachCallHasItsOwnTimeout,
            this::unknownCallIsOver,
            this::countsTheLastAttempt));
  }

  private void reportsTheAnswer(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.leader(0).call("APPEND").call("APPEND").call("GET");
    expect(
        scene,
        run,
        "The ingress sends each call to s0 as a new request, and reports the store's answer.");
  }

  private void tellsOpenCallsApart(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.leader(0).withTravelTime(5).begin("APPEND");
    run.withTravelTime(1).begin("APPEND");
    expect(scene, run, "Each open call has a client id of its own, and gets its own answer.");
  }

  private void usesNewClientsAfterARestart(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.leader(0).call("PUT").restart().call("APPEND");
    expect(scene, run, "The ingress takes its client ids from outside.newClient().");
  }

  private void retriesAfterARefusal(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.leader(2).call("APPEND");
    expect(scene, run, "After a refusal, the ingress sends the request to the server in the hint.");
  }

  private void searchesWithoutHints(Scene scene) {
    IngressScript run = new IngressScript(5);
    run.unknownLeader(4).call("APPEND");
    run.unknownLeader(0).call("APPEND");
    expect(
        scene, run, "After a refusal without a hint, the ingress tries the next of all servers.");
  }

  private void leavesADeadServer(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.unknownLeader(1, 0).call("APPEND");
    expect(
        scene, run, "After ROUND_TRIP ticks without a reply, the ingress tries the next server.");
  }

  private void repeatsTheSameRequest(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.leader(0).loseNextReply().call("APPEND");
    expect(scene, run, "The ingress retries with the same client id and the same number.");
  }

  private void ignoresLateReplies(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.leader(0).delayNextReply(80).call("APPEND");
    run.leader(1).delayNextReply(80).call("APPEND");
    expect(scene, run, "The ingress ignores a reply to a call that has its outcome.");
  }

  private void pausesDuringAnElection(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.noLeader().begin("APPEND").tick(100).leader(1);
    expect(scene, run, "The ingress pauses about 5 ticks after a refusal, and keeps trying.");
  }

  private void waitsForAReply(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.allDead().begin("APPEND").tick(100).leader(0);
    expect(scene, run, "The ingress waits ROUND_TRIP ticks for a reply, and keeps trying.");
  }

  private void leadsSeveralCallsToTheLeader(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.unknownLeader(2, 0).begin("APPEND").begin("APPEND").begin("APPEND");
    expect(scene, run, "Each call reaches the leader, also while other calls move the guess.");
  }

  private void usesTheSessionOfTheKey(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.leader(0).call("APPEND", "order1").call("APPEND", "order1");
    expect(scene, run, "Each call with an idempotency key uses outside.clientOf and the number 1.");
  }

  private void knowsTheKeyAtEveryNode(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.leader(0).call("PUT", "order1");
    run.atNode(1).call("PUT", "order1");
    expect(
        scene,
        run,
        "Every node takes the client id of a key from outside.clientOf, for any method.");
  }

  private void tellsKeysApart(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.leader(0).call("APPEND", "Aa").call("APPEND", "BB");
    expect(scene, run, "Calls with different idempotency keys are different operations.");
  }

  private void answersBothCallsOfAKey(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.leader(0).begin("APPEND", "order1").begin("APPEND", "order1");
    expect(scene, run, "Both open calls with the same idempotency key get the answer.");
  }

  private void needsFewSessions(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.leader(0);
    for (int i = 0; i < 50; i++) {
      run.call(i % 2 == 0 ? "PUT" : "GET");
    }
    expect(
        scene,
        run,
        "A later call takes the client id of a call that is done, with a higher number.");
  }

  private void lendsASessionToOneCall(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.leader(0).call("APPEND");
    run.withTravelTime(5).begin("APPEND");
    run.withTravelTime(1).begin("APPEND");
    expect(scene, run, "A session serves only one open call at a time.");
  }

  private void keepsTheSessionOfAKeyApart(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.leader(0).call("APPEND", "order1").call("APPEND").call("APPEND", "order1");
    expect(scene, run, "The session of an idempotency key never serves another operation.");
  }

  private void tellsTheCallsOfASessionApart(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.leader(0).delayNextReply(80).call("APPEND");
    run.noLeader().begin("APPEND").tick(80);
    run.leader(0).call("APPEND");
    expect(
        scene,
        run,
        "A late answer neither ends the session's next call, nor frees the session again.");
  }

  private void refusedCallIsNotDone(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.noLeader().withTimeout(100).call("APPEND");
    run.leader(0).tick(50);
    expect(
        scene,
        run,
        "All attempts are refused, so the ingress reports \"not done\" by tick 100, and stops.");
  }

  private void unansweredCallIsUnknown(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.leader(0).call("PUT");
    run.loseNextReply().withTimeout(100).begin("APPEND");
    run.tick(2).noLeader();
    expect(scene, run, "The first attempt was never refused, so the ingress reports \"unknown\".");
  }

  private void eachCallHasItsOwnTimeout(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.noLeader().withTimeout(100).begin("APPEND").tick(20);
    run.withTimeout(400).call("APPEND");
    run.leader(1).call("APPEND");
    expect(scene, run, "Each call's timeout counts from the arrival of that call.");
  }

  private void unknownCallIsOver(Scene scene) {
    IngressScript run = new IngressScript(3);
    run.leader(0).delayNextReply(120).withTimeout(100).begin("APPEND");
    run.tick(2).noLeader().tick(130);
    run.leader(0).call("APPEND");
    expect(
        scene,
        run,
        "After \"unknown\", the call gets no second outcome, and no call reuses its number.");
  }

  /** Tries several timeouts, so that one of them ends while an attempt is on its way. */
  private void countsTheLastAttempt(Scene scene) {
    for (int timeout = 100; timeout < 110; timeout++) {
      for (int leader = 0; leader < 3; leader++) {
        IngressScript run = new IngressScript(3);
        run.noLeader().withTimeout(timeout).withTravelTime(4).begin("APPEND");
        run.tick(timeout).leader(leader).tick(50);
        expect(scene, run, "The ingress reports \"not done\" only if no attempt is on its way.");
      }
    }
  }

  private static void expect(Scene scene, IngressScript run, String expected) {
    run.play(scene.implementation(), scene::forgetPrints)
        .ifPresent(story -> ShortStory.fail(scene, story, expected));
  }
}
