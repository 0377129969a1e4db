package io.raftlessons.cluster.node;

import io.raftlessons.cluster.archive.Archive;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Brings the last writes to the archive before a node stops. Leaders change during every stop, so a
 * failed request to a leader counts only if the cluster stays without one. Used once, by one
 * thread.
 */
final class LastUpload {
  /** Time between two looks at the leader. */
  private static final long POLL_MILLIS = 20;

  private final BooleanSupplier knowsLeader;
  private final Duration electionLimit;

  /** When this node last knew a leader, or else when the upload began, by {@code nanoTime}. */
  private long leaderSeen = System.nanoTime();

  /**
   * @param electionLimit the time without a leader after which the quorum counts as lost
   */
  LastUpload(BooleanSupplier knowsLeader, Duration electionLimit) {
    this.knowsLeader = knowsLeader;
    this.electionLimit = electionLimit;
  }

  /**
   * Uploads all confirmed writes. Without a quorum, uploads those that this node has applied.
   *
   * @param catchUp completes when this node has applied all confirmed writes
   * @param flush see {@link Archive#flush}
   * @param leaderUpload see {@link Archive#askLeader}
   * @param lag returns which writes the archive lacks, as a sentence
   * @return what went wrong, as the rest of a sentence about the upload; empty if nothing did
   */
  Optional<String> run(
      CompletableFuture<?> catchUp,
      Supplier<CompletableFuture<?>> flush,
      Supplier<CompletableFuture<?>> leaderUpload,
      Supplier<String> lag,
      Duration limit) {
    long begin = System.nanoTime();
    long deadline = begin + limit.toNanos();
    String reason;
    try {
      // The other half of the time remains for the upload.
      boolean isUpToDate = succeeds(catchUp, begin + limit.toNanos() / 2);
      // A node that is behind cannot tell which writes the archive lacks, but the leader can.
      boolean asksLeader = !isUpToDate && mayRetry(deadline);
      upload(asksLeader ? leaderUpload : flush, deadline);
      return isUpToDate || asksLeader
          ? Optional.empty()
          : Optional.of(
              "may be incomplete, because no quorum has confirmed that this node has all writes. The bucket has every write that this node knows, so nothing is missing if the other nodes have stopped cleanly and without a warning");
    } catch (ExecutionException e) {
      reason = "failed: " + Reasons.of(cause(e));
    } catch (TimeoutException e) {
      reason = "did not end within " + limit.toSeconds() + " s, which stop-timeout extends";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      reason = "was interrupted";
    }
    return Optional.of(reason + ". As far as is known, " + lag.get());
  }

  private boolean succeeds(CompletableFuture<?> catchUp, long deadline)
      throws InterruptedException {
    while (!catchUp.isDone() && mayRetry(deadline)) {
      Thread.sleep(POLL_MILLIS);
    }
    return catchUp.isDone() && !catchUp.isCompletedExceptionally();
  }

  private void upload(Supplier<CompletableFuture<?>> request, long deadline)
      throws ExecutionException, TimeoutException, InterruptedException {
    while (true) {
      try {
        request.get().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        return;
      } catch (ExecutionException e) {
        // An IOException comes from the store, whose client has already retried.
        if (cause(e) instanceof IOException || !mayRetry(deadline)) {
          throw e;
        }
        Thread.sleep(POLL_MILLIS);
      }
    }
  }

  private boolean mayRetry(long deadline) {
    long now = System.nanoTime();
    if (knowsLeader.getAsBoolean()) {
      leaderSeen = now;
    }
    return deadline - now > 0 && now - leaderSeen < electionLimit.toNanos();
  }

  static Throwable cause(ExecutionException failure) {
    return CallException.causeOf(Objects.requireNonNullElse(failure.getCause(), failure));
  }
}
