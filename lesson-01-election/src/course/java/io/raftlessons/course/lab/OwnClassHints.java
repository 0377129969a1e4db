package io.raftlessons.course.lab;

import io.raftlessons.course.UsageException;
import io.raftlessons.course.exercise.CompilerErrors;
import io.raftlessons.course.exercise.Hints;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.course.steps.StepResult;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Answers {@code ./lab hint} for an {@link OwnClass}. */
public record OwnClassHints(OwnClass own) {
  /** Returns the next hint for the step that the arguments name, or else for the open step. */
  public String next(List<String> args, Hints hints) throws IOException {
    Optional<ChapterStep> chosen =
        args.isEmpty() ? openStep() : Optional.of(numbered(String.join(" ", args)));
    if (chosen.isEmpty()) {
      return "All steps passed in the last check. Our solution is %s%n"
          .formatted(own.solutionFile());
    }
    ChapterStep step = chosen.get();
    return hints.next(step, own.solutionStates().hints(step));
  }

  Optional<ChapterStep> openStep() throws IOException {
    OpenStepFile last = new OpenStepFile(own);
    if (last.isCurrent()) {
      return last.openStep();
    }
    System.err.println("Looking for your open step ...");
    try {
      return StepResult.open(new OwnClassReport(own).checkSteps(step -> {})).map(StepResult::step);
    } catch (CompilerErrors | UsageException cannotRun) {
      return last.openStep(); // A student who is stuck often has half a step in the file.
    }
  }

  private ChapterStep numbered(String number) {
    for (ChapterStep step : own.steps()) {
      if (number.equals(Integer.toString(step.number())) || number.equals(step.label())) {
        return step;
      }
    }
    throw new UsageException(
        "there is no step '" + number + "'. Name a step from 1 to " + own.steps().size());
  }
}
