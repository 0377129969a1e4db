package io.raftlessons.cluster.node;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a process whose stop runs out of time, and logs what the stop was waiting for. Only the
 * whole stop has a limit, so a slow step may use the time that the other steps have saved.
 */
final class StopWatchdog {
  private static final Logger log = LoggerFactory.getLogger(StopWatchdog.class);

  private final Duration limit;
  private final Consumer<String> observer;
  private final Runnable halt;

  /** The present step of the stop. The watchdog's thread reads it. */
  private volatile String step = "beginning to stop";

  /**
   * @param observer receives each step
   * @param halt ends the process at once
   */
  StopWatchdog(Duration limit, Consumer<String> observer, Runnable halt) {
    this.limit = limit;
    this.observer = observer;
    this.halt = halt;
  }

  /**
   * Notes that the stop begins a step.
   *
   * @param name continues the sentence "The node is ..."
   */
  void begin(String name) {
    step = name;
    observer.accept(name);
  }

  /** Runs a stop on this thread, while another thread watches the time. */
  void watch(Runnable stop) {
    Thread stopping = Thread.currentThread();
    CountDownLatch ended = new CountDownLatch(1);
    Daemons.start(
        () -> {
          if (!Uninterruptibles.awaitUninterruptibly(ended, limit)) {
            giveUp(stopping);
          }
        },
        "stop-watchdog");
    stop.run();
    ended.countDown();
  }

  private void giveUp(Thread stopping) {
    try {
      Exception where = new Exception("the stack of the thread that stops the node");
      where.setStackTrace(stopping.getStackTrace());
      log.error("the stop hangs", where);
      // Log this after the stack trace, because users look at the last line.
      log.error(
          "this node did not stop within {} ms: it is still {}. It ends now, and no acknowledged write is lost",
          limit.toMillis(),
          step);
      OutputQueue.drainStandardStreams(); // A halt does not wait for the output's thread.
    } finally {
      halt.run();
    }
  }
}
