package io.raftlessons.console;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Appends a line for each test class to the file that {@code -Dtest.times=FILE} names: the
 * processor time, the elapsed time, both in seconds, and the name of the class. On Linux, the
 * processor time includes the child processes that have ended.
 */
public final class TestTimes implements TestExecutionListener {
  private static final Path LINUX_STATISTICS = Path.of("/proc/self/stat");

  /** The positions of the fields cutime and cstime after the name of the command. See proc(5). */
  private static final int CHILDREN_USER = 13;

  private static final int CHILDREN_SYSTEM = 14;
  private static final double TICKS_PER_SECOND = 100;

  private record Start(TestIdentifier id, String name, double processorSeconds, long nanos) {}

  /** Empty if no times are recorded. */
  private String file = "";

  /** The start of the running class; null between two classes. */
  private @Nullable Start start;

  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    // Tests that other tests run are never quiet, so their time is not counted twice.
    file = QuietTests.isQuiet(plan) ? System.getProperty("test.times", "") : "";
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (file.isEmpty() || start != null) {
      return;
    }
    if (test.getSource().orElse(null) instanceof ClassSource source) {
      start = new Start(test, source.getClassName(), processorSeconds(), System.nanoTime());
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (start == null || !start.id().equals(test)) {
      return;
    }
    double used = processorSeconds() - start.processorSeconds();
    double elapsed = (System.nanoTime() - start.nanos()) / 1e9;
    String line = String.format(Locale.ROOT, "%6.1f %6.1f %s%n", used, elapsed, start.name());
    start = null;
    try {
      Files.writeString(Path.of(file), line, CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static double processorSeconds() {
    Duration own = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    return own.toNanos() / 1e9 + (Files.exists(LINUX_STATISTICS) ? secondsOfChildren() : 0);
  }

  private static double secondsOfChildren() {
    try {
      String line = Files.readString(LINUX_STATISTICS);
      String[] fields = line.substring(line.lastIndexOf(") ") + 2).split(" ", -1);
      long ticks = Long.parseLong(fields[CHILDREN_USER]) + Long.parseLong(fields[CHILDREN_SYSTEM]);
      return ticks / TICKS_PER_SECOND;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
