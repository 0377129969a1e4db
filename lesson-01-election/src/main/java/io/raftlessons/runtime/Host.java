package io.raftlessons.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.slf4j.LoggerFactory;

/**
 * The environment of a server. A real host has real parts only, a simulated one simulated parts
 * only. A server reaches the outside world only through its host, so a simulated run depends on
 * nothing but its seed.
 */
public interface Host {
  /**
   * Returns the loop with this name ("raft", "io", "apply", ...). Each call with the same name
   * returns the same loop.
   */
  EventLoop loop(String name);

  Transport transport();

  Disk disk();

  /** Returns the source of this server's random numbers. Only the raft loop uses it. */
  RandomGenerator random();

  /**
   * Returns the wall-clock time in milliseconds. The wall clock may jump, so its time is used only
   * for log time.
   */
  long wallClockMillis();

  /**
   * Returns the executor for callbacks of futures that users received. While the server runs, a
   * callback never runs inside the task that posts it. A callback may wait for another future of
   * the same server only if the executor can run other callbacks meanwhile, as the one of {@link
   * RealHost} can.
   */
  Executor callbacks();

  /**
   * Returns the executor for the calls of observers. By default, these calls keep their place among
   * the {@link #callbacks}. A host that wraps another host should return the executor of that host.
   */
  default Executor observerCallbacks() {
    return callbacks();
  }

  /**
   * Called on the raft loop when a server of this host has stopped by itself. By default, the host
   * logs the cause under the name of its class.
   */
  default void serverFailed(String id, Throwable cause) {
    LoggerFactory.getLogger(getClass())
        .error(
            "server {} has stopped by itself: {}. Shut the server down and keep its data. Fix the"
                + " cause before you start it again",
            id,
            cause.toString(),
            cause);
  }

  /**
   * Runs a task after a delay, even if the loops have ended. A shutdown then fails instead of
   * waiting for them forever. By default, the task runs on a new thread. A host may drop the task
   * if its loops never end, or if they implement {@link EventLoop#whenClosed}.
   */
  default void scheduleWatchdog(long delayNanos, Runnable task) {
    // The common pool may have only one thread, and a task of the program may block that thread.
    Executor newThread = Thread.ofPlatform().name("raft-watchdog").daemon()::start;
    CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS, newThread).execute(task);
  }
}
