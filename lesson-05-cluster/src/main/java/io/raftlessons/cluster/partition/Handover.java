package io.raftlessons.cluster.partition;

import io.raftlessons.cluster.config.StopLimits;
import io.raftlessons.cluster.log.driver.LogNode;
import io.raftlessons.cluster.services.invoker.Invoker;
import io.raftlessons.runtime.EventLoop;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the planned handovers of one partition. The invoker is drained first, because the
 * next leader would repeat every closure whose result is not in the log (JN-18). The partition
 * accepts calls meanwhile.
 *
 * <p>The loop {@code log} owns this object's state.
 */
final class Handover {
  /** How long a leader waits for its successor to open a segment, in election timeouts. */
  private static final int TAKE_OVER_LIMIT = StopLimits.TAKE_OVER_TIMEOUTS;

  private final int partition;
  private final long electionTimeoutNanos;
  private final EventLoop loop;
  private final LogNode logs;
  private final BooleanSupplier isWriter;

  /** Runs the handlers of the partition; null until the registered services have started. */
  private @Nullable Invoker invoker;

  /** Completes when the invoker is drained; null while the invoker may begin attempts. */
  private volatile @Nullable CompletableFuture<Void> drained;

  /** The latest {@link Invoker#tryDrain} for a return to the home node; null if none is planned. */
  private volatile @Nullable CompletableFuture<Boolean> returning;

  /** When {@link #returning} was requested. */
  private long returningSince;

  /** Completes when the handover that an operator has asked for is over; null if there is none. */
  private @Nullable CompletableFuture<Void> requested;

  /** Whether this node stops. Then the invoker never begins another attempt. */
  private boolean stopping;

  /**
   * @param isWriter returns whether the last segment belongs to this node
   */
  Handover(
      int partition,
      long electionTimeoutNanos,
      EventLoop loop,
      LogNode logs,
      BooleanSupplier isWriter) {
    this.partition = partition;
    this.electionTimeoutNanos = electionTimeoutNanos;
    this.loop = loop;
    this.logs = logs;
    this.isWriter = isWriter;
  }

  /** Sets the invoker to drain. May be called on any thread. */
  void drains(Invoker newInvoker) {
    loop.execute(() -> invoker = newInvoker);
  }

  /** Drains the invoker for good, because this node stops. May be called on any thread. */
  CompletableFuture<Void> stop() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    loop.execute(
        () -> {
          stopping = true;
          drain().thenRun(() -> done.complete(null));
        });
    return done;
  }

  /**
   * Drains the invoker, and then asks another node to lead. May be called on any thread.
   *
   * @return a future that completes when another node leads, when no node can take over, or when
   *     the other node has not taken over in time
   */
  CompletableFuture<Void> request() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    loop.execute(() -> begin().thenRun(() -> done.complete(null)));
    return done;
  }

  private CompletableFuture<Void> begin() {
    if (requested != null) {
      return requested;
    }
    CompletableFuture<Void> request = new CompletableFuture<>();
    requested = request;
    drain()
        .thenRunAsync(
            () -> {
              loop.schedule(TAKE_OVER_LIMIT * electionTimeoutNanos, () -> end(request));
              handOver(request);
            },
            loop::execute);
    return request;
  }

  private void handOver(CompletableFuture<Void> request) {
    logs.call(
        partition,
        call -> {
          Optional<String> successor = call.log().successor();
          if (!isWriter.getAsBoolean() || successor.isEmpty()) {
            end(request);
          } else if (!request.isDone() && call.log().leads()) {
            call.log()
                .handOver(
                    call.step(),
                    successor.get(),
                    stopping ? "this node stops" : "an operator has asked for it");
          }
        });
  }

  private void end(CompletableFuture<Void> request) {
    if (request.complete(null)) {
      requested = null;
      // If this node has sealed its segment, the successor may still take over. Then an attempt
      // that began here would run twice.
      logs.call(
          partition,
          call -> {
            if (call.log().leads()) {
              resume();
            }
          });
    }
  }

  /** Ends a requested handover if another node has taken over. */
  void chainChanged() {
    if (requested != null && !isWriter.getAsBoolean()) {
      end(requested);
    }
  }

  /** Continues a requested handover in this node's new segment, or else resumes the invoker. */
  void leads() {
    if (requested != null && drain().isDone()) {
      handOver(requested);
    }
    resume();
  }

  /**
   * Returns whether the partition can return to its home node without repeating a closure. Until
   * then, asks the invoker for a drain at most once in an election timeout.
   */
  boolean prepareReturn() {
    if (drained != null) {
      return false; // This node stops or hands over, and may have given up on a closure.
    }
    if (invoker == null) {
      return true;
    }
    CompletableFuture<Boolean> attempt = returning;
    if (attempt == null
        || (!attempt.getNow(true) && loop.now() - returningSince >= electionTimeoutNanos)) {
      attempt = invoker.tryDrain();
      returning = attempt;
      returningSince = loop.now();
    }
    return attempt.getNow(false);
  }

  /** Begins to drain the invoker, unless that has begun. The future may complete on any thread. */
  private CompletableFuture<Void> drain() {
    if (drained == null) {
      drained = invoker == null ? CompletableFuture.completedFuture(null) : invoker.drain();
    }
    return drained;
  }

  /** Returns whether the invoker begins no attempts. May be called on any thread. */
  boolean isDraining() {
    CompletableFuture<Boolean> attempt = returning;
    return drained != null || (attempt != null && attempt.getNow(true));
  }

  /** Lets the invoker begin attempts again, unless this node stops or must still hand over. */
  void resume() {
    if ((drained != null || returning != null) && !stopping && requested == null) {
      drained = null;
      returning = null;
      if (invoker != null) {
        invoker.resume();
      }
    }
  }
}
