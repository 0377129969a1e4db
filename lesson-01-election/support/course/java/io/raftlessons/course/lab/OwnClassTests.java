package io.raftlessons.course.lab;

import io.raftlessons.course.UsageException;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.testrun.Outcome;
import io.raftlessons.course.testrun.TestRun;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;

/** Runs the JUnit tests of an {@link OwnClass} on the student's class, or on a variant of ours. */
public record OwnClassTests(OwnClass own) {
  /** The class that replaces our solution in the tests of this thread; unset in a normal build. */
  private static final ThreadLocal<Class<?>> UNDER_TEST = new InheritableThreadLocal<>();

  /** Creates an object of the class under test, which is our solution in a normal build. */
  public static <T> T create(Class<T> type, Class<? extends T> ours, Object... arguments)
      throws IOException {
    Class<?> tested = Objects.requireNonNullElse(UNDER_TEST.get(), ours);
    boolean replacesOurs = tested.getPackageName().equals(ours.getPackageName());
    return type.cast(OwnClass.construct(replacesOurs ? tested : ours, arguments));
  }

  /** Tests the student's class for an editor, and throws the report if a test fails. */
  public void assertPass() throws IOException {
    List<String> report = new ArrayList<>();
    if (!check(report::add)) {
      throw new AssertionError(String.join("\n", report));
    }
    report.forEach(System.out::println);
  }

  /** Runs our tests and then the student's on the student's class. Returns whether all pass. */
  public boolean check(Consumer<String> out) throws IOException {
    if (!own.isWritten()) {
      out.accept("Write " + own.file() + " first.");
      out.accept("Begin by removing the exception " + OwnClass.UNWRITTEN + ".");
      return false;
    }
    out.accept("Your file: " + own.file());
    Class<?> mine = OwnClass.load(own.compile(), own.myName());
    List<String> failures = run(OwnClass.load(Map.of(), own.testName()), mine, List.of(), out);
    if (Files.exists(own.testFile())) {
      out.accept("Your test: " + own.testFile());
      Class<?> test = OwnClass.load(own.compile(own.testFile()), own.myName() + "Test");
      failures.addAll(run(test, mine, List.of(), out));
    } else {
      out.accept("You have no " + own.testFile().getFileName() + " beside your file yet.");
    }
    out.accept(failures.isEmpty() ? "All tests pass." : "Failed tests: " + failures.size());
    return failures.isEmpty();
  }

  /** Runs the named tests on a class, or all if none is named, and returns the failure messages. */
  public List<String> failures(Class<?> tested, String... methods) {
    return run(OwnClass.load(Map.of(), own.testName()), tested, List.of(methods), line -> {});
  }

  private static List<String> run(
      Class<?> test, Class<?> tested, List<String> methods, Consumer<String> out) {
    List<String> failures = new ArrayList<>();
    UNDER_TEST.set(tested);
    try {
      for (String method : methods.isEmpty() ? testMethods(test) : methods) {
        String name = test.getName().replace("io.raftlessons.", "") + "#" + method;
        Outcome outcome = TestRun.of(name, test.getClassLoader());
        if (outcome.colour() == Outcome.Colour.GREEN) {
          out.accept("passed  " + method);
        } else {
          failures.add(outcome.grade().why());
          out.accept("FAILED  " + method + "\n" + outcome.grade().why().indent(8).stripTrailing());
        }
      }
    } finally {
      UNDER_TEST.remove();
    }
    return failures;
  }

  private static List<String> testMethods(Class<?> test) {
    List<Method> methods =
        AnnotationSupport.findAnnotatedMethods(
            test, Testable.class, HierarchyTraversalMode.TOP_DOWN);
    if (methods.isEmpty()) {
      throw new UsageException(test.getSimpleName() + " has no test. Mark a method with @Test");
    }
    return methods.stream().map(Method::getName).sorted().toList();
  }
}
