package io.raftlessons.runtime;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs callbacks on the raft loop, in the order in which they were posted. A callback never runs
 * inside the task that posts it. So it cannot enter a server in the middle of a step, and a chain
 * of callbacks does not grow the stack. When callbacks have held the loop for the time of {@link
 * #limit}, the remaining ones wait until the loop has handled its messages and timers.
 */
final class DirectCallbacks implements Executor {
  private static final Logger LOG = LoggerFactory.getLogger(DirectCallbacks.class);

  private final EventLoop raft;
  private final Executor afterClose;
  private final Object lock = new Object();

  /** Callbacks that have not begun. If there are any, the loop has a timer that will run them. */
  private Deque<Runnable> waiting = new ArrayDeque<>();

  /** Whether the loop is closed. Guarded by the lock, like {@link #waiting}. */
  private boolean closed;

  /** Nanoseconds after which no further callback begins in the same task of the loop. */
  private volatile long limitNanos = Long.MAX_VALUE;

  /**
   * @param afterClose runs the callbacks when the loop is closed, so that every future completes
   */
  DirectCallbacks(EventLoop raft, Executor afterClose) {
    this.raft = raft;
    this.afterClose = afterClose;
    raft.whenClosed(this::handOver);
  }

  /** Sets for how many nanoseconds callbacks may hold the loop at a time. */
  void limit(long nanos) {
    limitNanos = nanos;
  }

  @Override
  public void execute(Runnable callback) {
    synchronized (lock) {
      if (!closed) {
        if (waiting.isEmpty()) {
          // Unlike a task, a timer lets the thread of a transport read its sockets first. Otherwise
          // a callback that repeats a refused call would keep all messages from the server.
          raft.schedule(0, this::runWaiting);
        }
        waiting.add(callback);
        return;
      }
    }
    afterClose.execute(callback);
  }

  private void runWaiting() {
    Deque<Runnable> taken = take();
    long start = raft.now();
    while (!taken.isEmpty()) {
      runFirst(taken);
      if (!taken.isEmpty() && raft.now() - start >= limitNanos) {
        putBack(taken);
        return;
      }
    }
  }

  /** Runs one callback. A batch stays in the queue until all of its callbacks have run. */
  private static void runFirst(Deque<Runnable> callbacks) {
    try {
      if (!(callbacks.getFirst() instanceof CallbackBatch batch)) {
        callbacks.removeFirst().run();
      } else if (!batch.runNext()) {
        callbacks.removeFirst();
      }
    } catch (Throwable e) {
      LOG.error("a callback on the raft loop failed", e);
    }
    OwnThreads.clearInterrupt();
  }

  /** Lets callbacks wait again, in front of those that were posted in the meantime. */
  private void putBack(Deque<Runnable> rest) {
    synchronized (lock) {
      if (waiting.isEmpty()) {
        raft.schedule(0, this::runWaiting);
      }
      rest.addAll(waiting);
      waiting = rest;
    }
  }

  private Deque<Runnable> take() {
    synchronized (lock) {
      Deque<Runnable> taken = waiting;
      waiting = new ArrayDeque<>();
      return taken;
    }
  }

  private void handOver() {
    while (true) {
      Deque<Runnable> taken;
      synchronized (lock) {
        taken = take();
        if (taken.isEmpty()) {
          closed = true; // Until now later callbacks were queued, so that none overtakes.
          return;
        }
      }
      // Without the lock, because a closed executor runs the callbacks on this thread.
      taken.forEach(afterClose::execute);
    }
  }
}
