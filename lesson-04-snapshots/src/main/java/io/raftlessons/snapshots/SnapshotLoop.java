package io.raftlessons.snapshots;

import io.raftlessons.runtime.EventLoop;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The loop that uses the snapshot store. One task may overtake the others, so that a state machine
 * that stands still for its view does not also wait for the chunks of other snapshots.
 */
final class SnapshotLoop implements EventLoop {
  private final EventLoop loop;

  /** The task that runs before the next other one; null if there is none. */
  private final AtomicReference<@Nullable Runnable> urgent = new AtomicReference<>();

  SnapshotLoop(EventLoop loop) {
    this.loop = loop;
  }

  /**
   * Runs a task as soon as the running one has ended. The task never runs if this method throws an
   * exception. Only one such task may wait at a time.
   */
  void executeFirst(Runnable task) {
    urgent.set(task);
    try {
      loop.execute(this::runUrgent);
    } catch (Throwable notPosted) {
      if (urgent.compareAndSet(task, null)) { // Otherwise an earlier task has taken it.
        throw notPosted;
      }
    }
  }

  private void runUrgent() {
    Runnable task = urgent.getAndSet(null);
    if (task != null) {
      task.run();
    }
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(
        () -> {
          try {
            runUrgent();
          } finally {
            task.run(); // A caller or a shutdown may wait for this task.
          }
        });
  }

  @Override
  public long now() {
    return loop.now();
  }

  @Override
  public Timer schedule(long delayNanos, Runnable task) {
    return loop.schedule(delayNanos, task);
  }

  @Override
  public boolean inLoop() {
    return loop.inLoop();
  }

  @Override
  public Timer whenClosed(Runnable task) {
    return loop.whenClosed(task);
  }
}
