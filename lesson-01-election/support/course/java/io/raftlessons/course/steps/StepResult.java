package io.raftlessons.course.steps;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The state of a step in a student's class. This class also runs in a browser.
 *
 * @param details what the check of an open step did, expected and saw; empty for other steps
 */
public record StepResult(ChapterStep step, State state, List<String> details) {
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

  /** Returns the step to work on: the next one, or else the first optional one. */
  public static Optional<StepResult> open(List<StepResult> results) {
    Optional<StepResult> next = first(State.NEXT, results);
    return next.isPresent() ? next : first(State.OPTIONAL, results);
  }

  public static Optional<StepResult> first(State state, List<StepResult> results) {
    return results.stream().filter(result -> result.state == state).findFirst();
  }
}
