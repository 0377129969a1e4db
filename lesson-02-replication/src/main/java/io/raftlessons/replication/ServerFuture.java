package io.raftlessons.replication;

import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.OwnThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A future that a server completes. The state machine and other code on the server's own loops must
 * not wait for it, because the server would wait for itself forever. So waiting there throws an
 * exception. So does a wait that would block the last thread for callbacks.
 */
public class ServerFuture<T extends @Nullable Object> extends CompletableFuture<T> {
  private final Executor callbacks;
  private final BooleanSupplier onOwnLoop;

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
    return new ServerFuture<>(callbacks, onOwnLoop);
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
    checkCaller();
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    checkCaller();
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    checkCaller();
    return super.get(timeout, unit);
  }

  private void checkCaller() {
    if (!isDone() && callbacks instanceof SimulatedCallbacks simulated) {
      throw new IllegalStateException(simulated.adviceOnWaiting());
    }
    if (!isDone() && onOwnLoop.getAsBoolean()) {
      throw new IllegalStateException(
          "the state machine, a query, a store, an observer of steps or a callback in direct mode waits for a future of its own server,"
              + " which cannot complete before this code returns. Wait on another thread");
    }
    if (!isDone()) {
      OwnThreads.beforeWait();
    }
  }
}
