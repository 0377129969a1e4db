package io.raftlessons.course.steps;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The state of a step in a student's class. This class also runs in a browser.
 *
 * @param details what a failed check did, expected and saw, or how to begin an optional step; empty
 *     for other steps
 * @param printed the student's prints during the script that the details describe
 */
public record StepResult(
    ChapterStep step, State state, List<String> details, List<String> printed) {
  public enum State {
    PASSED,

    /** The first step whose check does not pass. */
    NEXT,

    /** A step that the student has not begun, and that the stage does not demand. */
    OPTIONAL,

    /** A step after the next one. Its check has not run. */
    LATER;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public StepResult(ChapterStep step, State state) {
    this(step, state, List.of());
  }

  public StepResult(ChapterStep step, State state, List<String> details) {
    this(step, state, details, List.of());
  }

  /** Returns this result of a failed check for a class that has passed the stage. */
  public StepResult overruled() {
    return new StepResult(step, State.PASSED, details, printed);
  }

  /** Returns whether the step has passed only because the stage accepts the class. */
  public boolean isOverruled() {
    return state == State.PASSED && !details.isEmpty();
  }

  /** Returns the step to work on: the next one, or else the first optional one. */
  public static Optional<StepResult> open(List<StepResult> results) {
    Optional<StepResult> next = first(State.NEXT, results);
    return next.isPresent() ? next : first(State.OPTIONAL, results);
  }

  public static Optional<StepResult> first(State state, List<StepResult> results) {
    return results.stream().filter(result -> result.state == state).findFirst();
  }
}
