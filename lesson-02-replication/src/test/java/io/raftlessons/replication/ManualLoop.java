package io.raftlessons.replication;

import io.raftlessons.runtime.EventLoop;
import java.util.ArrayDeque;
import java.util.Deque;

/** A loop without timers, whose tasks run only when the test runs them. */
final class ManualLoop implements EventLoop {
  private final Deque<Runnable> tasks = new ArrayDeque<>();

  /** The time in nanoseconds, which only the test changes. */
  long now;

  @Override
  public long now() {
    return now;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
  }

  @Override
  public Timer schedule(long delayNanos, Runnable task) {
    throw new UnsupportedOperationException("no clock");
  }

  /** Runs one task. Returns false if there was none. */
  boolean runOne() {
    Runnable task = tasks.poll();
    if (task == null) {
      return false;
    }
    task.run();
    return true;
  }

  void runAll() {
    while (runOne()) {}
  }
}
