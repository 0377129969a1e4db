package io.raftlessons.course.lab;

import io.raftlessons.course.UsageException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs tests of the lesson in the working directory, with the same listeners as a Maven build. */
final class LabTests implements TestExecutionListener {
  private int started;
  private int failed;

  private LabTests() {}

  /**
   * Runs the tests with these names, such as {@code VotingTest} or {@code
   * VotingTest#voteSurvivesARestart}, and prints their failures.
   *
   * @return whether no test failed
   * @throws UsageException if there is no such test
   */
  static boolean named(List<String> tests) {
    String types =
        tests.stream().map(LabTests::type).collect(Collectors.joining("|", "(.*\\.)?(", ")"));
    return run(types, test -> FilterResult.includedIf(isNamed(test, tests)));
  }

  private static boolean isNamed(TestDescriptor test, List<String> names) {
    return !(test.getSource().orElse(null) instanceof MethodSource source)
        || names.stream()
            .map(LabTests::method)
            .anyMatch(method -> method.isEmpty() || method.equals(source.getMethodName()));
  }

  private static String type(String test) {
    return test.replaceFirst("[$#].*", "");
  }

  private static String method(String test) {
    return test.replaceFirst("[^#]*#?", "");
  }

  private static boolean run(String types, PostDiscoveryFilter tests) {
    LabTests run = new LabTests();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(
                    DiscoverySelectors.selectClasspathRoots(
                        Set.of(Path.of("target/test-classes").toAbsolutePath())))
                .filters(ClassNameFilter.includeClassNamePatterns(types))
                .filters(tests)
                .build(),
            run);
    if (run.started == 0) {
      throw new UsageException(
          "there is no such test. Name a class or a method, as in VotingTest#voteSurvivesARestart");
    }
    return run.failed == 0;
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    started += test.isTest() ? 1 : 0;
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() == Status.FAILED) {
      failed++;
      result
          .getThrowable()
          .ifPresent(
              thrown -> System.out.println(test.getDisplayName() + ": " + thrown.getMessage()));
    }
  }
}
