package io.raftlessons.runtime;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The apply loop of the direct mode. Its tasks run on the raft loop. Only a task that may block,
 * such as the restore of a snapshot, runs on another thread. The later tasks wait for its end,
 * while the raft loop continues to handle messages.
 */
final class DirectApplyLoop implements EventLoop {
  private final EventLoop raft;
  private final EventLoop blocking;

  /** The tasks that wait behind a blocking one. Used only on the raft loop. */
  private final Queue<Runnable> waiting = new ArrayDeque<>();

  /** Whether a blocking task is running. Used only on the raft loop. */
  private boolean blocked;

  /**
   * @param blocking runs the tasks of {@link #executeBlocking}
   */
  DirectApplyLoop(EventLoop raft, EventLoop blocking) {
    this.raft = raft;
    this.blocking = blocking;
  }

  @Override
  public long now() {
    return raft.now();
  }

  @Override
  public void execute(Runnable task) {
    raft.execute(() -> runInOrder(task));
  }

  @Override
  public void executeBlocking(Runnable task) {
    execute(
        () -> {
          blocking.execute(() -> runBlocking(task));
          blocked = true;
        });
  }

  @Override
  public Timer schedule(long delayNanos, Runnable task) {
    AtomicBoolean cancelled = new AtomicBoolean(); // A timer that is due may still have to wait.
    Runnable unlessCancelled =
        () -> {
          if (!cancelled.get()) {
            task.run();
          }
        };
    Timer timer = raft.schedule(delayNanos, () -> runInOrder(unlessCancelled));
    return () -> {
      cancelled.set(true);
      timer.cancel();
    };
  }

  @Override
  public boolean inLoop() {
    return raft.inLoop() || blocking.inLoop();
  }

  @Override
  public Timer whenClosed(Runnable task) {
    return blocking.whenClosed(task); // The host closes that loop after the raft loop.
  }

  private void runInOrder(Runnable task) {
    if (blocked || !waiting.isEmpty()) {
      waiting.add(task);
    } else {
      task.run();
    }
  }

  private void runBlocking(Runnable task) {
    try {
      task.run();
    } finally {
      raft.execute(
          () -> {
            blocked = false;
            runWaiting();
          });
    }
  }

  private void runWaiting() {
    if (!blocked && !waiting.isEmpty()) {
      raft.execute(this::runWaiting); // first, because the task may throw
      waiting.remove().run();
    }
  }
}
