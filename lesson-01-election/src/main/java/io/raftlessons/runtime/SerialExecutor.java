package io.raftlessons.runtime;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs tasks on another executor, one at a time and in the order in which they were posted, even if
 * that executor has several threads. A task that blocks delays only the tasks of this object.
 *
 * @hidden
 */
@Internal
public final class SerialExecutor implements Executor {
  private final Executor executor;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

  /**
   * How many tasks may run: the executor has called {@link #runDue} for them, and they have not
   * ended.
   */
  private final AtomicInteger due = new AtomicInteger();

  public SerialExecutor(Executor executor) {
    this.executor = executor;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    executor.execute(this::runDue);
  }

  /**
   * Allows one more task to run. If another thread is running a task, that thread also runs this
   * one.
   */
  private void runDue() {
    if (due.getAndIncrement() == 0) {
      runAll();
    }
  }

  private void runAll() {
    boolean more = true;
    while (more) {
      boolean returned = false;
      try {
        tasks.remove().run();
        returned = true;
      } finally {
        OwnThreads.clearInterrupt();
        more = due.decrementAndGet() > 0;
        if (more && !returned) {
          executor.execute(this::runAll); // the exception ends this loop, not the other tasks
        }
      }
    }
  }
}
