package io.raftlessons.course.grading;

import io.raftlessons.course.DoesNotCompileException;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.compiler.MutantLoader;
import io.raftlessons.course.exercise.StudentClasses;
import io.raftlessons.course.exercise.StudentCode;
import io.raftlessons.course.testrun.Grade;
import io.raftlessons.course.testrun.Grade.State;
import io.raftlessons.course.testrun.TestRun;
import io.raftlessons.course.testrun.TestTimeLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs graded tests one after the other in this JVM, with the student's files as they are on the
 * disk. Each run loads all classes again, so it is independent of the files and the state of an
 * earlier run. Only the first run of {@code ./lab} differs: see {@link #useLoadedClassesOnce}.
 */
public final class GradeRun {
  /**
   * The system property for the number of seconds after which {@link TestTimeLimit} stops a test.
   */
  private static final String SECONDS = "test.seconds";

  /** The system property with the id of a test that runs once more, before all others. */
  static final String FIRST = "grade.first";

  /** Whether the next run may use the class loader of this class. */
  private static final AtomicBoolean MAY_USE_LOADED = new AtomicBoolean();

  /**
   * Whether a run has stopped a test. {@link TestTimeLimit} cannot tell, because a run has its own
   * copy of that class.
   */
  private static final AtomicBoolean HAS_STOPPED = new AtomicBoolean();

  /** The number of tests that have failed in this JVM. */
  private static final AtomicInteger FAILURES = new AtomicInteger();

  private final List<Grade> grades = new ArrayList<>();

  /**
   * The lines that tests printed, in the order of the tests. A test that passed is recorded only if
   * no earlier test has printed, so that the map stays small.
   */
  private final Map<GradedTest, List<String>> printed = new LinkedHashMap<>();

  /** Runs the tests in this order. Nothing that the tests print reaches the console. */
  GradeRun(List<GradedTest> tests) {
    this(tests, grades -> true);
  }

  /**
   * Runs the tests in this order, and may stop before the first test that is not short.
   *
   * @param afterShortTests receives the grades of the short tests, and returns whether the other
   *     tests run
   */
  GradeRun(List<GradedTest> tests, Predicate<List<Grade>> afterShortTests) {
    Map<String, byte[]> classes = new TreeMap<>();
    Set<String> open = new TreeSet<>();
    try {
      for (Lesson lesson : StudentImplementation.lessons()) {
        StudentCode code = StudentCode.compile(lesson);
        classes.putAll(code.classes());
        open.addAll(code.open());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (DoesNotCompileException broken) {
      String why = String.valueOf(broken.getMessage());
      tests.forEach(test -> grades.add(Grade.notRun(test.id(), why)));
      return;
    }
    ClassLoader own = GradeRun.class.getClassLoader();
    ClassLoader loader =
        MAY_USE_LOADED.getAndSet(false) && StudentClasses.addTo(own, Lesson.current(), classes)
            ? own
            : new MutantLoader(classes, own);
    StudentImplementation.with(
        Map.of(
            StudentClasses.LOADER_HAS_THEM,
            "true",
            StudentImplementation.OPEN,
            String.join(",", open) + ","),
        () -> {
          run(tests, loader, afterShortTests);
          return true;
        });
  }

  /**
   * Lets the next run use the classes that this JVM has already, instead of loading them again.
   * These classes come from Java's archive, which saves more than a second. No test may have run in
   * this JVM, because tests keep the tested implementation in static fields.
   */
  public static void useLoadedClassesOnce() {
    MAY_USE_LOADED.set(true);
  }

  private void run(
      List<GradedTest> tests, ClassLoader loader, Predicate<List<Grade>> afterShortTests) {
    for (GradedTest test : tests) {
      if (test.id().equals(System.getProperty(FIRST))) {
        run(test, loader, () -> {});
      }
    }
    StudentPrints prints = new StudentPrints();
    long shortTests = tests.stream().takeWhile(test -> test.section().isShort()).count();
    for (GradedTest test : tests) {
      if (grades.size() == shortTests && !afterShortTests.test(grades())) {
        break;
      }
      List<String> before = new ArrayList<>();
      Grade grade = run(test, loader, () -> before.addAll(prints.take()));
      List<String> rest = prints.take();
      boolean failed = grade.state() == State.FAILED;
      List<String> lines = failed ? before : rest;
      if (!lines.isEmpty() && (failed || printed.isEmpty())) {
        printed.put(test, lines);
      }
      if (failed) {
        FAILURES.incrementAndGet();
      }
      grades.add(grade);
    }
    // A test that was stopped may still run an endless loop that prints. So the console is restored
    // only if no test was stopped.
    if (grades.stream().noneMatch(grade -> grade.why().contains(TestTimeLimit.GIVEN_UP))) {
      prints.end();
    } else {
      HAS_STOPPED.set(true);
    }
  }

  /** Returns how many tests have failed in this JVM. A test that is not started has not failed. */
  public static int failures() {
    return FAILURES.get();
  }

  /** Returns whether a test was stopped in this JVM. Its thread may still be running. */
  public static boolean hasStoppedATest() {
    return HAS_STOPPED.get();
  }

  /**
   * Runs a test. A test of one server or of a script takes only milliseconds, so it gets a quarter
   * of the usual time. An endless loop in such a test is therefore found early.
   */
  private static Grade run(GradedTest test, ClassLoader loader, Runnable whenItFails) {
    long seconds = Long.getLong(SECONDS, 0);
    long most = test.section().isShort() && seconds > 4 ? seconds / 4 : seconds;
    return StudentImplementation.with(
        Map.of(SECONDS, Long.toString(most)),
        () -> TestRun.of(test.id(), loader, whenItFails).grade());
  }

  List<Grade> grades() {
    return List.copyOf(grades);
  }

  /** Returns the lines that a test printed. The lines after a failure are left out. */
  List<String> printed(GradedTest test) {
    return printed.getOrDefault(test, List.of());
  }

  /** Returns the output of the first failed test, or else of the first test that has any. */
  Optional<GradeReport.Output> output(GradeDetails details) {
    return Stream.concat(
            details.red().stream().limit(1).map(Score.Line::test), printed.keySet().stream())
        .filter(printed::containsKey)
        .findFirst()
        .map(test -> new GradeReport.Output(test, printed(test)));
  }
}
