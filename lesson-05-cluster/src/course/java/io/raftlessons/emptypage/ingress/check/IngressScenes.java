package io.raftlessons.emptypage.ingress.check;

import static io.raftlessons.emptypage.ingress.Ingress.NOBODY;
import static io.raftlessons.emptypage.ingress.Ingress.ROUND_TRIP;

import io.raftlessons.emptypage.ingress.check.IngressPlan.AwaitOutcomes;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Change;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Hints;
import io.raftlessons.emptypage.ingress.check.IngressPlan.NewCall;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Restart;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Step;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Wait;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The calm plans that demand the work of an ingress, the simplest first. Each has a call that must
 * be done, so an ingress that always reports "unknown" passes none.
 */
final class IngressScenes {
  /** The ticks of the slowest healthy attempt. Its reply arrives before a round trip is over. */
  static final int SLOW = ROUND_TRIP - 1;

  /** The ticks that an ingress gets to notice the end of an outage. */
  static final int RECOVERY_TICKS = 100;

  /** The most calls that are open at one node. */
  private static final int BURST = 20;

  private static final List<String> METHODS = List.of("APPEND", "GET", "PUT");

  private final int servers;
  private final List<Step> steps = new ArrayList<>();

  private IngressScenes(int servers) {
    this.servers = servers;
  }

  static List<IngressPlan> all() {
    List<Consumer<IngressScenes>> scenes =
        List.of(
            scene -> scene.findLeader(0, 0, Hints.RIGHT),
            scene -> scene.findLeader(0, 2, Hints.RIGHT),
            scene -> scene.findLeader(0, scene.servers - 1, Hints.NONE),
            scene -> scene.findLeader(scene.servers - 1, 0, Hints.NONE),
            IngressScenes::equalCalls,
            IngressScenes::repeatedKeys,
            IngressScenes::overtaking,
            scene -> scene.everyServerRefuses(Hints.NONE),
            scene -> scene.everyServerRefuses(Hints.CIRCLE),
            scene -> scene.leaderDies(0, Hints.RIGHT),
            scene -> scene.leaderDies(1, Hints.NONE),
            scene -> scene.leaderDies(2, Hints.STALE),
            IngressScenes::eachServerLeadsInTurn,
            IngressScenes::restart,
            scene -> scene.outage(Change.of(NOBODY, Hints.NONE).withDead((1 << scene.servers) - 1)),
            scene -> scene.outage(Change.of(NOBODY, Hints.NONE)));
    List<IngressPlan> plans = new ArrayList<>();
    for (int servers : new int[] {3, 5}) {
      scenes.forEach(scene -> plans.add(plan(servers, scene)));
    }
    plans.add(plan(3, IngressScenes::burst));
    plans.add(plan(3, IngressScenes::manyCalls));
    METHODS.forEach(method -> plans.add(plan(3, scene -> scene.staleAnswerIsOnItsWay(method))));
    plans.add(plan(3, IngressScenes::anotherNodeWritesInBetween));
    return List.copyOf(plans);
  }

  private static IngressPlan plan(int servers, Consumer<IngressScenes> script) {
    IngressScenes scene = new IngressScenes(servers);
    script.accept(scene);
    return new IngressPlan(servers, true, List.copyOf(scene.steps));
  }

  /** Returns an idempotency key. The keys 2n and 2n + 1 have the same hash code. */
  static String idempotencyKey(int number) {
    return "order" + (number / 2 + 1) + (number % 2 == 0 ? "Aa" : "BB");
  }

  private NewCall append(int node) {
    return new NewCall(node, "APPEND", "k", steps.size(), "", IngressReferee.PATIENT_TIMEOUT, 1, 0);
  }

  /** Adds calls, each of which arrives after the outcome of the one before. */
  private void inTurn(NewCall... calls) {
    for (NewCall call : calls) {
      steps.add(call);
      steps.add(new AwaitOutcomes());
    }
  }

  private void findLeader(int node, int leader, Hints hints) {
    steps.add(Change.of(leader, hints));
    METHODS.forEach(method -> inTurn(append(node).withMethod(method)));
    inTurn(append(1).withLatency(SLOW / 2, SLOW - SLOW / 2));
  }

  private void equalCalls() {
    steps.add(Change.of(0, Hints.RIGHT));
    NewCall write = append(0);
    NewCall read = write.withMethod("GET");
    inTurn(write, read, write, write.at(1), read);
    steps.add(write);
    inTurn(write);
  }

  private void repeatedKeys() {
    steps.add(Change.of(0, Hints.RIGHT));
    NewCall first = append(0).withIdempotencyKey(idempotencyKey(0));
    inTurn(first, first, first.at(1));
    NewCall second = append(0).withIdempotencyKey(idempotencyKey(1));
    steps.addAll(List.of(second, second, second.at(1), new AwaitOutcomes()));
    inTurn(append(0), first);
    NewCall put = append(0).withMethod("PUT").withIdempotencyKey(idempotencyKey(2));
    inTurn(put);
    inTurn(append(0), put.at(1));
  }

  private void overtaking() {
    steps.add(Change.of(0, Hints.RIGHT));
    for (int round = 0; round < 3; round++) {
      steps.add(append(0).withLatency(SLOW, 0));
      steps.add(append(0).withMethod(METHODS.get(round)));
      inTurn(append(0).withLatency(1, SLOW - 1));
    }
  }

  /** Completes a write while an older answer is on its way, which no later call may share. */
  private void staleAnswerIsOnItsWay(String method) {
    steps.add(Change.of(0, Hints.RIGHT));
    inTurn(append(0), append(1)); // both nodes find the leader
    for (int writer = 0; writer < 2; writer++) {
      for (String later : METHODS) {
        NewCall call = append(0);
        steps.add(call.withMethod(method).withLatency(1, SLOW - 1));
        steps.add(new Wait(2));
        steps.add(append(writer).withMethod("PUT"));
        steps.add(new Wait(2));
        inTurn(call.withMethod(later));
      }
    }
  }

  /** Repeats calls after a write that their node has not seen, which makes any cache stale. */
  private void anotherNodeWritesInBetween() {
    steps.add(Change.of(0, Hints.RIGHT));
    NewCall read = append(0).withMethod("GET");
    inTurn(read.at(1)); // the writing node finds the leader, and the key stays missing
    inTurn(read, append(1), read);
    for (String method : METHODS) {
      NewCall call = append(0).withMethod(method);
      inTurn(call);
      inTurn(append(1), call);
      inTurn(append(1), read);
    }
    for (int dead : new int[] {0, (1 << servers) - 1}) {
      inTurn(read, append(1));
      steps.add(Change.of(NOBODY, Hints.NONE).withDead(dead));
      inTurn(read.withTimeout(100));
      recover(0);
    }
  }

  private void everyServerRefuses(Hints hints) {
    steps.add(Change.of(NOBODY, hints));
    inTurn(append(0).withTimeout(100));
    inTurn(append(0).withTimeout(137).withLatency(SLOW, 0));
    inTurn(append(0).withTimeout(113).withMethod("PUT"));
    recover(1);
  }

  private void recover(int leader) {
    steps.add(Change.of(leader, Hints.RIGHT));
    steps.add(new Wait(RECOVERY_TICKS));
    inTurn(append(0).withTimeout(BURST * IngressReferee.TICKS_PER_OPEN_CALL));
  }

  private void leaderDies(int former, Hints hints) {
    steps.add(Change.of(former, Hints.RIGHT));
    inTurn(append(0));
    int dead = 1 << former | (servers == 5 ? 1 << (former + 1) : 0);
    steps.add(new Change((former + servers - 1) % servers, hints, former, dead, false));
    inTurn(append(0));
    inTurn(append(former));
  }

  /** Lets each server lead after it has been dead, so that no server may be written off. */
  private void eachServerLeadsInTurn() {
    for (int turn = 0; turn <= servers; turn++) {
      int former = (turn + servers - 1) % servers;
      steps.add(Change.of(turn % servers, Hints.NONE).withDead(1 << former));
      steps.add(append(0));
      inTurn(append(0));
    }
  }

  private void restart() {
    steps.add(Change.of(1, Hints.RIGHT));
    NewCall keyed = append(0).withIdempotencyKey(idempotencyKey(0));
    inTurn(keyed);
    inTurn(append(0));
    steps.add(new Restart(0));
    inTurn(append(0), keyed);
  }

  /** Lets many calls fail, which exhausts a pool that leaks sessions and blocks a stuck queue. */
  private void outage(Change outage) {
    steps.add(outage);
    NewCall keyed = append(0).withIdempotencyKey(idempotencyKey(0));
    steps.add(keyed.withTimeout(100));
    for (int i = 1; i < (servers == 3 ? BURST : 2); i++) {
      steps.add(append(0).withTimeout(130 - i));
    }
    steps.add(new AwaitOutcomes());
    steps.add(Change.of(NOBODY, Hints.NONE));
    inTurn(append(0).withTimeout(101));
    recover(2);
    inTurn(keyed);
  }

  private void burst() {
    steps.add(Change.of(0, Hints.RIGHT));
    for (int i = 0; i < BURST; i++) {
      int timeout = BURST * IngressReferee.TICKS_PER_OPEN_CALL;
      steps.add(append(0).withTimeout(timeout).withLatency(SLOW - i * SLOW / BURST, 0));
    }
  }

  /** Sends enough calls of each method to exceed the limit of sessions, and repeats an old key. */
  private void manyCalls() {
    steps.add(Change.of(0, Hints.RIGHT));
    NewCall keyed = append(0).withIdempotencyKey(idempotencyKey(0));
    inTurn(keyed);
    for (int i = 0; i < 135; i++) {
      inTurn(append(0).withMethod(METHODS.get(i % METHODS.size())));
    }
    steps.add(new Wait(1_000));
    inTurn(keyed, append(0));
  }
}
