package io.raftlessons.testing;

import io.raftlessons.core.StepObserver;
import io.raftlessons.sim.SimHost;
import java.time.Duration;
import java.util.Objects;

/**
 * Runs tasks in the virtual time of one server of a {@link SimulatedGroup}. The timer dies with its
 * server: no task runs after a crash, and the next start gets a new timer. Not thread-safe.
 */
public final class SimulatedTimer {
  /** The simulator shortens a very long delay, so a longer one is split into parts. */
  private static final Duration LONGEST_PART = Duration.ofHours(1);

  private final SimHost host;
  private final StepObserver observer;

  SimulatedTimer(SimHost host, StepObserver observer) {
    this.host = host;
    this.observer = observer;
  }

  /**
   * Runs a task once, after a delay on the server's clock. The task runs among the callbacks of the
   * server's futures, and may schedule itself again. If the task throws, the method that is running
   * the group throws an {@link AssertionError} with the seed.
   *
   * @param delay zero or less means as soon as possible
   */
  public void schedule(Duration delay, Runnable task) {
    Objects.requireNonNull(task, "task");
    if (delay.compareTo(LONGEST_PART) > 0) {
      schedule(LONGEST_PART, () -> schedule(delay.minus(LONGEST_PART), task));
    } else {
      host.loop("callbacks").schedule(delay.toNanos(), () -> run(task));
    }
  }

  private void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      observer.failed(e);
    }
  }
}
