package io.raftlessons.emptypage.ingress.check;

import static io.raftlessons.emptypage.ingress.Ingress.NOBODY;

import io.raftlessons.emptypage.ingress.check.IngressPlan.AwaitOutcomes;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Change;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Fate;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Fault;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Hints;
import io.raftlessons.emptypage.ingress.check.IngressPlan.NewCall;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Restart;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Step;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Wait;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Draws a plan for the ingress from a seed. */
final class IngressRandomPlan {
  private static final List<String> METHODS = List.of("APPEND", "APPEND", "APPEND", "PUT", "GET");

  private final SplittableRandom random;
  private final int servers;

  /** The node that gets most calls. Mistakes with sessions need several calls at one node. */
  private final int busyNode;

  /** One in this many new calls has an idempotency key. */
  private final int callsPerKey;

  private final List<Step> steps = new ArrayList<>();
  private final List<NewCall> calls = new ArrayList<>();
  private int idempotencyKeys;
  private int lastLeader;

  private IngressRandomPlan(long seed) {
    random = new SplittableRandom(seed);
    servers = oneIn(3) ? 5 : 3;
    busyNode = random.nextInt(servers);
    callsPerKey = oneIn(3) ? 2 : 10;
    lastLeader = busyNode;
  }

  static IngressPlan of(long seed) {
    IngressRandomPlan plan = new IngressRandomPlan(seed);
    boolean isCalm = seed % 8 == 0;
    if (isCalm) {
      plan.addCalmPhases();
    } else if (seed % 2 == 0) {
      plan.addMixedFaults();
    } else if (seed % 8 == 1) {
      plan.addStragglers();
    } else {
      plan.addInterruptedCalls();
    }
    return new IngressPlan(plan.servers, isCalm, List.copyOf(plan.steps));
  }

  /** Changes the group only while no call is open, so that most calls have a demanded outcome. */
  private void addCalmPhases() {
    for (int phase = 0; phase < 4; phase++) {
      boolean isOutage = oneIn(4);
      steps.add(isOutage ? outage() : newLeader());
      for (int i = random.nextInt(3); i >= 0; i--) {
        NewCall call = call();
        steps.add(isOutage ? call : call.withTimeout(IngressReferee.PATIENT_TIMEOUT));
        steps.add(new Wait(random.nextInt(4)));
      }
      steps.add(new AwaitOutcomes());
      if (isOutage) {
        steps.add(newLeader());
        steps.add(new Wait(IngressScenes.RECOVERY_TICKS));
      }
    }
  }

  private void addMixedFaults() {
    steps.add(newLeader());
    for (int i = 8 + random.nextInt(16); i > 0; i--) {
      int choice = random.nextInt(20);
      if (choice < 6) {
        steps.add(call());
      } else if (choice < 11) {
        steps.add(fault());
      } else if (choice < 16) {
        steps.add(new Wait(1 + random.nextInt(oneIn(4) ? 100 : 15)));
      } else if (choice < 19) {
        steps.add(oneIn(2) ? outage() : newLeader());
      } else {
        steps.add(new Restart(busyNode));
      }
    }
    steps.add(new AwaitOutcomes());
    addRecovery();
  }

  /**
   * Gives calls some faults, and then starts an outage that lasts until their outcomes. Random
   * steps seldom leave a call with a doubtful attempt and nothing but refusals.
   */
  private void addInterruptedCalls() {
    for (int round = random.nextInt(2); round >= 0; round--) {
      steps.add(oneIn(6) ? outage() : newLeader());
      for (int i = random.nextInt(3); i >= 0; i--) {
        for (int faults = random.nextInt(3); faults > 0; faults--) {
          steps.add(fault());
        }
        steps.add(call());
        steps.add(new Wait(1 + random.nextInt(oneIn(2) ? 8 : 30)));
      }
      steps.add(oneIn(8) ? new Restart(busyNode) : outage());
      if (oneIn(3)) {
        // A leader that appears shortly before the timeout gets only the last attempts.
        steps.add(new Wait(60 + random.nextInt(40)));
        steps.add(fault());
        steps.add(newLeader());
      }
      steps.add(new AwaitOutcomes());
    }
    addRecovery();
  }

  /** Lets a late message of a finished call arrive while the next call of the node is in doubt. */
  private void addStragglers() {
    steps.add(newLeader());
    for (int i = random.nextInt(2); i >= 0; i--) {
      Fate fate = oneIn(3) ? Fate.LATE : Fate.REPLY_LATE;
      steps.add(new Fault(fate, 40 + random.nextInt(60), false));
    }
    steps.add(call());
    steps.add(new AwaitOutcomes());
    steps.add(new Fault(oneIn(3) ? Fate.LOST : Fate.REPLY_LOST, 0, true));
    steps.add(call());
    steps.add(new Wait(IngressScenes.SLOW));
    steps.add(outage());
    steps.add(new AwaitOutcomes());
    addRecovery();
  }

  /** Gives the attempts that are still on their way, or still to come, a leader to execute them. */
  private void addRecovery() {
    steps.add(Change.of(lastLeader, Hints.RIGHT));
    steps.add(call());
    steps.add(new Wait(30));
  }

  private NewCall call() {
    int node = oneIn(6) ? (busyNode + 1) % servers : busyNode;
    NewCall earlier = calls.isEmpty() ? null : calls.get(random.nextInt(calls.size()));
    NewCall call;
    if (earlier != null && oneIn(earlier.idempotencyKey().isEmpty() ? 8 : 2)) {
      call = earlier.at(oneIn(3) ? (busyNode + 1) % servers : node);
    } else {
      String method = METHODS.get(random.nextInt(METHODS.size()));
      String key = oneIn(callsPerKey) ? IngressScenes.idempotencyKey(idempotencyKeys++) : "";
      int timeout = oneIn(2) ? 100 : 100 + random.nextInt(oneIn(10) ? 250 : 30);
      call = new NewCall(node, method, oneIn(8) ? "j" : "k", calls.size(), key, timeout, 1, 0);
    }
    int there = oneIn(2) ? 1 : 1 + random.nextInt(IngressScenes.SLOW);
    int back = oneIn(2) ? 0 : random.nextInt(IngressScenes.SLOW - there + 1);
    calls.add(call);
    return call.withLatency(there, back);
  }

  private Fault fault() {
    Fate fate = Fate.values()[random.nextInt(Fate.values().length)];
    boolean isLoss = fate == Fate.LOST || fate == Fate.REPLY_LOST;
    int ticks = isLoss ? 0 : 5 + random.nextInt(oneIn(2) ? 40 : 160);
    return new Fault(fate, ticks, fate == Fate.COMMITTED_LATE || !oneIn(3));
  }

  private Change newLeader() {
    int former = lastLeader;
    lastLeader = oneIn(3) ? busyNode : random.nextInt(servers);
    Hints hints = oneIn(2) ? Hints.RIGHT : oneIn(2) ? Hints.NONE : Hints.STALE;
    int dead = former != lastLeader && oneIn(3) ? 1 << former : 0;
    return new Change(lastLeader, hints, former, dead, false);
  }

  private Change outage() {
    Hints hints = oneIn(2) ? Hints.NONE : oneIn(2) ? Hints.STALE : Hints.CIRCLE;
    Change leaderless = new Change(NOBODY, hints, lastLeader, 0, false);
    return switch (random.nextInt(8)) {
      case 0 -> leaderless.withDead(1 << lastLeader);
      case 1 -> leaderless.withDead((1 << servers) - 1);
      case 2 -> Change.of(lastLeader, Hints.RIGHT).withLostAnswers(true);
      default -> leaderless;
    };
  }

  private boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }
}
