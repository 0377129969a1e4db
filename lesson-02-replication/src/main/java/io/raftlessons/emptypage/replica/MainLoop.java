package io.raftlessons.emptypage.replica;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs all work of a server of type S on one thread, so Raft needs no lock. */
public final class MainLoop<S> {
  private final BlockingQueue<Consumer<S>> inbox = new ArrayBlockingQueue<>(1_024);
  private final long tickNanos;

  public MainLoop(Duration tickLength) {
    tickNanos = tickLength.toNanos();
  }

  /** Adds a task from any thread. A full inbox drops the task, as a network drops a packet. */
  public void offer(Consumer<S> task) {
    inbox.offer(task);
  }

  /** Adds a task from any thread. Returns false if the inbox is full, so the task never runs. */
  public boolean tryOffer(Consumer<S> task) {
    return inbox.offer(task);
  }

  /** Runs batches of tasks, each followed by a flush, until an exception ends the loop. */
  public void run(S server, Runnable tick, Runnable flush) throws InterruptedException {
    long nextTick = System.nanoTime();
    while (true) {
      for (Consumer<S> task : takeBatch(nextTick)) {
        task.accept(server);
      }
      if (System.nanoTime() - nextTick >= 0) {
        tick.run();
        nextTick = System.nanoTime() + tickNanos; // skips the ticks that a pause has missed
      }
      flush.run();
    }
  }

  /** Returns all waiting tasks. If none waits, waits for one until the deadline. */
  private List<Consumer<S>> takeBatch(long deadline) throws InterruptedException {
    List<Consumer<S>> batch = new ArrayList<>();
    Consumer<S> first = inbox.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    if (first != null) {
      batch.add(first);
      inbox.drainTo(batch);
    }
    return batch;
  }
}
