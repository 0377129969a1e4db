package io.raftlessons.course.lab;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.testrun.Outcome;
import io.raftlessons.course.testrun.TestRun;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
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
    Class<?> mine = OwnClass.load(compile(), own.myName());
    boolean passed;
    Path log = Lesson.current().directory().resolve("target/" + own.command() + ".log");
    try (OutputLog output = new OutputLog(log)) {
      passed = passesInOrder(ourTest(), mine, output, out);
      if (Files.exists(own.testFile())) {
        out.accept("Your test: " + own.testFile());
        Class<?> test = OwnClass.load(compile(own.testFile()), own.myName() + "Test");
        passed &= passesInOrder(test, mine, output, out);
      } else if (passed) {
        out.accept("You have no " + own.testFile().getFileName() + " beside your file yet.");
      }
    }
    if (Files.size(log) > 0) {
      out.accept("The printed output is in " + log);
    }
    if (passed) {
      out.accept("All tests pass.");
      out.accept("Next: " + own.chapter().next().orElseThrow().inWords() + ".");
    } else {
      out.accept("For a hint: ./lab hint " + own.command());
    }
    return passed;
  }

  /** Runs the named tests on a class, or all if none is named, and returns the failure messages. */
  public List<String> failures(Class<?> tested, String... methods) {
    List<String> names = methods.length == 0 ? testMethods(ourTest()) : List.of(methods);
    return names.stream().flatMap(name -> failure(ourTest(), name, tested).stream()).toList();
  }

  /** A class may stop its server after a disk error, but must not stop the JVM of the tests. */
  private Map<String, byte[]> compile(Path... others) throws IOException {
    String substitute = OwnClassTests.class.getName() + ".exit(";
    return own.compile(text -> EXIT.matcher(text).replaceAll(substitute), others);
  }

  /** Takes the place of {@code System.exit} in the student's files. */
  public static void exit(int status) {
    throw new IllegalStateException("your class ends the process with the status " + status);
  }

  private Class<?> ourTest() {
    return OwnClass.load(Map.of(), own.testName());
  }

  /** Stops at the first failure, because a harder test would blame a plain mistake on a crash. */
  private static boolean passesInOrder(
      Class<?> test, Class<?> tested, OutputLog output, Consumer<String> out) throws IOException {
    List<String> methods = testMethods(test);
    for (int i = 0; i < methods.size(); i++) {
      String method = methods.get(i);
      Optional<String> failure = failure(test, method, tested);
      List<String> printed = output.endTest(method);
      if (failure.isPresent()) {
        out.accept("FAILED  " + method + " (test " + (i + 1) + " of " + methods.size() + ")");
        out.accept(failure.get().indent(8).stripTrailing());
        printed.forEach(line -> out.accept("        printed: " + line));
        return false;
      }
      out.accept("passed  " + method);
    }
    return true;
  }

  private static Optional<String> failure(Class<?> test, String method, Class<?> tested) {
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

  /** Returns the names of the tests by their {@link Order}, which begins with the simplest. */
  private static List<String> testMethods(Class<?> test) {
    List<Method> methods =
        AnnotationSupport.findAnnotatedMethods(
            test, Testable.class, HierarchyTraversalMode.TOP_DOWN);
    if (methods.isEmpty()) {
      throw new UsageException(test.getSimpleName() + " has no test. Mark a method with @Test");
    }
    return methods.stream()
        .sorted(Comparator.comparingInt(OwnClassTests::order).thenComparing(Method::getName))
        .map(Method::getName)
        .toList();
  }

  private static int order(Method test) {
    Order order = test.getAnnotation(Order.class);
    return order == null ? Order.DEFAULT : order.value();
  }
}
