package io.raftlessons.snapshots;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The stores, the transport and the threads that end together with a server. */
final class OwnedResources {
  private final String serverId;

  /** The newest resource is the first, because it may use the older ones until it is closed. */
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();

  private final AtomicBoolean closing = new AtomicBoolean();
  private final CompletableFuture<@Nullable Void> closed = new CompletableFuture<>();

  OwnedResources(String serverId) {
    this.serverId = serverId;
  }

  /**
   * Adds a resource, unless it was added before. Call this method before the server is visible to
   * other threads.
   */
  @SuppressWarnings("ReferenceEquality") // Equal stores, such as two records, are both open.
  void add(AutoCloseable resource) {
    if (resources.stream().noneMatch(other -> other == resource)) {
      resources.addFirst(resource);
    }
  }

  /** Closes all resources after a failed start, and adds their exceptions to that failure. */
  void closeAfter(Throwable failure) {
    closeAll(failure);
  }

  /**
   * Closes all resources on a new thread, so that a callback may call this method. Idempotent.
   *
   * @return a future that fails if a resource could not be closed. The others are closed anyway
   */
  CompletableFuture<@Nullable Void> closeSoon() {
    if (!closing.getAndSet(true)) {
      Thread thread = new Thread(this::close, serverId + "-close");
      thread.setDaemon(true);
      thread.start();
    }
    return closed;
  }

  private void close() {
    Throwable failure = closeAll(null);
    if (failure == null) {
      closed.complete(null);
    } else {
      closed.completeExceptionally(failure);
    }
  }

  /** Returns the first failure, with all later ones as suppressed exceptions; null if none. */
  private @Nullable Throwable closeAll(@Nullable Throwable earlier) {
    Throwable first = earlier;
    for (AutoCloseable resource : resources) {
      try {
        resource.close();
      } catch (Throwable e) {
        if (first == null) {
          first = e;
        } else if (first != e) {
          first.addSuppressed(e);
        }
      }
    }
    return first;
  }

  /** Waits for the end of a shutdown, and throws the exception of a store as it is. */
  static void await(CompletableFuture<@Nullable Void> shutdown) throws IOException {
    try {
      shutdown.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException ofStore) {
        throw ofStore;
      }
      throw e;
    }
  }
}
