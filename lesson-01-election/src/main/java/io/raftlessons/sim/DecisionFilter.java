package io.raftlessons.sim;

import io.raftlessons.runtime.Internal;
import io.raftlessons.sim.Plan.Kind;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts the decisions of a run and applies its {@link Plan}, which can leave some of them out. The
 * caller first draws all random numbers that a decision needs and then asks this class. So the
 * remaining decisions get the same random numbers as before.
 *
 * <p>When the faults have ended, nothing is counted or left out any more. The run then waits for
 * events that must happen, and it would prove nothing to suppress those.
 */
@Internal
public final class DecisionFilter {
  private Plan plan = Plan.NOTHING;

  /** How many decisions of each kind the run has made so far. */
  private final int[] counted = new int[Kind.values().length];

  private final List<String> faults = new ArrayList<>();

  /** Whether the faults have ended, so that the plan no longer applies. */
  private boolean over;

  void follow(Plan plan) {
    this.plan = plan;
  }

  /** Ends the effect of the plan: later decisions are not left out. */
  void end() {
    over = true;
  }

  /**
   * Counts a fault.
   *
   * @param words a description of the fault for readers
   * @return whether the fault happens
   */
  boolean fault(String words) {
    int number = next(Kind.FAULTS);
    if (plan.has(Kind.FAULTS, number)) {
      return false;
    }
    faults.add("fault " + number + ": " + words);
    return true;
  }

  /** Counts a client operation. Returns whether it happens. */
  boolean operation() {
    return !plan.has(Kind.OPERATIONS, next(Kind.OPERATIONS));
  }

  /**
   * Counts a message that was not lost. A duplicate counts as another message. Returns the
   * message's number.
   */
  int message() {
    return next(Kind.MESSAGES);
  }

  boolean arrives(int message) {
    return !plan.has(Kind.MESSAGES, message);
  }

  /** Returns whether the message arrives with the shortest delay that the network has. */
  boolean atOnce(int message) {
    return plan.has(Kind.DELAYS, message);
  }

  private int next(Kind kind) {
    return over ? 0 : ++counted[kind.ordinal()];
  }

  /**
   * Returns how many decisions of this kind were counted, including those that were left out. For
   * delays that is the number of messages.
   */
  public int counted(Kind kind) {
    return counted[(kind == Kind.DELAYS ? Kind.MESSAGES : kind).ordinal()];
  }

  /** Returns descriptions of the faults that happened. */
  public List<String> faults() {
    return List.copyOf(faults);
  }
}
