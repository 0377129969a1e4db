package io.raftlessons.runtime;

import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.SingleThreadIoEventLoop;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.util.concurrent.FastThreadLocalThread;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import io.grpc.netty.shaded.io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One daemon thread that does network I/O and runs tasks. State that only this thread uses needs no
 * lock.
 */
final class NettyThread {
  /** How long tasks may run before the thread looks at its sockets and timers again. */
  private static final long TASK_MILLIS = 100;

  private final SingleThreadIoEventLoop loop;

  /** The transport and the loops that use this thread. */
  private final AtomicInteger users = new AtomicInteger(1);

  /** Completes when the network thread ends, and runs the tasks of {@link #whenEnded}. */
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  /** The thread; null until the first task has started it. */
  private volatile @Nullable Thread thread;

  private volatile boolean shutdown;

  /**
   * @param died called by the thread if it ends before its last {@link #release}. Netty lets the
   *     thread end if there is not even enough memory to log an error
   */
  NettyThread(String name, Consumer<Throwable> died) {
    // Created in advance, because there may be no memory for it later.
    IllegalStateException cause =
        new IllegalStateException(
            "thread "
                + name
                + " has ended, so this server has lost its connections to all peers. Restart it");
    ThreadFactory threads =
        task -> {
          Thread created =
              new FastThreadLocalThread(() -> run(task, () -> died.accept(cause)), name);
          created.setDaemon(true);
          thread = created;
          return created;
        };
    loop =
        new SingleThreadIoEventLoop(
            null,
            threads,
            NioIoHandler.newFactory(),
            Integer.MAX_VALUE,
            RejectedExecutionHandlers.reject(),
            TASK_MILLIS);
  }

  private void run(Runnable task, Runnable died) {
    try {
      task.run();
    } finally {
      try {
        if (!shutdown) {
          died.run();
        }
      } finally {
        ended.complete(true);
      }
    }
  }

  EventLoopGroup group() {
    return loop;
  }

  ScheduledExecutorService executor() {
    return loop;
  }

  /** Runs a task on the thread. Returns false if the thread has ended. */
  boolean post(Runnable task) {
    try {
      loop.execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  boolean isCurrent() {
    return Thread.currentThread() == thread;
  }

  /** Adds a user. Returns false if the last one has already released this thread. */
  boolean retain() {
    return users.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
  }

  /**
   * Removes a user. After the last one, the thread ends when the posted tasks have run.
   *
   * @param waitSeconds how long another thread waits for this end
   */
  void release(long waitSeconds) {
    if (users.decrementAndGet() == 0) {
      shutdown = true;
      Future<?> end = loop.shutdownGracefully(20, 1000, TimeUnit.MILLISECONDS);
      if (!isCurrent()) {
        end.awaitUninterruptibly(waitSeconds, TimeUnit.SECONDS);
      }
    }
  }

  /** Runs a task when the thread ends. An unexpected end is reported before the task runs. */
  void whenEnded(Runnable task) {
    var unused = ended.thenRun(task);
  }
}
