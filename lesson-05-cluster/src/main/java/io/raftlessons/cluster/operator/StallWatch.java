package io.raftlessons.cluster.operator;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Notices when a transfer stops making progress. A slow transfer may take as long as it needs. */
public final class StallWatch {
  /** The number of checks within the limit. A long pause of this process counts as one check. */
  private static final int CHECKS = 4;

  private final Future<?> transfer;
  private final LongSupplier progress;
  private final Duration limit;
  private final Runnable stalled;

  private StallWatch(Future<?> transfer, LongSupplier progress, Duration limit, Runnable stalled) {
    this.transfer = transfer;
    this.progress = progress;
    this.limit = limit;
    this.stalled = stalled;
  }

  /**
   * Watches a transfer until it is done. The callbacks run on any thread.
   *
   * @param progress returns a number that changes while the transfer makes progress
   * @param stalled runs once if that number has not changed within the limit
   */
  public static void start(
      Future<?> transfer, LongSupplier progress, Duration limit, Runnable stalled) {
    new StallWatch(transfer, progress, limit, stalled).checkLater(progress.getAsLong(), CHECKS);
  }

  private void checkLater(long before, int checksLeft) {
    CompletableFuture.delayedExecutor(limit.toNanos() / CHECKS, TimeUnit.NANOSECONDS)
        .execute(() -> check(before, checksLeft - 1));
  }

  private void check(long before, int checksLeft) {
    if (transfer.isDone()) {
      return;
    }
    long now = progress.getAsLong();
    if (now != before) {
      checkLater(now, CHECKS);
    } else if (checksLeft > 0) {
      checkLater(now, checksLeft);
    } else {
      stalled.run();
    }
  }
}
