package io.raftlessons.runtime;

import org.jspecify.annotations.Nullable;

/**
 * Knows the threads that the library has started for its loops and callbacks. On any other thread,
 * such as the one that opens a server or runs a simulation, the methods of this class do nothing.
 */
@Internal
public final class OwnThreads {
  /** The action for {@link #beforeWait}; null on a thread that is not the library's. */
  private static final ThreadLocal<@Nullable Runnable> BEFORE_WAIT = new ThreadLocal<>();

  private OwnThreads() {}

  /** Marks the current thread as the library's. */
  static void adopt() {
    adopt(() -> {});
  }

  /** Marks the current thread as the library's, with the action for {@link #beforeWait}. */
  static void adopt(Runnable beforeWait) {
    BEFORE_WAIT.set(beforeWait);
  }

  /**
   * Clears the interrupt flag after a call of the program's code. The library never interrupts its
   * threads, and the flag would fail the next wait or file operation of an unrelated call.
   */
  public static void clearInterrupt() {
    if (Thread.currentThread().isInterrupted() && BEFORE_WAIT.get() != null) {
      Thread.interrupted();
    }
  }

  /**
   * Announces that the current thread is about to wait for a future of a server.
   *
   * @throws IllegalStateException if the wait would block the last thread for callbacks
   */
  public static void beforeWait() {
    Runnable action = BEFORE_WAIT.get();
    if (action != null) {
      action.run();
    }
  }

  /** Returns a handle with which another thread can log the stack of the current one. */
  public static Handle current() {
    return new Handle(Thread.currentThread());
  }

  /** A thread that protocol code can inspect, but not control. */
  public static final class Handle {
    private final Thread thread;

    private Handle(Thread thread) {
      this.thread = thread;
    }

    /** Returns whether the caller runs on this thread. */
    public boolean isCurrent() {
      return thread == Thread.currentThread();
    }

    /** Returns an exception that shows the stack of this thread in a log. */
    public Exception stack() {
      Exception stack = new Exception("the stack of thread " + thread.getName());
      stack.setStackTrace(thread.getStackTrace());
      return stack;
    }
  }
}
