package io.raftlessons.emptypage.steps;

import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.course.steps.StepList;
import io.raftlessons.course.steps.StepResult;
import io.raftlessons.course.steps.StepResult.State;
import io.raftlessons.emptypage.check.BrokenRule;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The check of a step: a few scripts, the simplest first. */
public record StepCheck(ChapterStep step, List<Script> scripts) {
  /**
   * A test of one rule. Each script gets a new scene, and so new objects of the student's class.
   */
  public interface Script {
    void play(Scene scene);
  }

  /** Checks the steps of a graded stage, and leaves the student's prints alone. */
  public static List<StepResult> runAll(Implementation implementation, Verdict verdict) {
    return runAll(implementation, verdict, List::of);
  }

  /**
   * Checks the steps of a graded stage, up to the first one that does not pass. The stage accepts
   * any right design, so a class that has passed the stage lacks no step.
   *
   * @param prints returns the lines that the student's code has printed since its previous call
   */
  public static List<StepResult> runAll(
      Implementation implementation, Verdict verdict, Supplier<List<String>> prints) {
    List<StepResult> results = new ArrayList<>();
    for (StepCheck check : ChapterChecks.of(verdict.goal())) {
      boolean isReached = StepResult.first(State.NEXT, results).isEmpty();
      StepResult result =
          isReached ? check.run(implementation, prints) : new StepResult(check.step, State.LATER);
      results.add(verdict.passed() && result.state() == State.NEXT ? result.overruled() : result);
    }
    return results;
  }

  /** Plays the scripts, and leaves the student's prints alone. */
  public StepResult run(Implementation implementation) {
    return run(implementation, List::of);
  }

  /**
   * Plays the scripts until the class does something unexpected.
   *
   * @param prints returns the lines that the student's code has printed since its previous call
   */
  public StepResult run(Implementation implementation, Supplier<List<String>> prints) {
    for (Script script : scripts) {
      Scene scene = new Scene(implementation, prints);
      scene.forgetPrints();
      try {
        script.play(scene);
      } catch (Scene.Ended ended) {
        if (ended.state == State.OPTIONAL) {
          return new StepResult(step, State.OPTIONAL, List.of(ended.expected));
        }
        return failure(scene.moves().lines(), ended.expected, ended.seen, prints.get());
      } catch (BrokenRule broken) {
        List<String> printed = prints.get();
        List<String> moves = new ArrayList<>(scene.moves().lines());
        String expected = broken.rule().sentence();
        // These two rules hold in every script, so they would not tell what the class must do.
        if (broken.rule() == Rule.NO_EXCEPTION || broken.rule() == Rule.CALLS_RETURN) {
          Scene rest = scene.withoutLastCall();
          String ofStep = "The check runs to its end, and sees that " + step.title() + ".";
          expected = nextExpectation(script, rest).orElse(ofStep);
          List<String> allMoves = rest.moves().lines();
          for (int i = moves.size(); i < allMoves.size(); i++) {
            moves.add(notReached(allMoves.get(i)));
          }
        }
        return failure(moves, expected, String.valueOf(broken.getMessage()), printed);
      }
    }
    return new StepResult(step, State.PASSED);
  }

  private static Optional<String> nextExpectation(Script script, Scene scene) {
    try {
      script.play(scene);
      return Optional.empty();
    } catch (Scene.Ended ended) {
      return Optional.of(ended.expected);
    } catch (BrokenRule broken) {
      return Optional.of(broken.rule().sentence());
    }
  }

  /** Cuts off a second sentence or a quoted text, which tell what the skipped class has done. */
  private static String notReached(String move) {
    return "(not reached) " + move.replaceFirst("(\\. |: \").*", ".");
  }

  private StepResult failure(
      List<String> moves, String expected, String seen, List<String> printed) {
    List<String> details = new ArrayList<>(StepList.labelled("Check:", String.join("\n", moves)));
    details.addAll(StepList.labelled("Expected:", expected));
    details.addAll(StepList.labelled("Seen:", seen));
    return new StepResult(step, State.NEXT, details, printed);
  }
}
