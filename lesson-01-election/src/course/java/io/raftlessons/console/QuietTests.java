package io.raftlessons.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.ConsoleHandler;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Prints a dot for each test class, and the output of a test only if the test fails. Many tests
 * provoke errors, whose stack traces would hide a real failure.
 *
 * <p>The whole output of a class goes to {@code target/test-output/CLASS.txt}, where it survives a
 * JVM that hangs or crashes. The listener does nothing unless the configuration parameter {@value
 * #QUIET} is true. The parent POM sets it to the property {@code test.quiet}.
 */
public final class QuietTests implements TestExecutionListener {
  static final String QUIET = "raft.console.quiet";

  /** A test class that is running, and the file that receives its output. */
  private record RunningClass(TestIdentifier id, Path file, PrintStream output) {}

  /**
   * Writes to the current {@code System.err}. A handler of {@code java.util.logging} would keep the
   * stream that it has found first, which belongs to a single class.
   */
  private static final class CurrentErrorsHandler extends ConsoleHandler {
    @Override
    public synchronized void publish(LogRecord record) {
      if (isLoggable(record)) {
        System.err.print(getFormatter().format(record));
      }
    }
  }

  private final Path directory;
  private final PrintStream console = System.out;
  private final PrintStream errors = System.err;

  /** The size that the file had when a running test or container started, in bytes. */
  private final Map<TestIdentifier, Long> starts = new ConcurrentHashMap<>();

  private boolean quiet;

  /** Null between two classes, and if the listener does nothing. */
  private @Nullable RunningClass running;

  /** JUnit's launcher calls this constructor. */
  public QuietTests() {
    this(Path.of("target/test-output").toAbsolutePath());
  }

  QuietTests(Path directory) {
    this.directory = directory;
  }

  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    quiet = isQuiet(plan);
    if (quiet) {
      Logger root = Logger.getLogger("");
      for (Handler handler : root.getHandlers()) {
        if (handler.getClass() == ConsoleHandler.class) {
          root.removeHandler(handler);
          root.addHandler(new CurrentErrorsHandler());
        }
      }
    }
  }

  /** Returns whether the tests of the plan should print nothing unless they fail. */
  public static boolean isQuiet(TestPlan plan) {
    return plan.getConfigurationParameters().getBoolean(QUIET).orElse(false);
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (quiet && running == null && test.getSource().orElse(null) instanceof ClassSource source) {
      running = redirect(test, directory.resolve(source.getClassName() + ".txt"));
    }
    if (running != null) {
      starts.put(test, running.file().toFile().length());
    }
  }

  private RunningClass redirect(TestIdentifier test, Path file) {
    try {
      Files.createDirectories(directory);
      PrintStream output = new PrintStream(new FileOutputStream(file.toFile()), true, UTF_8);
      System.setOut(output);
      System.setErr(output);
      return new RunningClass(test, file, output);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    RunningClass current = running;
    Long start = starts.remove(test);
    if (current == null || start == null) {
      if (quiet && result.getStatus() == TestExecutionResult.Status.FAILED) {
        result.getThrowable().ifPresent(failure -> failure.printStackTrace(console));
      }
      return;
    }
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      result.getThrowable().ifPresent(failure -> failure.printStackTrace(current.output()));
      printFailure(current, test, start);
    }
    if (test.equals(current.id())) {
      System.setOut(console);
      System.setErr(errors);
      current.output().close();
      running = null;
      console.print('.');
      console.flush();
    }
  }

  private void printFailure(RunningClass current, TestIdentifier test, long start) {
    try (InputStream output = Files.newInputStream(current.file())) {
      output.skipNBytes(start);
      // One call, so that the dots of other JVMs do not interrupt the text.
      console.print(
          "%nFAILED: %s, %s%n%sThe output of the whole class is in %s%n"
              .formatted(
                  current.id().getDisplayName(),
                  test.getDisplayName(),
                  new String(output.readAllBytes(), UTF_8),
                  current.file()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
