package io.raftlessons.cluster.node;

import java.lang.management.ManagementFactory;
import java.lang.management.MonitorInfo;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows in which step of its start a node is, and explains a start that takes too long. Takes no
 * lock, so it also works if the node is in a deadlock. Thread-safe.
 */
public final class StartProgress {
  /** Time between two checks whether the node is ready. */
  private static final long POLL_MILLIS = 200;

  private static final Logger log = LoggerFactory.getLogger(StartProgress.class);

  /** Returns the present step; empty if the node is ready. */
  private volatile Supplier<Optional<String>> step = () -> Optional.of("reading its settings");

  /** Whether the present step waits for other nodes, so that no thread of this one is to blame. */
  private volatile boolean awaitsOthers;

  /**
   * Notes that the node begins a step.
   *
   * @param name continues the sentence "The node is ..."
   */
  public void begin(String name) {
    awaitsOthers = false;
    step = () -> Optional.of(name);
  }

  /** Works like {@link #begin}, for a step that only other nodes can end. */
  public void awaitOthers(String name) {
    awaitsOthers = true;
    step = () -> Optional.of(name);
  }

  /**
   * Notes that the node has finished its own steps.
   *
   * @param notReady returns why the node cannot serve clients yet; empty if it can
   */
  void awaitCluster(Supplier<Optional<String>> notReady) {
    step = () -> notReady.get().map(why -> "waiting for the cluster (" + why + ")");
  }

  /** Notes that the node has ended, so that no start remains to be explained. */
  public void end() {
    step = Optional::empty;
  }

  /** Returns the present step; empty if the node is ready. */
  Optional<String> step() {
    return step.get();
  }

  /**
   * Logs the step, unless the node is ready, and returns it. Adds the stacks of all threads, unless
   * the node waits for others: the stacks would only bury the reason.
   */
  Optional<String> explain() {
    Optional<String> now = step();
    if (now.isPresent() && awaitsOthers) {
      log.warn("this node is not ready in time: it is {}", now.get());
    } else if (now.isPresent()) {
      log.warn("this node is not ready in time: it is {}. The stacks of its threads:", now.get());
      for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(true, false)) {
        log.warn("thread \"{}\"", thread.getThreadName(), new Stack(thread));
      }
    }
    return now;
  }

  /** Explains the start once, unless the node gets ready within the limit. Does not block. */
  public void explainAfter(Duration limit) {
    long deadline = System.nanoTime() + limit.toNanos();
    Daemons.start(() -> watch(deadline), "start-progress");
  }

  private void watch(long deadline) {
    try {
      while (step().isPresent()) {
        if (System.nanoTime() - deadline >= 0) {
          explain();
          return;
        }
        Thread.sleep(POLL_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** The stack of a thread, as an exception: the log escapes the line breaks of all other text. */
  private static final class Stack extends Exception {
    private static final long serialVersionUID = 1;

    Stack(ThreadInfo thread) {
      super(state(thread));
      setStackTrace(thread.getStackTrace());
    }

    private static String state(ThreadInfo thread) {
      StringBuilder text = new StringBuilder(thread.getThreadState().name());
      if (thread.getLockName() != null) {
        text.append(" on ").append(thread.getLockName());
      }
      if (thread.getLockOwnerName() != null) {
        text.append(" owned by ").append(thread.getLockOwnerName());
      }
      for (MonitorInfo lock : thread.getLockedMonitors()) {
        text.append(", holds ").append(lock);
      }
      return text.toString();
    }
  }
}
