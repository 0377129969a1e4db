package io.raftlessons.emptypage.ingress.check;

import io.raftlessons.emptypage.check.BrokenRule;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.ingress.Ingress;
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
import java.util.Optional;

/**
 * Writes one run of stage 7 move by move, for the check of a step. The rules of the stage judge the
 * run, which ends when each call has its outcome. All calls are about the key "k".
 */
public final class IngressScript {
  private final int servers;
  private final List<Step> steps = new ArrayList<>();

  // The settings of the calls that follow
  private int node;
  private int timeout = IngressReferee.PATIENT_TIMEOUT;
  private int ticksToServer = 1;

  public IngressScript(int servers) {
    this.servers = servers;
  }

  /** Lets a server lead. The others refuse, and name that server. */
  public IngressScript leader(int server) {
    return add(Change.of(server, Hints.RIGHT));
  }

  /** Lets a server lead. Some others are dead, and the rest refuse without a hint. */
  public IngressScript unknownLeader(int server, int... dead) {
    int deadSet = 0;
    for (int each : dead) {
      deadSet |= 1 << each;
    }
    return add(Change.of(server, Hints.NONE).withDead(deadSet));
  }

  public IngressScript allDead() {
    return add(Change.of(Ingress.NOBODY, Hints.NONE).withDead((1 << servers) - 1));
  }

  public IngressScript noLeader() {
    return unknownLeader(Ingress.NOBODY);
  }

  /** Sends the following calls to the ingress of another server than s0. */
  public IngressScript atNode(int server) {
    node = server;
    return this;
  }

  /** Sets the timeout of the following calls. */
  public IngressScript withTimeout(int ticks) {
    timeout = ticks;
    return this;
  }

  /** Sets how long each attempt of the following calls travels. */
  public IngressScript withTravelTime(int ticks) {
    ticksToServer = ticks;
    return this;
  }

  /** Begins a call without an idempotency key. All writes have the same value. */
  public IngressScript begin(String method) {
    return begin(method, "");
  }

  public IngressScript begin(String method, String idempotencyKey) {
    return add(new NewCall(node, method, "k", 1, idempotencyKey, timeout, ticksToServer, 0));
  }

  /** Begins a call without an idempotency key, and waits until all calls have their outcomes. */
  public IngressScript call(String method) {
    return call(method, "");
  }

  public IngressScript call(String method, String idempotencyKey) {
    return begin(method, idempotencyKey).add(new AwaitOutcomes());
  }

  public IngressScript loseNextReply() {
    return add(new Fault(Fate.REPLY_LOST, 0, false));
  }

  public IngressScript delayNextReply(int ticks) {
    return add(new Fault(Fate.REPLY_LATE, ticks, false));
  }

  public IngressScript restart() {
    return add(new Restart(node));
  }

  public IngressScript tick(int ticks) {
    return add(new Wait(ticks));
  }

  /**
   * Plays the run, and returns its story if the ingress breaks a rule.
   *
   * @param beforeStory runs before a failed run is played again for its story
   */
  public Optional<Story> play(Implementation implementation, Runnable beforeStory) {
    IngressPlan plan = new IngressPlan(servers, true, steps);
    Optional<BrokenRule> broken = new IngressRun(implementation, plan, null).broken();
    if (broken.isEmpty()) {
      return Optional.empty();
    }
    beforeStory.run();
    return Optional.of(IngressStory.of(implementation, plan, broken.get().rule()));
  }

  private IngressScript add(Step step) {
    steps.add(step);
    return this;
  }
}
