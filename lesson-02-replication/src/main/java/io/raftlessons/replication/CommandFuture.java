package io.raftlessons.replication;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** The future of a command, which counts its failure for {@link RaftMetrics#failedCommands}. */
final class CommandFuture extends ServerFuture<Applied> {
  private final AtomicLong failures;

  CommandFuture(Executor callbacks, BooleanSupplier onOwnLoop, AtomicLong failures) {
    super(callbacks, onOwnLoop);
    this.failures = failures;
  }

  @Override
  public boolean completeExceptionally(Throwable why) {
    if (!isDone()) {
      failures.incrementAndGet(); // first, so that the caller finds its failure in the metrics
    }
    return super.completeExceptionally(why);
  }
}
