package io.raftlessons.emptypage.steps;

import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.course.steps.StepResult;
import io.raftlessons.course.steps.StepResult.State;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Collects the steps of the graded stages, and tells an unfinished stage from a failed one. A stage
 * is unfinished if it does not pass while one of its steps, or an earlier step, is open. Its story
 * would only say that the student has not written the rest yet.
 */
public final class StepProgress {
  private final List<StepResult> results = new ArrayList<>();

  /** The unfinished stages, each with the first step that it lacks. */
  private final Map<Goal, ChapterStep> unfinished = new HashMap<>();

  /** The first step of all added stages whose check does not pass. */
  private Optional<ChapterStep> lacked = Optional.empty();

  /** Whether all stages so far have passed. The student works on the first one that has not. */
  private boolean haveAllPassed = true;

  /** Adds the next stage in the order of the chapters, with the results of its steps. */
  public void add(Verdict verdict, List<StepResult> steps) {
    if (lacked.isEmpty()) {
      lacked = StepResult.first(State.NEXT, steps).map(StepResult::step);
    }
    if (lacked.isPresent() && !verdict.passed() && !isWrongInEveryStep(verdict)) {
      unfinished.put(verdict.goal(), lacked.get());
    }
    for (StepResult step : steps) {
      results.add(haveAllPassed ? step : new StepResult(step.step(), State.LATER));
    }
    haveAllPassed &= verdict.passed();
  }

  /** Returns whether the class shares or hides state, which no later step would mend. */
  private static boolean isWrongInEveryStep(Verdict failed) {
    Rule rule = failed.story().orElseThrow().rule();
    return rule == Rule.OWN_STATE || rule == Rule.REPEATABLE;
  }

  /** Returns all steps of the added stages. At most one of them is the next step. */
  public List<StepResult> results() {
    return List.copyOf(results);
  }

  /** Returns the first step that an unfinished stage lacks; empty for every other stage. */
  public Optional<ChapterStep> lackedBy(Goal goal) {
    return Optional.ofNullable(unfinished.get(goal));
  }

  public boolean isUnfinished(Goal goal) {
    return unfinished.containsKey(goal);
  }
}
