package io.raftlessons.emptypage.lab;

import io.raftlessons.emptypage.check.RunEnded;
import io.raftlessons.emptypage.check.WatchedServer;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Gives up on student's code that sleeps, waits or reads input. The code runs in a thread of its
 * own, whose stack the caller samples. Only samples in which that thread is blocked count, so a
 * slow machine or a breakpoint does not change a verdict.
 */
final class BlockingLimit {
  private static final long SAMPLE_MILLIS = 50;

  /** The samples need not be consecutive, because many short sleeps also delay a verdict. */
  private static final int MAX_BLOCKED_SAMPLES = 30;

  private BlockingLimit() {}

  /**
   * Returns the result of a task that calls the student's code.
   *
   * @param ifBlocked makes the result from the student's lines, such as " in tick (MyRaft.java:7)"
   * @param whileWaiting runs in the calling thread at each sample
   */
  static <T> T run(Supplier<T> task, Function<String, T> ifBlocked, Runnable whileWaiting)
      throws InterruptedException {
    FutureTask<T> result = new FutureTask<>(task::get);
    Worker worker = new Worker(result);
    worker.setDaemon(true); // an interrupt does not end a read of System.in
    worker.start();
    try {
      int blockedSamples = 0;
      while (true) {
        try {
          return result.get(SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException stillRunning) {
          whileWaiting.run();
          String place = blockedPlace(worker);
          if (!place.isEmpty() && ++blockedSamples >= MAX_BLOCKED_SAMPLES) {
            return ifBlocked.apply(place);
          }
        }
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException unchecked
          ? unchecked
          : new IllegalStateException(e.getCause());
    } finally {
      worker.abandoned = true;
      worker.interrupt();
    }
  }

  /** Ends the task of the current thread if {@link #run} has given up on that task. */
  static void endIfAbandoned() {
    if (Thread.currentThread() instanceof Worker worker && worker.abandoned) {
      throw new Abandoned();
    }
  }

  /** Returns the student's lines in which a thread is blocked, or "" if there are none. */
  private static String blockedPlace(Thread thread) {
    ThreadInfo info =
        ManagementFactory.getThreadMXBean().getThreadInfo(thread.threadId(), Integer.MAX_VALUE);
    // A thread that waits for input is RUNNABLE, but in native code.
    boolean blocked =
        info != null
            && !info.isSuspended()
            && (info.getThreadState() != Thread.State.RUNNABLE || info.isInNative());
    return blocked ? WatchedServer.place(info.getStackTrace()) : "";
  }

  private static final class Worker extends Thread {
    private volatile boolean abandoned;

    Worker(Runnable task) {
      super(task, "student's code");
    }
  }

  /** An error, so that neither the student's code nor the checker catches it. */
  private static final class Abandoned extends RunEnded {
    private static final long serialVersionUID = 1;
  }
}
