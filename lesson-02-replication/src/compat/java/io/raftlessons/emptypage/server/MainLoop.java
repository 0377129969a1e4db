package io.raftlessons.emptypage.server;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs all work of a server of type S on one thread, so Raft needs no lock.
 *
 * @deprecated use {@link io.raftlessons.emptypage.replica.MainLoop}
 */
@Deprecated
public final class MainLoop<S> {
  private static final long TICK_NANOS = Math.max(1, Integer.getInteger("tick", 10)) * 1_000_000L;

  private final BlockingQueue<Consumer<S>> inbox = new ArrayBlockingQueue<>(1_024);

  /** Adds a task from any thread. A full inbox drops the task, as a network drops a packet. */
  public void offer(Consumer<S> task) {
    inbox.offer(task);
  }

  /** Runs tasks and ticks until one of them throws an exception. */
  public void run(S server, Runnable tick) throws InterruptedException {
    long nextTick = System.nanoTime();
    while (true) {
      Consumer<S> task = inbox.poll(nextTick - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (task != null) {
        task.accept(server);
      }
      if (System.nanoTime() - nextTick >= 0) {
        tick.run();
        nextTick = System.nanoTime() + TICK_NANOS; // skips the ticks that a pause has missed
      }
    }
  }
}
