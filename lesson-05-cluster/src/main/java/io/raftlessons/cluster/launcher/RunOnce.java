package io.raftlessons.cluster.launcher;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs a task on the first thread that calls {@link #run}. All other callers wait until the task
 * has ended. No thread holds a lock meanwhile. Thread-safe.
 */
final class RunOnce implements Runnable {
  private final Runnable task;
  private final AtomicBoolean begun = new AtomicBoolean();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  RunOnce(Runnable task) {
    this.task = task;
  }

  @Override
  public void run() {
    if (begun.getAndSet(true)) {
      ended.join();
      return;
    }
    try {
      task.run();
    } finally {
      ended.complete(null);
    }
  }
}
