package io.raftlessons.runtime;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Knows the threads that the library has started for its loops and callbacks. On any other thread,
 * such as the one that opens a server or runs a simulation, the methods of this class do nothing.
 *
 * @hidden
 */
@Internal
public final class OwnThreads {
  /** A thread's side of {@link #beforeWait} and {@link #afterWait}. */
  interface Waiter {
    default void beforeWait(@Nullable Executor completing) {}

    default void afterWait() {}
  }

  /** Null on a thread that is not the library's. */
  private static final ThreadLocal<@Nullable Waiter> WAITER = new ThreadLocal<>();

  private OwnThreads() {}

  /** Marks the current thread as the library's. */
  static void adopt() {
    adopt(new Waiter() {});
  }

  /** Marks the current thread as the library's, and reports its waits. */
  static void adopt(Waiter waiter) {
    WAITER.set(waiter);
  }

  /**
   * Clears the interrupt flag after a call of the program's code. The library never interrupts its
   * threads, and the flag would fail the next wait or file operation of an unrelated call.
   */
  public static void clearInterrupt() {
    if (Thread.currentThread().isInterrupted() && WAITER.get() != null) {
      Thread.interrupted();
    }
  }

  /**
   * Announces that the current thread is about to wait for a future of a server.
   *
   * @param completing the only executor that the future needs; null if the future may need others
   * @throws IllegalStateException if the wait would block the last thread that can complete the
   *     future
   */
  public static void beforeWait(@Nullable Executor completing) {
    Waiter waiter = WAITER.get();
    if (waiter != null) {
      waiter.beforeWait(completing);
    }
  }

  /** Announces that the current thread waits for no future. */
  public static void afterWait() {
    Waiter waiter = WAITER.get();
    if (waiter != null) {
      waiter.afterWait();
    }
  }

  /** Returns a handle with which another thread can log the stack of the current one. */
  public static Handle current() {
    return new Handle(Thread.currentThread());
  }

  /**
   * A thread that protocol code can inspect, but not control.
   *
   * @hidden
   */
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
