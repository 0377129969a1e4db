package io.raftlessons.substitutes.java.util.concurrent;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;

/** A future for one thread. It has only the methods that the servers and the graded tests call. */
public final class CompletableFuture<T> implements Future<T> {
  private final List<Runnable> callbacks = new ArrayList<>();
  private boolean done;
  private T value;
  private Throwable failure;

  public static <U> CompletableFuture<U> completedFuture(U result) {
    CompletableFuture<U> future = new CompletableFuture<>();
    future.complete(result);
    return future;
  }

  public boolean complete(T result) {
    return end(result, null);
  }

  public boolean completeExceptionally(Throwable reason) {
    return end(null, reason);
  }

  @Override
  public boolean isDone() {
    return done;
  }

  public boolean isCompletedExceptionally() {
    return failure != null;
  }

  public boolean isCancelled() {
    return false;
  }

  public T getNow(T otherwise) {
    return done ? join() : otherwise;
  }

  /** Returns the result. No other thread can complete the future, so this method does not wait. */
  public T join() {
    if (!done) {
      throw new IllegalStateException("the future is not done, so the caller would wait for ever");
    }
    if (failure != null) {
      throw wrapped(failure);
    }
    return value;
  }

  private static CompletionException wrapped(Throwable reason) {
    return reason instanceof CompletionException known ? known : new CompletionException(reason);
  }

  private boolean end(T result, Throwable reason) {
    if (done) {
      return false;
    }
    done = true;
    value = result;
    failure = reason;
    for (int i = callbacks.size() - 1; i >= 0; i--) { // the order of the JDK
      callbacks.get(i).run();
    }
    return true;
  }

  public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
    CompletableFuture<T> next = new CompletableFuture<>();
    then(
        next,
        () -> {
          action.accept(value, failure);
          next.end(value, failure == null ? null : wrapped(failure));
        });
    return next;
  }

  public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> action) {
    CompletableFuture<U> next = new CompletableFuture<>();
    then(next, () -> next.complete(action.apply(value, failure)));
    return next;
  }

  public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> action) {
    return handle((result, reason) -> action.apply(join()));
  }

  public <U> CompletableFuture<U> thenCompose(Function<? super T, CompletableFuture<U>> action) {
    CompletableFuture<U> next = new CompletableFuture<>();
    then(
        next,
        () -> {
          CompletableFuture<U> inner = action.apply(join());
          inner.then(next, () -> next.complete(inner.join()));
        });
    return next;
  }

  public CompletableFuture<Void> thenRun(Runnable action) {
    return thenApply(
        result -> {
          action.run();
          return null;
        });
  }

  /**
   * Runs a step when this future is done. As on a JVM, a step that throws fails the next future.
   */
  private void then(CompletableFuture<?> next, Runnable step) {
    Runnable callback =
        () -> {
          try {
            step.run();
          } catch (RuntimeException | Error thrown) {
            next.completeExceptionally(wrapped(thrown));
          }
        };
    if (done) {
      callback.run();
    } else {
      callbacks.add(callback);
    }
  }
}
