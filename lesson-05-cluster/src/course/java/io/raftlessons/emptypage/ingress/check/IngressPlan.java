package io.raftlessons.emptypage.ingress.check;

import java.util.List;

/**
 * All that happens to the ingresses in one run. Each selection of its steps is also a plan.
 *
 * @param isCalm whether the run also demands outcomes, few attempts and few sessions
 */
record IngressPlan(int servers, boolean isCalm, List<Step> steps) {
  interface Step {}

  /**
   * A caller sends a call to a node.
   *
   * @param content equal numbers stand for equal values
   * @param idempotencyKey "" if the call has none
   * @param ticksThere the ticks that each attempt of the call takes to its server; at least 1
   * @param ticksBack the ticks that each reply takes
   */
  record NewCall(
      int node,
      String method,
      String key,
      int content,
      String idempotencyKey,
      int timeout,
      int ticksThere,
      int ticksBack)
      implements Step {
    NewCall at(int other) {
      return new NewCall(
          other, method, key, content, idempotencyKey, timeout, ticksThere, ticksBack);
    }

    NewCall withMethod(String other) {
      return new NewCall(node, other, key, content, idempotencyKey, timeout, ticksThere, ticksBack);
    }

    NewCall withIdempotencyKey(String other) {
      return new NewCall(node, method, key, content, other, timeout, ticksThere, ticksBack);
    }

    NewCall withTimeout(int ticks) {
      return new NewCall(node, method, key, content, idempotencyKey, ticks, ticksThere, ticksBack);
    }

    NewCall withLatency(int there, int back) {
      return new NewCall(node, method, key, content, idempotencyKey, timeout, there, back);
    }
  }

  /**
   * The servers change their state.
   *
   * @param leader a server, or {@code NOBODY}
   * @param formerLeader the server that a stale hint names
   * @param dead the servers that receive nothing, as a bit set
   * @param losesAnswers whether the network loses all answers of the leader
   */
  record Change(int leader, Hints hints, int formerLeader, int dead, boolean losesAnswers)
      implements Step {
    static Change of(int leader, Hints hints) {
      return new Change(leader, hints, 0, 0, false);
    }

    Change withHints(Hints other) {
      return new Change(leader, other, formerLeader, dead, losesAnswers);
    }

    Change withDead(int servers) {
      return new Change(leader, hints, formerLeader, servers, losesAnswers);
    }

    Change withLostAnswers(boolean areLost) {
      return new Change(leader, hints, formerLeader, dead, areLost);
    }
  }

  /** The server that a refusal names. */
  enum Hints {
    RIGHT,
    NONE,

    /** The former leader for {@link IngressGroup#STALE_TICKS}, and then the right one. */
    STALE,

    /** The server with the next number, so that the hints form a circle. */
    CIRCLE
  }

  /**
   * A fault that waits for the next attempt.
   *
   * @param ticks the delay, if the fault is one
   * @param awaitsLeader whether the fault spares the attempts to other servers than the leader
   */
  record Fault(Fate fate, int ticks, boolean awaitsLeader) implements Step {}

  enum Fate {
    LOST,
    LATE,
    REPLY_LOST,
    REPLY_LATE,

    /** The leader accepts the request, which takes effect later, whichever server then leads. */
    COMMITTED_LATE
  }

  record Restart(int node) implements Step {}

  record Wait(int ticks) implements Step {}

  /** Time passes until each call has its outcome. */
  record AwaitOutcomes() implements Step {}

  IngressPlan with(List<Step> others) {
    return new IngressPlan(servers, isCalm, others);
  }
}
