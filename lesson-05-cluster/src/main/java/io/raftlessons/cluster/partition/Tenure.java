package io.raftlessons.cluster.partition;

import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.cluster.log.Chain;
import io.raftlessons.runtime.EventLoop;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The time in which this node leads a partition without another leader in between, and the callers
 * of the records that it appends. A tenure may span several segments, and attempts of registered
 * services run as long as it lasts (JN-17).
 *
 * <p>The loop {@code log} owns this object's state.
 */
final class Tenure {
  private final String self;
  private final EventLoop loop;
  private final long longestGapNanos;
  private final Runnable changed;

  /** The callers of the records that are not committed yet, by LSN. */
  private final Map<Long, CompletableFuture<byte[]>> callers = new TreeMap<>();

  /** The chain with which the tenure has begun; null if this node has no tenure. */
  private volatile @Nullable Chain first;

  /** Ends the tenure if the next segment is not open in time. */
  private EventLoop.Timer gap = () -> {};

  /**
   * @param longestGapNanos how long a tenure lasts without an open segment. A node that is cut off
   *     never learns that another node leads
   * @param changed is called when a tenure has begun or ended
   */
  Tenure(String self, EventLoop loop, long longestGapNanos, Runnable changed) {
    this.self = self;
    this.loop = loop;
    this.longestGapNanos = longestGapNanos;
    this.changed = changed;
  }

  /** Returns the chain with which the tenure has begun, or null. May be called on any thread. */
  @Nullable Chain first() {
    return first;
  }

  /**
   * Ends the tenure if another node leads. This node cannot miss a leader between two of its own
   * segments, because it reads the chain before it extends the chain (SO-1).
   */
  void chainChanged(Chain chain) {
    if (chain.last().filter(last -> last.writer().equals(self)).isEmpty()) {
      end();
    }
  }

  /** Begins or continues the tenure, because this node has opened a segment. */
  void leads(Chain chain) {
    gap.cancel();
    if (first == null) {
      first = chain;
      changed.run();
    }
  }

  /**
   * Notes that this node's segment accepts no more records. The callers wait until the next segment
   * shows whether the log contains their records, so that no command is appended twice.
   */
  void deposed() {
    if (first == null) {
      end();
    }
    gap.cancel();
    gap = loop.schedule(longestGapNanos, this::end);
  }

  private void end() {
    fail(lsn -> true, Outcome.PERHAPS_DONE, "this node lost its leadership");
    if (first != null) {
      first = null;
      changed.run();
    }
  }

  void appended(long lsn, CompletableFuture<byte[]> answer) {
    callers.put(lsn, answer);
  }

  /** Returns and forgets the caller of a committed record; null if no caller waits for it. */
  @Nullable CompletableFuture<byte[]> takeCaller(long lsn) {
    return callers.remove(lsn);
  }

  /** Fails the callers of the records from this LSN on, which the new segment does not contain. */
  void discardFrom(long tail) {
    fail(lsn -> lsn >= tail, Outcome.NOT_DONE, "the new segment lacks the record");
  }

  /** Fails the callers of the records below this LSN, because a snapshot has their effects. */
  void skipTo(long next) {
    fail(lsn -> lsn < next, Outcome.PERHAPS_DONE, "a snapshot has replaced the state");
  }

  private void fail(LongPredicate which, Outcome outcome, String why) {
    for (long lsn : List.copyOf(callers.keySet())) {
      CompletableFuture<byte[]> caller = callers.get(lsn);
      if (caller != null && which.test(lsn)) {
        callers.remove(lsn);
        caller.completeExceptionally(new CallException(outcome, why));
      }
    }
  }
}
