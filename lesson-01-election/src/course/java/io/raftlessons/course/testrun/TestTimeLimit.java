package io.raftlessons.course.testrun;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.opentest4j.TestAbortedException;

/**
 * Stops waiting for a test that takes longer than {@code -Dtest.seconds}, and reports which line of
 * the student's code was running. The tests after a stopped test are skipped, because a thread in
 * an endless loop cannot be stopped and continues in the background. There is no limit if the value
 * is 0, which is the default, and none in a JVM with a debugger. The test method that runs a
 * command for Maven has no limit, either.
 *
 * <p>The limit applies to the processor time of the test's thread, and to the time during which
 * this thread waits without using the processor. So a test does not fail because the machine is
 * busy.
 */
public final class TestTimeLimit implements BeforeEachCallback, InvocationInterceptor {
  /** The start of the message about a test that was stopped. */
  public static final String GIVEN_UP = "not finished after ";

  /** The tag of the test method that runs a command for Maven, and therefore has no limit. */
  public static final String ALIAS_TAG = "alias";

  private static final long POLL_MILLIS = 100;

  /**
   * The name of the test that was stopped; null if there is none. All tests after this one are
   * skipped.
   */
  private static volatile @Nullable String endless;

  /** Thrown for a test that is skipped because an earlier test did not end. */
  public static final class NotRun extends TestAbortedException {
    private static final long serialVersionUID = 1;

    public NotRun(String endless) {
      super("not run: " + endless + " did not end");
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    String before = endless;
    if (before != null) {
      throw new NotRun(before);
    }
  }

  @Override
  public void interceptTestMethod(
      Invocation<Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext context)
      throws Throwable {
    within(Long.getLong("test.seconds", 0), test, context);
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext context)
      throws Throwable {
    interceptTestMethod(test, method, context);
  }

  private static void within(long seconds, Invocation<Void> test, ExtensionContext context)
      throws Throwable {
    if (seconds == 0 || isDebugged() || context.getTags().contains(ALIAS_TAG)) {
      test.proceed();
      return;
    }
    FutureTask<Optional<Throwable>> run = new FutureTask<>(() -> failureOf(test));
    Thread thread = new Thread(run, context.getDisplayName());
    thread.setDaemon(true); // the JVM can end while this thread is still running
    thread.start();
    Watch watch = new Watch(thread);
    while (true) {
      try {
        Optional<Throwable> failure = run.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
        if (failure.isPresent()) {
          throw failure.get();
        }
        return;
      } catch (TimeoutException notYet) {
        if (watch.isOver(TimeUnit.SECONDS.toNanos(seconds))) {
          endless = context.getRequiredTestMethod().getName();
          StackTraceElement[] where = studentsStack(thread);
          thread.interrupt();
          throw givenUp(seconds, where);
        }
      }
    }
  }

  /**
   * Returns the stack of a thread that runs the student's code: the thread of the test, or another
   * thread that the test waits for. If no thread runs the student's code, returns the stack of the
   * test.
   */
  private static StackTraceElement[] studentsStack(Thread test) {
    StackTraceElement[] where = test.getStackTrace();
    return Stream.concat(
            Stream.<StackTraceElement[]>of(where), Thread.getAllStackTraces().values().stream())
        .filter(stack -> Arrays.stream(stack).anyMatch(TestTimeLimit::isStudents))
        .findFirst()
        .orElse(where);
  }

  private static boolean isStudents(StackTraceElement frame) {
    return String.valueOf(frame.getFileName()).startsWith("My");
  }

  /** Measures the processor time of a thread from now on, and for how long it has used none. */
  public static final class Watch {
    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final long thread;
    private final long usedBefore;
    private long used;
    private long usedSince = System.nanoTime();

    public Watch(Thread thread) {
      this.thread = thread.threadId();
      usedBefore = threads.getThreadCpuTime(this.thread);
    }

    public boolean isOver(long limit) {
      long now = threads.getThreadCpuTime(thread); // -1 if this JVM cannot measure the time
      if (now != used) {
        used = now;
        usedSince = now < 0 ? usedSince : System.nanoTime();
      }
      return used - usedBefore > limit || System.nanoTime() - usedSince > limit;
    }
  }

  private static Optional<Throwable> failureOf(Invocation<Void> test) {
    try {
      test.proceed();
      return Optional.empty();
    } catch (Throwable failure) {
      return Optional.of(failure);
    }
  }

  /** Returns the failure of a test that was stopped with this stack. */
  public static AssertionError givenUp(long seconds, StackTraceElement[] where) {
    String line =
        Arrays.stream(where)
            .filter(TestTimeLimit::isStudents)
            .findFirst()
            .map(
                frame ->
                    ": the test is in " + frame.getFileName() + ", line " + frame.getLineNumber())
            .orElse("");
    AssertionError givenUp = new AssertionError(GIVEN_UP + seconds + " s" + line);
    givenUp.setStackTrace(where);
    return givenUp;
  }

  /** Returns whether this JVM was started for a debugger. */
  public static boolean isDebugged() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .anyMatch(
            argument -> argument.startsWith("-agentlib:jdwp") || argument.startsWith("-Xrunjdwp"));
  }
}
