package io.raftlessons.course.lab;

import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.course.steps.StepList;
import io.raftlessons.course.steps.StepResult;
import io.raftlessons.course.steps.StepResult.State;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.function.Executable;
import org.opentest4j.TestAbortedException;

/**
 * Builds the editor's tests for one class of the student. An open step is aborted and not failed,
 * because the class may be right so far. A test that runs alone runs no other step before its own.
 */
public final class TestSequence {
  private final List<DynamicTest> tests = new ArrayList<>();

  /** The name of the first test that has run and has not passed; "" if there is none. */
  private String open = "";

  public void addStep(ChapterStep step, Callable<StepResult> check) {
    tests.add(DynamicTest.dynamicTest(step.toString(), () -> runStep(step, check)));
  }

  /** Adds a test that also runs while a step is open. Later steps wait until this test passes. */
  public void add(String name, Executable test) {
    tests.add(DynamicTest.dynamicTest(name, () -> run(name, test)));
  }

  public List<DynamicTest> tests() {
    return List.copyOf(tests);
  }

  /** Aborts the running test if an earlier test has not passed. */
  public void abortUnlessReached() {
    if (!open.isEmpty()) {
      throw new TestAbortedException("This test comes later. Begin with \"" + open + "\".");
    }
  }

  private void runStep(ChapterStep step, Callable<StepResult> check) throws Exception {
    abortUnlessReached();
    open = step.toString(); // The step also stays open if its check throws.
    StepResult result = check.call();
    if (result.state() == State.PASSED || result.state() == State.OPTIONAL) {
      open = "";
    }
    if (result.state() == State.LATER) {
      throw new TestAbortedException("This step comes later. Run all steps to see the next one.");
    }
    StepList.notes(List.of(result)).forEach(System.out::println);
    if (result.state() != State.PASSED) {
      String text = String.join("\n", StepList.lines(List.of(result)));
      System.out.println(text); // Some editors do not show why a test was aborted.
      throw new TestAbortedException(text);
    }
  }

  private void run(String name, Executable test) throws Throwable {
    try {
      test.execute();
    } catch (Throwable notPassed) {
      if (open.isEmpty()) {
        open = name;
      }
      throw notPassed;
    }
  }
}
