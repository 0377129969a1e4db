package io.raftlessons.replication.sim;

import io.raftlessons.replication.history.Budget;
import io.raftlessons.replication.history.KeyValueModel;
import io.raftlessons.replication.history.Linearizability;
import io.raftlessons.replication.history.Operation;
import io.raftlessons.replication.history.Operation.Kind;
import io.raftlessons.replication.history.Operation.Status;
import io.raftlessons.replication.history.Verdict;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.Violation;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Checks at the end of a run whether the answers that clients got are linearizable. */
public final class HistoryCheck {
  /** The usual budget. The hardest of a thousand runs needed less than a hundredth of it. */
  private static final long STEPS = 5_000_000;

  /**
   * The budget of a check that has no completion to fall back on. A cluster that stalls for seconds
   * can leave over 30 calls of one key open together, which is too many for {@link #STEPS}.
   */
  private static final long STEPS_WITHOUT_COMPLETION = 4 * STEPS;

  private HistoryCheck() {}

  /**
   * Checks a history, and counts its operations by outcome.
   *
   * @throws Violation if the history is not linearizable, or if the budget is too small to decide
   */
  public static void check(List<Operation> history, ReachCounters reach) {
    check(history, reach, Budget.ofSteps(STEPS_WITHOUT_COMPLETION));
  }

  static void check(List<Operation> history, ReachCounters reach, Budget budget) {
    count(history, reach);
    demand(verdict(history, budget));
  }

  /**
   * Checks a history. If too many outcomes are unknown to decide within the budget, checks the
   * completion of the history instead.
   *
   * @param completion see {@link io.raftlessons.replication.history.History#completion}
   */
  static void check(
      List<Operation> history, Supplier<List<Operation>> completion, ReachCounters reach) {
    check(history, completion, reach, STEPS);
  }

  static void check(
      List<Operation> history,
      Supplier<List<Operation>> completion,
      ReachCounters reach,
      long steps) {
    count(history, reach);
    Verdict verdict = verdict(history, Budget.ofSteps(steps));
    if (verdict.outcome() == Verdict.Outcome.INCONCLUSIVE) {
      reach.count("history: decided by its completion");
      verdict = verdict(completion.get(), Budget.ofSteps(STEPS));
    }
    demand(verdict);
  }

  private static Verdict verdict(List<Operation> history, Budget budget) {
    return Linearizability.check(history, new KeyValueModel(), budget);
  }

  private static void demand(Verdict verdict) {
    switch (verdict.outcome()) {
      case OK -> {}
      case VIOLATION -> throw new Violation("Linearizable", verdict.explanation());
      case INCONCLUSIVE ->
          throw new Violation(
              "Linearizable", "inconclusive, which is a failure: " + verdict.explanation());
    }
  }

  private static void count(List<Operation> history, ReachCounters reach) {
    Set<String> keys = new TreeSet<>();
    for (Operation operation : history) {
      keys.add(operation.key());
      switch (operation.status()) {
        case OK -> reach.count("history: answered");
        case FAIL -> reach.count("history: failed");
        case UNKNOWN -> reach.count("history: unknown outcome");
      }
      if (operation.status() == Status.OK) {
        if (operation.kind() == Kind.GET) {
          reach.count("history: read answered");
        } else if (operation.kind() == Kind.CAS) {
          boolean won = operation.output().equals("true");
          reach.count("history: compare-and-set " + (won ? "won" : "lost"));
        }
      }
    }
    reach.add("history: keys", keys.size());
  }
}
