package io.raftlessons.runtime;

import java.util.concurrent.CountDownLatch;

/** Lets a task that cannot throw checked exceptions wait for a latch. */
final class Latches {
  private Latches() {}

  static void awaitUninterrupted(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
