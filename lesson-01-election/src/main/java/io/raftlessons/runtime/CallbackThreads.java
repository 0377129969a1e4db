package io.raftlessons.runtime;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs callbacks one after the other, in the order in which they were posted. If one blocks,
 * another thread runs the following ones. So a callback may wait for a future that another callback
 * completes. The last thread must not wait for a future that needs these threads, because none
 * would be left to complete that future.
 *
 * <p>A thread that waits for a socket looks like one that computes. Such a callback counts as
 * blocked only after a longer time, so a series of shorter ones delays all callbacks behind it.
 */
final class CallbackThreads implements Executor {
  private static final Logger LOG = LoggerFactory.getLogger(CallbackThreads.class);

  /** The largest number of workers. If all of them are blocked, the remaining callbacks wait. */
  private static final int MOST_THREADS = 256;

  private static final int KEEP_ALIVE_SECONDS = 10;

  /** The interval at which the running callback is checked while others wait. */
  private static final int LOOK_MILLIS = 5;

  /** The delay of a callback that causes a warning. */
  private static final int LONG_DELAY_MILLIS = 1000;

  /**
   * @param postedAt the value of {@link #checks} when the callback was posted
   */
  private record Posted(Runnable callback, long postedAt) {}

  /**
   * A callback that keeps running for this number of checks counts as blocked even if it does not
   * sleep.
   */
  private static final int PATIENT_LOOKS = LONG_DELAY_MILLIS / LOOK_MILLIS;

  private final String name;

  private final ThreadPoolExecutor threads;
  private final Object lock = new Object();

  /** Callbacks that have not begun. Guarded by the lock, like all fields below. */
  private final Deque<Posted> waiting = new ArrayDeque<>();

  /** The worker that takes the next callback; null if no callback waits or runs. */
  private @Nullable Worker turn;

  /**
   * The number of workers that have not ended. All but {@link #turn} are in their last callback.
   */
  private int workers;

  /**
   * Whether a check is scheduled. One is scheduled whenever a callback waits behind another one.
   */
  private boolean watched;

  /** Whether the last attempt to start a thread failed. */
  private boolean full;

  /** The number of checks so far. Unlike a clock, it stands still while the process is paused. */
  private long checks;

  /** Whether the warning about a long delay was logged. */
  private boolean warned;

  private boolean closed;

  CallbackThreads(String name) {
    this.name = name;
    threads =
        new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE, // The method start limits the workers.
            KEEP_ALIVE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            task -> {
              Thread thread = new Thread(task, name);
              thread.setDaemon(true);
              return thread;
            });
  }

  /** Posts a callback. After {@link #close} it runs at once on the calling thread. */
  @Override
  public void execute(Runnable callback) {
    synchronized (lock) {
      if (!closed) {
        waiting.add(new Posted(callback, checks));
        if (turn == null) {
          start();
        }
        if (!watched && othersWait()) {
          watched = true;
          scheduleBlockCheck(turn, 0, 0);
        }
        return;
      }
    }
    runSafely(callback);
  }

  private boolean othersWait() {
    return oldestWaiting() != null;
  }

  private @Nullable Posted oldestWaiting() {
    Posted batch = turn == null ? null : turn.batch();
    return batch != null ? batch : waiting.peek();
  }

  /** Lets another worker run the callbacks behind a blocked one, if a thread is available. */
  private void passTurn(Worker blocked) {
    Posted batch = blocked.batch();
    if (start() && batch != null) {
      waiting.addFirst(batch);
    }
  }

  /** Lets another worker take the next callback. Returns false if no thread is available. */
  private boolean start() {
    if (workers == MOST_THREADS) {
      reportFull(null);
      return false;
    }
    Worker next = new Worker();
    try {
      threads.execute(next);
    } catch (RejectedExecutionException | OutOfMemoryError noThread) {
      reportFull(noThread);
      return false;
    }
    turn = next;
    workers++;
    full = false;
    return true;
  }

  private void reportFull(@Nullable Throwable cause) {
    if (!full) {
      LOG.error("{}: {} threads are blocked in callbacks", name, workers, cause);
    }
    full = true; // the next check tries again
  }

  private void scheduleBlockCheck(@Nullable Worker seen, long progress, int looks) {
    CompletableFuture.delayedExecutor(LOOK_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
        .execute(
            () -> {
              warnOfLongDelay();
              checkForBlock(seen, progress, looks);
            });
  }

  /** Logs the stack of the running callback when another one has waited long for the first time. */
  private void warnOfLongDelay() {
    Thread running;
    synchronized (lock) {
      checks++;
      Posted oldest = oldestWaiting();
      long delayMillis = oldest == null ? 0 : (checks - oldest.postedAt()) * LOOK_MILLIS;
      running = turn == null ? null : turn.thread;
      if (warned || running == null || delayMillis < LONG_DELAY_MILLIS) {
        return;
      }
      warned = true;
    }
    Throwable stack = new Throwable("the callback that is running");
    stack.setStackTrace(running.getStackTrace());
    LOG.warn(
        "{}: slow callbacks have delayed the results of other calls for a second. Move I/O and long"
            + " computations out of callbacks and observers to an executor of your own, for example"
            + " with thenRunAsync(action, executor) instead of thenRun(action)."
            + " This warning appears only once",
        name,
        stack);
  }

  /**
   * Lets another worker take the next callbacks if the running callback is blocked.
   *
   * @param seen the worker that had the turn at the last check
   * @param progress its progress at that check
   * @param looks how many checks in a row found it without progress
   */
  private void checkForBlock(@Nullable Worker seen, long progress, int looks) {
    synchronized (lock) {
      watched = othersWait();
      if (!watched) {
        return;
      }
      Worker now = turn;
      boolean same = now != null && now == seen && now.progress() == progress;
      if (now == null) {
        start();
      } else if (same && (looks >= PATIENT_LOOKS || now.sleeps())) {
        passTurn(now);
      }
      scheduleBlockCheck(turn, turn == null ? 0 : turn.progress(), same ? looks + 1 : 0);
    }
  }

  /**
   * Waits until all posted callbacks have run. Callbacks that are posted later run on the calling
   * thread.
   *
   * @return false if a callback was still running after the timeout
   */
  boolean close(long timeout, TimeUnit unit) throws InterruptedException {
    long deadline = System.nanoTime() + unit.toNanos(timeout);
    synchronized (lock) {
      for (long left = unit.toNanos(timeout);
          turn != null && left > 0;
          left = deadline - System.nanoTime()) {
        TimeUnit.NANOSECONDS.timedWait(lock, left);
      }
      closed = true;
      if (turn != null) {
        return false; // idle threads end by themselves
      }
    }
    threads.shutdown();
    return threads.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  /**
   * Returns whether a future of the given executor may need one of these threads. That is the case
   * too if the last thread of that executor waits for such a future. Call this without the lock.
   */
  private boolean isNeededBy(@Nullable Executor completing) {
    List<CallbackThreads> seen = new ArrayList<>(List.of(this));
    Executor next = completing;
    while (next instanceof CallbackThreads other && !seen.contains(other)) {
      seen.add(other);
      next = other.awaitedByLastThread();
      if (next == null) {
        return false;
      }
    }
    return true; // An executor of another class may pass its tasks to these threads.
  }

  /** Returns the executor for which the last thread waits; null if no such thread waits. */
  private @Nullable Executor awaitedByLastThread() {
    synchronized (lock) {
      return turn != null && workers == MOST_THREADS ? turn.awaited : null;
    }
  }

  private void runSafely(Runnable callback) {
    try {
      callback.run();
    } catch (Throwable e) {
      LOG.error("a callback of {} failed", name, e);
    }
    OwnThreads.clearInterrupt();
  }

  /** Runs callbacks on one thread until none waits or another worker has the turn. */
  private final class Worker implements Runnable, OwnThreads.Waiter {
    /** The thread that runs this worker; null until it has begun. */
    private @Nullable Thread thread;

    private @Nullable Posted running;
    private int taken;

    /** The executor that completes the future for which this worker waits; else null. */
    private @Nullable Executor awaited;

    @Override
    public void run() {
      OwnThreads.adopt(this);
      for (Posted next = next(); next != null; next = next()) {
        runSafely(next.callback());
      }
    }

    private @Nullable Posted next() {
      synchronized (lock) {
        thread = Thread.currentThread();
        running = null;
        if (turn == this) {
          running = waiting.poll();
          taken++;
          if (running == null) {
            turn = null;
            lock.notifyAll();
          }
        }
        if (running == null) {
          workers--;
        }
        return running;
      }
    }

    /** Refuses a wait for a future if no other thread could complete the future meanwhile. */
    @Override
    public void beforeWait(@Nullable Executor completing) {
      synchronized (lock) {
        if (turn != this || workers < MOST_THREADS) {
          return;
        }
        awaited = completing;
      }
      if (isNeededBy(completing)) {
        throw new IllegalStateException(
            (MOST_THREADS - 1)
                + " callbacks are blocked, and this one would block the last thread that can"
                + " complete futures. Continue with thenCompose instead of join or get."
                + " The call that the callback waits for goes on, and may take effect");
      }
    }

    @Override
    public void afterWait() {
      synchronized (lock) {
        awaited = null;
      }
    }

    /**
     * Returns the batch that this worker runs, if some of its callbacks have not begun; else null.
     */
    @Nullable Posted batch() {
      return callback() instanceof CallbackBatch batch && batch.begun() < batch.size()
          ? running
          : null;
    }

    private @Nullable Runnable callback() {
      return running == null ? null : running.callback();
    }

    /** Returns a number that changes whenever a callback begins. */
    long progress() {
      return ((long) taken << 32) + (callback() instanceof CallbackBatch batch ? batch.begun() : 0);
    }

    /** Returns whether the thread of this worker is waiting or blocked at this moment. */
    boolean sleeps() {
      return thread != null && thread.getState() != Thread.State.RUNNABLE;
    }
  }
}
