package io.raftlessons.course.lab;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.exercise.OwnTest;
import io.raftlessons.course.lab.launcher.LastReport;
import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.course.steps.InStep;
import io.raftlessons.course.steps.StepList;
import io.raftlessons.course.steps.StepResult;
import io.raftlessons.course.steps.StepResult.State;
import io.raftlessons.course.testrun.ShownCheck;
import io.raftlessons.course.testrun.TestTimeLimit;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;

/** Checks the steps of the student's {@link OwnClass}, for a terminal or for an editor. */
public final class OwnClassReport {
  private static final int LABEL_WIDTH = "Expected: ".length();

  /** A check that writes its report, and returns whether it has passed. */
  private interface Check {
    boolean run(Consumer<String> out) throws IOException;
  }

  private final OwnClass own;
  private final OwnClassTests tests;
  private final Path log;
  private final ShownCheck shown;

  /** The student's class; null until a test needs it. */
  private @Nullable Class<?> compiled;

  public OwnClassReport(OwnClass own) {
    this.own = own;
    tests = new OwnClassTests(own);
    shown = ShownCheck.of(own.command());
    log = Lesson.current().directory().resolve("target/" + own.command() + ".log");
  }

  /** Runs our tests and then the student's on the student's class. Returns whether all pass. */
  public boolean check(Consumer<String> out) throws IOException {
    out.accept("Your file: " + own.file());
    List<StepResult> steps =
        checkSteps(step -> out.accept("Checking step " + step.number() + " ..."));
    out.accept("");
    StepList.lines(steps).forEach(out);
    out.accept("");
    if (!own.isWritten()) {
      own.history().clear(); // The student begins again with the starter.
    }
    Optional<String> otherHints = own.history().record(steps);
    boolean hasAllSteps = StepResult.open(steps).isEmpty();
    LastReport.record(hasAllSteps ? "" : own.command());
    boolean passed = hasAllSteps;
    if (!ownTests().isEmpty()) {
      passed &= checkOwnTest(out);
    } else if (passed) {
      out.accept("You have no " + own.testFile().getFileName() + " beside your file yet.");
    }
    nameLog(out);
    if (passed) {
      out.accept("All tests pass.");
      out.accept(StepList.success(own.chapter()));
    } else if (!hasAllSteps) {
      StepResult.open(steps)
          .flatMap(open -> StepList.offerNext(open.step(), own.steps()))
          .ifPresent(out);
      out.accept("For a hint about this step: ./lab hint");
      otherHints.ifPresent(out);
    }
    return passed;
  }

  /** Runs our tests of one step, whatever the other steps say. Returns whether they pass. */
  public boolean checkAlone(ChapterStep step, Consumer<String> out) throws IOException {
    out.accept("Your file: " + own.file());
    Files.deleteIfExists(log);
    beginWithShownTest(List.of(step));
    StepResult result = checkStep(step);
    // Under a debugger, the earlier steps would stop at the student's breakpoints.
    boolean looksBack = result.state() == State.NEXT && !TestTimeLimit.isDebugged();
    StepList.alone(result, own.steps(), looksBack ? openStepBefore(step) : Optional.empty())
        .forEach(out);
    nameLog(out);
    return result.state() == State.PASSED;
  }

  /** Saves no failed test, because the debugger must begin with the one that the report shows. */
  private Optional<ChapterStep> openStepBefore(ChapterStep step) throws IOException {
    for (ChapterStep earlier : own.steps().subList(0, own.steps().indexOf(step))) {
      for (Method method : tests.of(earlier)) {
        if (!own.isWritten() || !failure(method.getDeclaringClass(), method).isEmpty()) {
          return Optional.of(earlier);
        }
      }
    }
    return Optional.empty();
  }

  private void nameLog(Consumer<String> out) throws IOException {
    if (Files.exists(log) && Files.size(log) > 0) {
      out.accept("The printed output is in " + log);
    }
  }

  /** Throws the report unless all steps and the student's own tests pass. */
  public void assertPass() throws IOException {
    assertPass(this::check);
  }

  private static void assertPass(Check check) throws IOException {
    List<String> report = new ArrayList<>();
    if (!check.run(report::add)) {
      throw new AssertionError(String.join("\n", report));
    }
    report.forEach(System.out::println);
  }

  /** Returns a test for each step, and one that runs the student's own tests if there are any. */
  public List<DynamicTest> editorTests() throws IOException {
    Files.deleteIfExists(log);
    TestSequence sequence = new TestSequence();
    for (ChapterStep step : own.steps()) {
      sequence.addStep(
          step,
          () -> {
            beginWithShownTest(List.of(step));
            return checkStep(step);
          });
    }
    if (!ownTests().isEmpty()) {
      sequence.add("Your test", () -> assertPass(this::checkOwnTest));
    }
    return sequence.tests();
  }

  /** Checks the steps up to the first open one, and records that step for the hints. */
  List<StepResult> checkSteps(Consumer<ChapterStep> progress) throws IOException {
    Files.deleteIfExists(log);
    beginWithShownTest(own.steps());
    OpenStepFile record = new OpenStepFile(own);
    List<StepResult> results = new ArrayList<>();
    for (ChapterStep step : own.steps()) {
      if (StepResult.open(results).isPresent()) {
        results.add(new StepResult(step, State.LATER));
      } else {
        progress.accept(step);
        results.add(checkStep(step));
      }
    }
    record.save(StepResult.open(results).map(StepResult::step));
    return results;
  }

  /** Stops at the first failure, because a harder test would blame a plain mistake on a crash. */
  private StepResult checkStep(ChapterStep step) throws IOException {
    if (!own.isWritten()) {
      List<String> howToBegin =
          List.of(
              "Write " + own.file().getFileName() + " first.",
              "Begin by removing the exception " + OwnClass.UNWRITTEN + ".");
      return new StepResult(step, State.NEXT, howToBegin);
    }
    List<Method> methods = tests.of(step);
    for (Method method : methods) {
      List<String> failure = failure(method.getDeclaringClass(), method);
      if (!failure.isEmpty()) {
        shown.save(method.getName());
        InStep texts = method.getAnnotation(InStep.class);
        String position = " (" + (methods.indexOf(method) + 1) + " of " + methods.size() + ")";
        List<String> details = new ArrayList<>(labelled("Test:", method.getName() + position));
        details.addAll(labelled("Check:", texts.check()));
        details.addAll(labelled("Expected:", texts.expected()));
        details.addAll(failure);
        return new StepResult(step, State.NEXT, details);
      }
    }
    return new StepResult(step, State.PASSED);
  }

  private boolean checkOwnTest(Consumer<String> out) throws IOException {
    return new OwnTestReport(Lesson.current(), out).run(ownTests());
  }

  private List<OwnTest> ownTests() throws IOException {
    return OwnTest.in(own.lesson()).stream().filter(test -> test.isAbout(own)).toList();
  }

  /** Under a debugger, runs the test that the last report has shown, if one of the steps has it. */
  private void beginWithShownTest(List<ChapterStep> steps) throws IOException {
    String name = TestTimeLimit.isDebugged() && own.isWritten() ? shown.name() : "";
    for (ChapterStep step : steps) {
      for (Method method : tests.of(step)) {
        if (method.getName().equals(name)) {
          failure(method.getDeclaringClass(), method);
        }
      }
    }
  }

  /** Runs a test. Returns its message and its first printed lines, or nothing if it passes. */
  private List<String> failure(Class<?> test, Method method) throws IOException {
    if (compiled == null) {
      compiled = OwnClass.load(own.compile(OwnClassTests::withoutExit), own.myName());
    }
    List<String> lines = new ArrayList<>();
    try (OutputLog output = new OutputLog(log)) {
      Optional<String> failure = OwnClassTests.failure(test, method.getName(), compiled);
      List<String> printed = output.endTest(method.getName());
      if (failure.isPresent()) {
        lines.addAll(labelled("Seen:", failure.get()));
        printed.forEach(line -> lines.addAll(labelled("Printed:", line)));
      }
    }
    return lines;
  }

  private static List<String> labelled(String label, String text) {
    String indented = (text + "\n").indent(LABEL_WIDTH);
    return (label + indented.substring(label.length())).lines().toList();
  }
}
