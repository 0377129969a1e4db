package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.concurrent.CompletableFuture;

/** Closes stores while they are in use. */
public final class BusyStore {
  private BusyStore() {}

  /**
   * Starts to close a store in another thread. The calling thread must be in the middle of a call
   * of this store.
   *
   * @return completes when the store is closed
   * @throws AssertionError if the store does not wait for the running call
   */
  public static CompletableFuture<Void> close(AutoCloseable store) {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    Thread closing =
        new Thread(
            () -> {
              try {
                store.close();
                closed.complete(null);
              } catch (Exception e) {
                closed.completeExceptionally(e);
              }
            });
    closing.start();
    long busy = Thread.currentThread().threadId();
    await().until(() -> closed.isDone() || waitsFor(closing, busy));
    assertThat(closed).as("the store was closed during a call").isNotDone();
    return closed;
  }

  private static boolean waitsFor(Thread waiting, long owner) {
    ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(waiting.threadId());
    return info != null && info.getLockOwnerId() == owner;
  }
}
