package io.raftlessons.course.testrun;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.launcher.LauncherConstants;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Runs one test in this JVM and captures its output and its failure, for a page that shows them.
 */
public final class TestOutput implements TestExecutionListener {
  private final List<String> lines = new ArrayList<>();
  private int passed;
  private @Nullable Throwable failure;

  private TestOutput() {}

  /**
   * Returns the lines that the test prints in its own thread.
   *
   * @param test {@code package.Class#method} below {@code io.raftlessons.}
   * @throws IllegalArgumentException if there is no such test, if there are several, or if the test
   *     does not pass
   */
  public static List<String> lines(String test) {
    TestOutput output = of(test, TestOutput.class.getClassLoader());
    if (output.failure != null) {
      throw new IllegalArgumentException(
          test + " does not pass: " + output.failure.getMessage(), output.failure);
    }
    return output.lines;
  }

  /**
   * Runs the test with the classes of a loader.
   *
   * @throws IllegalArgumentException if there is no such test, if there are several, or if nothing
   *     was run
   */
  public static TestOutput of(String test, ClassLoader loader) {
    TestOutput output = new TestOutput();
    TestRun.launch(
        test, loader, output, Map.of(LauncherConstants.CAPTURE_STDOUT_PROPERTY_NAME, "true"));
    if (output.failure == null && output.passed == 0) {
      throw new IllegalArgumentException("nothing was run: " + test);
    }
    return output;
  }

  /** Returns the exception with which the test failed or was aborted; empty if the test passed. */
  public Optional<Throwable> failure() {
    return Optional.ofNullable(failure);
  }

  @Override
  public void reportingEntryPublished(TestIdentifier identifier, ReportEntry entry) {
    String text = entry.getKeyValuePairs().get(LauncherConstants.STDOUT_REPORT_ENTRY_KEY);
    if (text != null) {
      text.lines().forEach(lines::add);
    }
  }

  @Override
  public void executionFinished(TestIdentifier identifier, TestExecutionResult result) {
    if (result.getStatus() == Status.SUCCESSFUL) {
      passed += identifier.isTest() ? 1 : 0;
    } else if (failure == null) {
      failure = result.getThrowable().orElseGet(() -> new AssertionError("failed"));
    }
  }
}
