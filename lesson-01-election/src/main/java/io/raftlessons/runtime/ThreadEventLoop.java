package io.raftlessons.runtime;

import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An event loop on one daemon thread. Posting appends to a lock-free queue and wakes the thread
 * only if it sleeps. Many tasks do not delay the timers, and many timers do not delay the tasks.
 *
 * @hidden
 */
@Internal
public final class ThreadEventLoop implements EventLoop, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ThreadEventLoop.class);

  /** How many tasks may run before the timers and the sockets are checked again. */
  private static final int TASKS_PER_ROUND = 64;

  /** How many cancelled timers are kept before they are removed from the queue. */
  private static final int CANCELLED_KEPT = 64;

  /** How long a close waits for the last task. A task that takes longer still runs to its end. */
  private static final long CLOSE_WAIT_MILLIS = TimeUnit.SECONDS.toMillis(5);

  /** How the thread waits for its next task. While it waits, events of sockets may arrive. */
  interface Waiter {
    /** Waits for a {@link #wake} or an event, at most this long. With 0, only looks for events. */
    void await(long nanos);

    /** Ends the current {@link #await}, or else the next one. May be called from any thread. */
    void wake(Thread waiting);

    /** Passes a task for each event of the last {@link #await} to the runner. */
    default void runEvents(Consumer<Runnable> runner) {}
  }

  private static final class Parking implements Waiter {
    @Override
    public void await(long nanos) {
      LockSupport.parkNanos(this, nanos);
    }

    @Override
    public void wake(Thread waiting) {
      LockSupport.unpark(waiting);
    }
  }

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final PriorityQueue<Waiting> timers = new PriorityQueue<>(Waiting::compare);
  private final Queue<Waiting> whenClosed = new ConcurrentLinkedQueue<>();
  private final AtomicInteger cancelled = new AtomicInteger();
  private final AtomicBoolean asleep = new AtomicBoolean();
  private final Consumer<Throwable> failed;
  private final Waiter waiter;
  private final Consumer<Runnable> runner = this::runSafely;
  private final Thread thread;
  private long sequence;
  private volatile boolean closed;

  /** Whether the last task has ended. After that the {@link #whenClosed} tasks run at once. */
  private volatile boolean ended;

  /** Whether a task of {@link #executeUnawaited} is running. */
  private volatile boolean unawaited;

  /** Creates a loop that logs exceptions of its tasks. */
  public ThreadEventLoop(String name) {
    this(name, new Parking());
  }

  ThreadEventLoop(String name, Waiter waiter) {
    this(name, e -> LOG.error("a task of loop {} failed", name, e), waiter);
  }

  /**
   * @param name the thread's name
   * @param failed called on the loop with anything that a task throws; the loop then continues
   */
  public ThreadEventLoop(String name, Consumer<Throwable> failed) {
    this(name, failed, new Parking());
  }

  private ThreadEventLoop(String name, Consumer<Throwable> failed, Waiter waiter) {
    this.failed = failed;
    this.waiter = waiter;
    thread = new Thread(this::run, name);
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public long now() {
    return System.nanoTime();
  }

  @Override
  public void execute(Runnable task) {
    offer(task);
  }

  @Override
  public void executeUnawaited(Runnable task) {
    execute(
        () -> {
          unawaited = true; // first, so that a close either sees this flag or prevents the task
          try {
            if (!closed) {
              task.run();
            }
          } finally {
            unawaited = false;
          }
        });
  }

  /** Posts a task. Returns false if the loop is closed. */
  boolean offer(Runnable task) {
    if (closed) {
      return false;
    }
    tasks.add(task);
    wake();
    return true;
  }

  @Override
  public Timer schedule(long delayNanos, Runnable task) {
    long delay = Math.min(Math.max(delayNanos, 0), Long.MAX_VALUE / 2);
    Waiting timer = new Waiting(now() + delay, task);
    if (inLoop()) {
      add(timer);
    } else {
      execute(() -> add(timer));
    }
    return timer;
  }

  @Override
  public boolean inLoop() {
    return Thread.currentThread() == thread;
  }

  /** {@inheritDoc} If the thread ends for any other reason, the loop counts as closed, too. */
  @Override
  public Timer whenClosed(Runnable task) {
    Waiting waiting = new Waiting(0, task);
    whenClosed.add(waiting);
    if (ended) {
      runWhenClosed();
    }
    return () -> {
      waiting.take();
      whenClosed.remove(waiting);
    };
  }

  private void runWhenClosed() {
    for (Waiting next = whenClosed.poll(); next != null; next = whenClosed.poll()) {
      Runnable task = next.take();
      if (task != null) {
        runSafely(task);
      }
    }
  }

  /**
   * Lets the running task finish and drops all others. Waits at most 5 seconds for that task, or
   * not at all if called on the loop itself or if the task is {@linkplain #executeUnawaited
   * unawaited}. Idempotent.
   */
  @Override
  public void close() {
    closed = true;
    wake();
    if (!unawaited) {
      awaitEnd(CLOSE_WAIT_MILLIS);
    }
  }

  /** Waits for the end of the thread, unless that thread is the caller. */
  void awaitEnd(long millis) {
    if (inLoop()) {
      return;
    }
    try {
      thread.join(millis);
      if (thread.isAlive()) {
        LOG.warn("loop {} is still busy with its last task", thread.getName());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    OwnThreads.adopt();
    try {
      while (!closed) {
        runDueTimers();
        runTasks();
        sleep();
        waiter.runEvents(runner);
      }
    } finally {
      closed = true;
      tasks.clear();
      timers.clear();
      ended = true;
      runWhenClosed();
    }
  }

  /**
   * Runs the timers that are due. Reads the clock only once, so that a timer that sets itself again
   * cannot starve the tasks.
   */
  private void runDueTimers() {
    long now = now();
    for (Waiting next = timers.peek();
        next != null && next.at - now <= 0 && !closed;
        next = timers.peek()) {
      timers.remove();
      Runnable task = next.take();
      if (task == null) {
        cancelled.decrementAndGet();
      } else {
        runSafely(task);
      }
    }
  }

  private void runTasks() {
    for (int i = 0; i < TASKS_PER_ROUND && !closed; i++) {
      Runnable task = tasks.poll();
      if (task == null) {
        return;
      }
      runSafely(task);
    }
  }

  private void sleep() {
    if (!tasks.isEmpty()) {
      waiter.await(0);
      return;
    }
    asleep.set(true);
    Waiting next = timers.peek();
    if (tasks.isEmpty() && !closed) {
      waiter.await(next == null ? Long.MAX_VALUE / 2 : Math.max(0, next.at - now()));
    }
    asleep.set(false);
    // An interrupt from another thread would turn every later park into a busy wait.
    Thread.interrupted();
  }

  private void wake() {
    if (asleep.get() && asleep.compareAndSet(true, false)) {
      waiter.wake(thread);
    }
  }

  private void runSafely(Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      report(e);
    }
    OwnThreads.clearInterrupt();
  }

  /**
   * Reports what a task threw. Nothing may be thrown from here, or the thread would end. When
   * memory runs out, the handler throws, too, often the same object that it received, and so may
   * the logger.
   */
  private void report(Throwable failure) {
    try {
      failed.accept(failure);
    } catch (Throwable ofHandler) {
      try {
        LOG.error("the failure handler of loop {} failed", thread.getName(), ofHandler);
        LOG.error("it was called because of", failure);
      } catch (Throwable ofLog) {
        // Nothing is left that could report this. The loop must still run the tasks that stop the
        // server.
      }
    }
  }

  private void add(Waiting timer) {
    timer.sequence = ++sequence;
    timers.add(timer);
    int dead = cancelled.get();
    if (dead > CANCELLED_KEPT && dead > timers.size() / 2) {
      int before = timers.size();
      timers.removeIf(Waiting::isCancelled);
      cancelled.addAndGet(timers.size() - before);
    }
  }

  private final class Waiting implements Timer {
    private final long at;
    private final AtomicReference<@Nullable Runnable> task;
    private long sequence;

    Waiting(long at, Runnable task) {
      this.at = at;
      this.task = new AtomicReference<>(task);
    }

    /**
     * Orders timers by time, then by the order in which they were set. Compares differences,
     * because the clock may overflow.
     */
    static int compare(Waiting one, Waiting other) {
      long difference = one.at - other.at;
      return difference == 0 ? Long.compare(one.sequence, other.sequence) : Long.signum(difference);
    }

    @Nullable Runnable take() {
      return task.getAndSet(null);
    }

    boolean isCancelled() {
      return task.get() == null;
    }

    @Override
    public void cancel() {
      if (take() != null) {
        cancelled.incrementAndGet();
      }
    }
  }
}
