package io.raftlessons.runtime;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Callbacks that are posted to {@link Host#callbacks} together. Each runs once, in order, even if
 * an earlier one throws. If one blocks, another thread may run the same batch; it continues with
 * the next callback.
 *
 * @hidden
 */
@Internal
public final class CallbackBatch implements Runnable {
  private final List<Runnable> callbacks;
  private final AtomicInteger next = new AtomicInteger();

  public CallbackBatch(List<Runnable> callbacks) {
    this.callbacks = callbacks;
  }

  int size() {
    return callbacks.size();
  }

  /** Returns how many callbacks have begun, including those that have ended. */
  int begun() {
    return Math.min(next.get(), callbacks.size());
  }

  @Override
  public void run() {
    for (int i = next.getAndIncrement(); i < callbacks.size(); i = next.getAndIncrement()) {
      boolean returned = false;
      try {
        callbacks.get(i).run();
        returned = true;
      } finally {
        OwnThreads.clearInterrupt();
        if (!returned) {
          run();
        }
      }
    }
  }
}
