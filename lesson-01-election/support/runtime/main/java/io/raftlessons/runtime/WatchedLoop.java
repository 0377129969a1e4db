package io.raftlessons.runtime;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An event loop that logs the stack of a task that holds it for too long, at most once a minute. A
 * task costs only two writes of a counter, which another thread checks ten times a second.
 */
final class WatchedLoop implements EventLoop {
  private static final Logger LOG = LoggerFactory.getLogger(WatchedLoop.class);
  private static final long CHECK_MILLIS = 100;

  /** A task that takes longer than this time is logged. */
  private static final long LIMIT_MILLIS = 200;

  private final EventLoop loop;
  private final EventLoop watcher;
  private final RareEvent warning = new RareEvent();

  /** Counts the starts and the ends of tasks, so it is odd while a task runs. */
  private final AtomicLong startsAndEnds = new AtomicLong();

  /** The thread of the loop; null until the loop has run its first task. */
  private volatile @Nullable Thread thread;

  /**
   * @param watcher a loop on another thread, which runs the checks until it is closed
   */
  WatchedLoop(EventLoop loop, EventLoop watcher) {
    this.loop = loop;
    this.watcher = watcher;
    loop.execute(() -> thread = Thread.currentThread());
    watcher.execute(() -> check(0, 0));
  }

  @Override
  public long now() {
    return loop.now();
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(() -> run(task));
  }

  @Override
  public Timer schedule(long delayNanos, Runnable task) {
    return loop.schedule(delayNanos, () -> run(task));
  }

  @Override
  public boolean inLoop() {
    return loop.inLoop();
  }

  @Override
  public Timer whenClosed(Runnable task) {
    return loop.whenClosed(task);
  }

  private void run(Runnable task) {
    long before = startsAndEnds.getPlain();
    startsAndEnds.setOpaque(before + 1);
    try {
      task.run();
    } finally {
      startsAndEnds.setOpaque(before + 2);
    }
  }

  /**
   * Logs the running task if earlier checks found the same one. Counting checks instead of reading
   * the clock keeps a pause of the whole process from looking like a long task.
   *
   * @param seen the counter at the previous check
   * @param millis for how long the counter had been unchanged at the previous check
   */
  private void check(long seen, long millis) {
    long count = startsAndEnds.getOpaque();
    long held = count == seen && count % 2 == 1 ? millis + CHECK_MILLIS : 0;
    watcher.schedule(TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS), () -> check(count, held));
    Thread holder = thread;
    if (held >= LIMIT_MILLIS && holder != null && warning.isDue()) {
      Exception stack = new Exception("the stack of thread " + holder.getName());
      stack.setStackTrace(holder.getStackTrace());
      LOG.warn(
          "a task has held the raft loop on thread {} for more than {} ms, and the server handles"
              + " no message meanwhile. Move slow code out of the state machine and the callbacks,"
              + " or do not use the direct mode",
          holder.getName(),
          held,
          stack);
    }
  }
}
