package io.raftlessons.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs callbacks on the raft loop, in the order in which they were posted. A callback never runs
 * inside the task that posts it. So it cannot enter a server in the middle of a step, and a chain
 * of callbacks does not grow the stack.
 */
final class DirectCallbacks implements Executor {
  private static final Logger LOG = LoggerFactory.getLogger(DirectCallbacks.class);

  private final EventLoop raft;
  private final Executor afterClose;
  private final Object lock = new Object();

  /** Callbacks that have not begun. If there are any, the loop has a timer that will run them. */
  private List<Runnable> waiting = new ArrayList<>();

  /** Whether the loop is closed. Guarded by the lock, like {@link #waiting}. */
  private boolean closed;

  /**
   * @param afterClose runs the callbacks when the loop is closed, so that every future completes
   */
  DirectCallbacks(EventLoop raft, Executor afterClose) {
    this.raft = raft;
    this.afterClose = afterClose;
    raft.whenClosed(this::handOver);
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
    for (Runnable callback : take()) {
      try {
        callback.run();
      } catch (Throwable e) {
        LOG.error("a callback on the raft loop failed", e);
      }
    }
  }

  private List<Runnable> take() {
    synchronized (lock) {
      List<Runnable> taken = waiting;
      waiting = new ArrayList<>();
      return taken;
    }
  }

  private void handOver() {
    synchronized (lock) {
      closed = true;
      take().forEach(afterClose::execute); // with the lock, so that no later callback overtakes
    }
  }
}
