package io.raftlessons.emptypage.lab;

import io.raftlessons.course.UsageException;
import io.raftlessons.course.grading.SubmittedParts;
import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.course.steps.StepList;
import io.raftlessons.course.steps.StepResult;
import io.raftlessons.course.testrun.TestTimeLimit;
import io.raftlessons.emptypage.steps.StepCheck;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks one step of a Raft, an ingress or an archive, as in {@code ./lab raft 5.3}. No stage runs,
 * so the saved points and the last story stay as they are.
 */
record SingleStep(RaftLesson part, StepCheck check, DebuggerStart debugger) {
  /** Prints the report on the student's compiled classes, and returns whether the step passes. */
  boolean run(Map<String, byte[]> classes, PrintStream out)
      throws IOException, InterruptedException {
    Optional<String> refusal = SubmittedParts.refusal(classes);
    refusal.ifPresent(why -> out.println(why + ". Remove it to get the points of your stages."));
    if (refusal.isPresent() && UnrepeatableCalls.startThread(part, classes.values())) {
      return false; // Nothing would end the threads of the servers that the scripts create.
    }
    LoadedSolution solution;
    try {
      solution = new LoadedSolution(new RaftClass(part, classes), (goal, walks) -> {});
    } catch (UsageException incomplete) {
      // Every fresh copy is incomplete, and an exception would end ./lab watch.
      out.println(incomplete.getMessage());
      return false;
    }
    if (TestTimeLimit.isDebugged()) {
      debugger.play(check, solution.implementation(), out);
    }
    StepResult result = solution.checkStep(check);
    debugger.remember(result, solution);
    List<ChapterStep> steps = OurSteps.of(part);
    // Under a debugger, the earlier steps would stop at the student's breakpoints.
    boolean looksBack = result.state() == StepResult.State.NEXT && !TestTimeLimit.isDebugged();
    StepList.alone(result, steps, looksBack ? openStepBefore(steps, solution) : Optional.empty())
        .forEach(out::println);
    return result.state() == StepResult.State.PASSED;
  }

  /**
   * A script relies on the earlier steps, and would blame right lines if one of them is missing.
   */
  private Optional<ChapterStep> openStepBefore(List<ChapterStep> steps, LoadedSolution solution)
      throws InterruptedException {
    for (ChapterStep earlier : steps.subList(0, steps.indexOf(check.step()))) {
      if (solution.checkStep(OurSteps.checkOf(earlier)).state() == StepResult.State.NEXT) {
        return Optional.of(earlier);
      }
    }
    return Optional.empty();
  }
}
