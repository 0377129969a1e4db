package io.raftlessons.course.lab;

import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.course.steps.InStep;
import io.raftlessons.course.testrun.Outcome;
import io.raftlessons.course.testrun.TestRun;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;

/** Runs the JUnit tests of an {@link OwnClass} on the student's class, or on a variant of ours. */
public record OwnClassTests(OwnClass own) {
  /** The class that replaces our solution in the tests of this thread; unset in a normal build. */
  private static final ThreadLocal<Class<?>> UNDER_TEST = new InheritableThreadLocal<>();

  private static final Pattern EXIT =
      Pattern.compile("(?<![\\w.])(System|Runtime\\.getRuntime\\(\\))\\.(exit|halt)\\(");

  /** Creates an object of the class under test, which is our solution in a normal build. */
  public static <T> T create(Class<T> type, Class<? extends T> ours, Object... arguments)
      throws IOException {
    Class<?> tested = Objects.requireNonNullElse(UNDER_TEST.get(), ours);
    boolean replacesOurs = tested.getPackageName().equals(ours.getPackageName());
    return type.cast(OwnClass.construct(replacesOurs ? tested : ours, arguments));
  }

  /** Returns our tests of a step, the simplest first. */
  public List<Method> of(ChapterStep step) {
    return testMethods(ourTest()).stream()
        .filter(test -> test.getAnnotation(InStep.class).number() == step.number())
        .toList();
  }

  /** Runs the named tests on a class, or all if none is named, and returns the failure messages. */
  public List<String> failures(Class<?> tested, String... methods) {
    List<String> all = testMethods(ourTest()).stream().map(Method::getName).toList();
    List<String> names = methods.length == 0 ? all : List.of(methods);
    return names.stream().flatMap(name -> failure(ourTest(), name, tested).stream()).toList();
  }

  /** A class may stop its server after a disk error, but must not stop the JVM of the tests. */
  static String withoutExit(String source) {
    return EXIT.matcher(source).replaceAll(OwnClassTests.class.getName() + ".exit(");
  }

  /** Lets {@link #create} use a student's class in this thread, and in those that it starts. */
  public static void replaceOurs(Class<?> tested) {
    UNDER_TEST.set(tested);
  }

  /** Takes the place of {@code System.exit} in the student's files. */
  public static void exit(int status) {
    throw new IllegalStateException("your class ends the process with the status " + status);
  }

  private Class<?> ourTest() {
    return OwnClass.load(Map.of(), own.testName());
  }

  static Optional<String> failure(Class<?> test, String method, Class<?> tested) {
    UNDER_TEST.set(tested);
    try {
      String name = test.getName().replace("io.raftlessons.", "") + "#" + method;
      Outcome outcome = TestRun.of(name, test.getClassLoader());
      return outcome.colour() == Outcome.Colour.GREEN
          ? Optional.empty()
          : Optional.of(outcome.grade().why());
    } finally {
      UNDER_TEST.remove();
    }
  }

  /** Returns the tests by their {@link Order}, which begins with the simplest. */
  private static List<Method> testMethods(Class<?> test) {
    List<Method> methods =
        AnnotationSupport.findAnnotatedMethods(
            test, Testable.class, HierarchyTraversalMode.TOP_DOWN);
    return methods.stream()
        .sorted(Comparator.comparingInt(OwnClassTests::order).thenComparing(Method::getName))
        .toList();
  }

  private static int order(Method test) {
    Order order = test.getAnnotation(Order.class);
    return order == null ? Order.DEFAULT : order.value();
  }
}
