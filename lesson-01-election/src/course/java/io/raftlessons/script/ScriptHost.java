package io.raftlessons.script;

import io.raftlessons.core.TestHost;
import io.raftlessons.wire.Envelope;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Runs the loops of a server until they are idle after each command. Timers expire and a slow disk
 * writes only when the script says so.
 */
final class ScriptHost extends TestHost {
  private final LongSupplier clock;
  private final Consumer<Envelope> send;
  private final Runnable task;
  private boolean slowDisk;

  /**
   * Creates a host for one server.
   *
   * @param clock returns the time in nanoseconds, which is the same for all servers
   * @param send receives the messages that this server sends
   * @param task is called before each task of a loop
   */
  ScriptHost(LongSupplier clock, RandomGenerator random, Consumer<Envelope> send, Runnable task) {
    super(random);
    this.clock = clock;
    this.send = send;
    this.task = task;
  }

  @Override
  protected long now() {
    return clock.getAsLong();
  }

  @Override
  protected void send(Envelope message) {
    send.accept(message);
  }

  /**
   * Runs all loops until they are idle, except the loop of a slow disk. Each loop runs until it is
   * idle before the next one starts. So a later lesson can add a loop without changing the order of
   * events in the others.
   */
  void settle() {
    boolean worked = true;
    while (worked) {
      worked = false;
      for (Loop loop : List.copyOf(loops.values())) {
        while (!(slowDisk && loop == io()) && work(loop)) {
          worked = true;
        }
      }
    }
  }

  private boolean work(Loop loop) {
    task.run();
    return loop.work();
  }

  /** Sets whether writes wait for {@link #sync}. */
  void slowDisk(boolean slow) {
    slowDisk = slow;
    settle();
  }

  /** Completes the next write of a slow disk. Returns false if there is no such write. */
  boolean sync() {
    boolean worked = work(io());
    settle();
    return worked;
  }

  /** Returns when the next timer of a loop is due, or {@link Long#MAX_VALUE} if none waits. */
  long nextAlarm() {
    long next = Long.MAX_VALUE;
    for (Loop loop : loops.values()) {
      next = Math.min(next, loop.nextAlarm());
    }
    return next;
  }

  /** Runs the timers that are due. */
  void runTimers() {
    for (Loop loop : List.copyOf(loops.values())) {
      boolean expired = true;
      while (expired) {
        task.run();
        expired = loop.ring();
      }
    }
    settle();
  }

  void deliver(Envelope message) {
    arrive(message);
    settle();
  }
}
