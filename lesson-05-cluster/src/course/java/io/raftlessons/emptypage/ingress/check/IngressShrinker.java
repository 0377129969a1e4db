package io.raftlessons.emptypage.ingress.check;

import io.raftlessons.emptypage.check.BrokenRule;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Trials;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Change;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Fault;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Hints;
import io.raftlessons.emptypage.ingress.check.IngressPlan.NewCall;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Step;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Wait;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Removes and simplifies the steps of a failed plan, as long as it breaks the same rule. */
final class IngressShrinker {
  /**
   * The number of calls to the student's ingress after which no further plan is tried. Unlike a
   * time limit, a count gives the same result on every machine.
   */
  private static final int MAX_CALLS = 35_000;

  /** Each operator returns a simpler step, or an equal one if it does not apply. */
  private static final List<UnaryOperator<Step>> SIMPLIFICATIONS =
      List.of(
          step -> step instanceof NewCall call ? call.withLatency(1, 0) : step,
          step -> step instanceof NewCall call ? call.withLatency(call.ticksThere(), 0) : step,
          step -> step instanceof NewCall call ? call.withIdempotencyKey("") : step,
          step ->
              step instanceof NewCall call && call.idempotencyKey().isEmpty()
                  ? call.withMethod("APPEND")
                  : step,
          step -> step instanceof Change change ? change.withDead(0) : step,
          step -> step instanceof Change change ? change.withLostAnswers(false) : step,
          step -> step instanceof Change change ? change.withHints(Hints.RIGHT) : step,
          step -> step instanceof Wait wait ? new Wait((wait.ticks() + 1) / 2) : step,
          step ->
              step instanceof Fault fault
                  ? new Fault(fault.fate(), (fault.ticks() + 1) / 2, fault.awaitsLeader())
                  : step);

  private final Implementation implementation;
  private final Rule rule;
  private IngressPlan plan;
  private int calls;

  private IngressShrinker(Implementation implementation, IngressPlan plan, Rule rule) {
    this.implementation = implementation;
    this.plan = plan;
    this.rule = rule;
  }

  static IngressPlan shrink(Implementation implementation, IngressPlan failed, Rule rule) {
    IngressShrinker shrinker = new IngressShrinker(implementation, failed, rule);
    List<Step> before;
    do {
      before = shrinker.plan.steps();
      shrinker.removeSteps();
      shrinker.simplifySteps();
    } while (!shrinker.plan.steps().equals(before));
    return shrinker.plan;
  }

  private void removeSteps() {
    for (int size = Math.max(1, plan.steps().size() / 2); size > 0; size /= 2) {
      for (int end = plan.steps().size(); end >= size; end -= size) {
        List<Step> steps = new ArrayList<>(plan.steps().subList(0, end - size));
        steps.addAll(plan.steps().subList(end, plan.steps().size()));
        adoptIfFailing(steps);
      }
    }
  }

  private void simplifySteps() {
    for (UnaryOperator<Step> simplification : SIMPLIFICATIONS) {
      for (int i = 0; i < plan.steps().size(); i++) {
        List<Step> steps = new ArrayList<>(plan.steps());
        steps.set(i, simplification.apply(steps.get(i)));
        if (!steps.get(i).equals(plan.steps().get(i))) {
          adoptIfFailing(steps);
        }
      }
    }
  }

  private void adoptIfFailing(List<Step> steps) {
    if (calls >= MAX_CALLS) {
      return;
    }
    IngressRun run = new IngressRun(implementation, plan.with(steps), null);
    Rule broken = run.broken().map(BrokenRule::rule).orElse(null);
    calls += broken == Rule.CALLS_RETURN ? Trials.CALLS_PER_ENDLESS_LOOP : run.calls();
    if (broken == rule) {
      plan = run.plan();
    }
  }
}
