package io.raftlessons.emptypage.steps;

import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.course.steps.StepResult;
import io.raftlessons.course.steps.StepResult.State;
import io.raftlessons.emptypage.check.BrokenRule;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Verdict;
import java.util.ArrayList;
import java.util.List;

/** The check of a step: a few scripts, the simplest first. */
public record StepCheck(ChapterStep step, List<Script> scripts) {
  /**
   * A test of one rule. Each script gets a new scene, and so new objects of the student's class.
   */
  public interface Script {
    void play(Scene scene);
  }

  /**
   * Checks the steps of a graded stage, up to the first one that does not pass. The stage accepts
   * any right design, so a class that has passed the stage lacks no step.
   */
  public static List<StepResult> runAll(Implementation implementation, Verdict verdict) {
    List<StepResult> results = new ArrayList<>();
    for (StepCheck check : ChapterChecks.of(verdict.goal())) {
      boolean isReached = StepResult.first(State.NEXT, results).isEmpty();
      StepResult result =
          isReached ? check.run(implementation) : new StepResult(check.step, State.LATER);
      boolean isOverruled = verdict.passed() && result.state() == State.NEXT;
      results.add(isOverruled ? new StepResult(check.step, State.PASSED) : result);
    }
    return results;
  }

  /** Plays the scripts until the class does something unexpected. */
  public StepResult run(Implementation implementation) {
    for (Script script : scripts) {
      Scene scene = new Scene(implementation);
      try {
        script.play(scene);
      } catch (Scene.Ended ended) {
        return new StepResult(step, ended.state, ended.details);
      } catch (BrokenRule broken) {
        String seen = String.valueOf(broken.getMessage());
        return new StepResult(step, State.NEXT, scene.details(broken.rule().sentence(), seen));
      }
    }
    return new StepResult(step, State.PASSED);
  }
}
