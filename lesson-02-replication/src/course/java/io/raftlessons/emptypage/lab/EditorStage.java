package io.raftlessons.emptypage.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.course.UsageException;
import io.raftlessons.course.grading.SubmittedParts;
import io.raftlessons.course.lab.TestSequence;
import io.raftlessons.course.steps.StepResult;
import io.raftlessons.course.steps.StepResult.State;
import io.raftlessons.course.testrun.TestTimeLimit;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.steps.ChapterChecks;
import io.raftlessons.emptypage.steps.StepCheck;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;

/**
 * Runs a stage and its steps as tests in an editor. A step's check runs before the stage, so that a
 * breakpoint stops in the short script first. All other results are those of {@code ./lab raft}.
 */
final class EditorStage {
  /** The output of {@code ./lab raft}. The grading is empty if the class is incomplete. */
  private record Report(Optional<Grading> grading, String text) {}

  private final RaftCommand command;
  private final RaftLesson part;
  private final Goal goal;

  /** The student's class; null until a test has loaded it. */
  private @Nullable Implementation implementation;

  /** The report on this stage; null until a test needs it. */
  private @Nullable Report report;

  EditorStage(RaftCommand command, RaftLesson part, Goal goal) {
    this.command = command;
    this.part = part;
    this.goal = goal;
  }

  void addTo(TestSequence sequence) {
    if (RaftLesson.of(goal) == part) {
      for (StepCheck check : ChapterChecks.of(goal)) {
        sequence.addStep(check.step(), () -> resultOf(check));
      }
    }
    sequence.add("Stage " + goal.number() + ": " + goal.title(), () -> testStage(sequence));
  }

  private StepResult resultOf(StepCheck check) throws IOException, InterruptedException {
    Implementation loaded = load();
    if (TestTimeLimit.isDebugged()) {
      command
          .debuggerStart(part)
          .shownScript(List.of(goal))
          .filter(shown -> shown.step().equals(check.step()))
          .ifPresent(shown -> shown.run(loaded));
    }
    State state = BlockingLimit.run(() -> check.run(loaded).state(), place -> State.NEXT, () -> {});
    if (state == State.PASSED) {
      return new StepResult(check.step(), State.PASSED);
    }
    // The stage may overrule the check. The report on a class that blocks has no steps.
    Report graded = report();
    return graded.grading().stream()
        .flatMap(grading -> grading.steps().results().stream())
        .filter(result -> result.step().equals(check.step()))
        .findFirst()
        .orElseThrow(() -> new AssertionError(graded.text()));
  }

  private void testStage(TestSequence sequence) throws IOException, InterruptedException {
    if (report == null) {
      sequence.abortUnlessReached();
      load();
    }
    Report graded = report();
    Optional<Grading> finished = graded.grading().filter(all -> !all.steps().isUnfinished(goal));
    if (finished.isEmpty()) {
      throw new TestAbortedException(graded.text());
    }
    if (!finished.get().passed()) {
      throw new AssertionError(graded.text());
    }
    System.out.print(graded.text());
  }

  /** Loads the student's class. Aborts the running test if the student has not begun the class. */
  private Implementation load() throws IOException {
    if (implementation != null) {
      return implementation;
    }
    if (!part.hasRaft() && !RaftFiles.isStarted(part)) {
      throw new TestAbortedException(
          "./lab raft " + goal.number() + " creates the empty class " + part.mainClass() + ".");
    }
    try {
      Map<String, byte[]> classes = RaftFiles.compile(part);
      Optional<String> refusal = SubmittedParts.refusal(classes);
      if (refusal.isPresent()) {
        throw new AssertionError(refusal.get());
      }
      implementation = new RaftClass(part, classes).implementation();
      return implementation;
    } catch (UsageException incomplete) {
      throw new TestAbortedException(incomplete.getMessage(), incomplete);
    }
  }

  private Report report() throws IOException, InterruptedException {
    if (report == null) {
      ByteArrayOutputStream text = new ByteArrayOutputStream();
      Optional<Grading> grading = command.gradeStage(goal, new PrintStream(text, true, UTF_8));
      report = new Report(grading, text.toString(UTF_8));
    }
    return report;
  }
}
