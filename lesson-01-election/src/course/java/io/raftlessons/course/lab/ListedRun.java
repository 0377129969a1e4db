package io.raftlessons.course.lab;

import io.raftlessons.course.lab.launcher.LessonSuite;
import io.raftlessons.course.testrun.Failure;
import io.raftlessons.course.testrun.TestTimeLimit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs JUnit tests without a score, prints a line for each, and counts the results. */
final class ListedRun implements TestExecutionListener {
  private static final String INDENT = " ".repeat(8);

  /** Whether a test has exceeded its time limit in this JVM. Its thread may still be running. */
  private static final AtomicBoolean HAS_STOPPED = new AtomicBoolean();

  private final Consumer<String> out;
  private int passed;
  private int failed;
  private int skipped;

  ListedRun(Consumer<String> out) {
    this.out = out;
  }

  /** Runs the named tests of some classes, which the loader has defined. */
  void run(List<Class<?>> classes, ClassLoader loader, TestNames names) {
    PostDiscoveryFilter filter = test -> FilterResult.includedIf(isSelected(test, names));
    LauncherConfig config =
        LauncherConfig.builder()
            .enableTestExecutionListenerAutoRegistration(false)
            .enablePostDiscoveryFilterAutoRegistration(false)
            .build();
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      LauncherDiscoveryRequestBuilder request =
          LauncherDiscoveryRequestBuilder.request()
              .selectors(DiscoverySelectors.selectClasses(classes))
              .filters(filter)
              .configurationParameter(
                  MethodOrderer.DEFAULT_ORDER_PROPERTY_NAME,
                  MethodOrderer.OrderAnnotation.class.getName())
              // JUnit would otherwise leave out a test method that is private or static.
              .configurationParameter(
                  "junit.platform.discovery.issue.severity.critical", "WARNING");
      LauncherFactory.create(config).execute(request.build(), this);
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  private static boolean isSelected(TestDescriptor test, TestNames names) {
    if (!(test.getSource().orElse(null) instanceof MethodSource method)) {
      return false; // JUnit keeps a class as long as one of its methods is selected.
    }
    // An inherited nested class does not have the name of the class in which it runs.
    String outermost = test.getUniqueId().getSegments().get(1).getValue();
    return names.selects(method.getClassName(), method.getMethodName())
        || names.selects(outermost, method.getMethodName());
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    skipped++;
    print("skipped " + name(test), reason);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    String why = result.getThrowable().map(thrown -> explain(test, thrown)).orElse("");
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      HAS_STOPPED.compareAndSet(false, why.contains(TestTimeLimit.GIVEN_UP));
      fail(name(test), why);
    } else if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
      executionSkipped(test, why);
    } else if (test.isTest()) {
      passed++;
      out.accept("passed  " + name(test));
    }
  }

  /** Returns the message of a failure, and the line of the test at which it happened. */
  private static String explain(TestIdentifier test, Throwable thrown) {
    String text = new Failure(thrown).text(Map.of());
    if (!(test.getSource().orElse(null) instanceof MethodSource method)) {
      return text;
    }
    return Stream.of(thrown.getStackTrace())
        .filter(frame -> frame.getClassName().equals(method.getClassName()))
        .map(frame -> frame.getFileName() + ", line " + frame.getLineNumber())
        .findFirst()
        .filter(place -> !text.contains(place))
        .map(place -> text + "\nin " + place)
        .orElse(text);
  }

  private static String name(TestIdentifier test) {
    String name = test.getDisplayName().replaceFirst("^(\\w+)\\(.*\\)$", "$1");
    return name.startsWith("[") && test.getSource().orElse(null) instanceof MethodSource method
        ? method.getMethodName() + " " + name
        : name;
  }

  /** Counts and prints a failure, which may also be that of a file that cannot run. */
  void fail(String name, String why) {
    failed++;
    print("FAILED  " + name, why);
  }

  private void print(String heading, String details) {
    out.accept(heading);
    details.lines().forEach(line -> out.accept(INDENT + line));
  }

  /** Returns the number of results so far. */
  int size() {
    return passed + failed + skipped;
  }

  boolean hasFailure() {
    return failed > 0;
  }

  String count() {
    return LessonSuite.count(passed, failed, skipped);
  }

  static boolean hasStoppedATest() {
    return HAS_STOPPED.get();
  }
}
