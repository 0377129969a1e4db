package io.raftlessons.page.java.util.concurrent;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/** A future for one thread. It has only the methods that the servers call. */
public final class CompletableFuture<T> {
  private final List<Runnable> callbacks = new ArrayList<>();
  private boolean done;
  private T value;
  private Throwable failure;

  public boolean complete(T result) {
    return end(result, null);
  }

  public boolean completeExceptionally(Throwable reason) {
    return end(null, reason);
  }

  private boolean end(T result, Throwable reason) {
    if (done) {
      return false;
    }
    done = true;
    value = result;
    failure = reason;
    callbacks.forEach(Runnable::run);
    return true;
  }

  public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
    CompletableFuture<T> next = new CompletableFuture<>();
    Runnable callback =
        () -> {
          action.accept(value, failure);
          next.end(value, failure);
        };
    if (done) {
      callback.run();
    } else {
      callbacks.add(callback);
    }
    return next;
  }
}
