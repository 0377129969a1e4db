package io.raftlessons.replication;

import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.OwnThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A future that a server completes. The state machine and other code on the server's own loops must
 * not wait for it, because the server would wait for itself forever. So waiting there throws an
 * exception. So does a wait that would block the last thread that can complete the future.
 */
public class ServerFuture<T extends @Nullable Object> extends CompletableFuture<T> {
  private final Executor callbacks;
  private final BooleanSupplier onOwnLoop;

  /**
   * Whether a future of another server may have to complete first, as after {@code thenCompose}.
   */
  private boolean mayNeedOtherFutures;

  public ServerFuture(Replica replica) {
    this(replica.callbacks(), replica::onOwnLoop);
  }

  /** Creates a future that also needs a further loop, on which nobody may wait for it either. */
  public ServerFuture(Replica replica, EventLoop further) {
    this(replica.callbacks(), () -> replica.onOwnLoop() || further.inLoop());
  }

  /**
   * @param onOwnLoop returns whether the caller runs on a loop that completes this future
   */
  ServerFuture(Executor callbacks, BooleanSupplier onOwnLoop) {
    this.callbacks = callbacks;
    this.onOwnLoop = onOwnLoop;
    if (callbacks instanceof SimulatedCallbacks simulated) {
      simulated.created(this);
    }
  }

  @Override
  public Executor defaultExecutor() {
    // With another thread, a simulated run would depend on more than its seed.
    return callbacks instanceof SimulatedCallbacks ? callbacks : super.defaultExecutor();
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    ServerFuture<U> dependent = new ServerFuture<>(callbacks, onOwnLoop);
    dependent.mayNeedOtherFutures = true;
    return dependent;
  }

  @Override
  public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> function) {
    return dependingOnlyOnThis(super.thenApply(function));
  }

  @Override
  public CompletableFuture<Void> thenAccept(Consumer<? super T> action) {
    return dependingOnlyOnThis(super.thenAccept(action));
  }

  @Override
  public CompletableFuture<Void> thenRun(Runnable action) {
    return dependingOnlyOnThis(super.thenRun(action));
  }

  @Override
  public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
    return dependingOnlyOnThis(super.whenComplete(action));
  }

  @Override
  public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> function) {
    return dependingOnlyOnThis(super.handle(function));
  }

  @Override
  public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> function) {
    return dependingOnlyOnThis(super.exceptionally(function));
  }

  private <U> CompletableFuture<U> dependingOnlyOnThis(CompletableFuture<U> dependent) {
    if (dependent instanceof ServerFuture<U> own) {
      own.mayNeedOtherFutures = mayNeedOtherFutures;
    }
    return dependent;
  }

  /** Completes this future on the callbacks executor. */
  public final void succeed(@Nullable T result) {
    callbacks.execute(() -> complete(result));
  }

  /** Completes this future with an exception, on the callbacks executor. */
  public final void fail(Throwable why) {
    callbacks.execute(() -> completeExceptionally(why));
  }

  @Override
  public T join() {
    try {
      checkCaller();
      return super.join();
    } finally {
      OwnThreads.afterWait();
    }
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    try {
      checkCaller();
      return super.get();
    } finally {
      OwnThreads.afterWait();
    }
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    try {
      checkCaller();
      return super.get(timeout, unit);
    } finally {
      OwnThreads.afterWait();
    }
  }

  private void checkCaller() {
    if (!isDone() && callbacks instanceof SimulatedCallbacks simulated) {
      throw new IllegalStateException(simulated.adviceOnWaiting());
    }
    if (!isDone() && onOwnLoop.getAsBoolean()) {
      throw new IllegalStateException(
          "the state machine, a query, a store or an observer of steps waits for a future of its"
              + " own server, which cannot complete before this code returns. Wait on another"
              + " thread");
    }
    if (!isDone()) {
      OwnThreads.beforeWait(mayNeedOtherFutures ? null : callbacks);
    }
  }
}
