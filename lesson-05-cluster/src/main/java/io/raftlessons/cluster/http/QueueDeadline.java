package io.raftlessons.cluster.http;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Decides whether a request has waited too long in the queues of the ingress. Only the time of the
 * current outage counts, so a node that is only busy refuses nothing.
 *
 * <p>The queue needs no timer. A request that is overdue at its turn is refused at once, and any
 * other request ends at most one request timeout after it becomes overdue. Turns are given in
 * order, so each request ends within twice the timeout, as all requests before it did. Thread-safe.
 */
public final class QueueDeadline {
  private final long timeoutNanos;
  private final long limitNanos;
  private final BooleanSupplier knowsLeader;
  private final LongSupplier nanoTime;

  /** When this node last knew the Raft leader or had an answer of a partition's leader. */
  private volatile long leaderSeenAt;

  /**
   * @param knowsLeader says whether this node knows the Raft leader; called by any thread
   */
  public QueueDeadline(
      Duration requestTimeout, BooleanSupplier knowsLeader, LongSupplier nanoTime) {
    timeoutNanos = requestTimeout.toNanos();
    // The last quarter is the time for noticing the outage and for refusing a long queue.
    limitNanos = timeoutNanos * 3 / 4;
    this.knowsLeader = knowsLeader;
    this.nanoTime = nanoTime;
    leaderSeenAt = nanoTime.getAsLong();
  }

  /** Notes that there is no outage. Partitions can work while this node knows no Raft leader. */
  public void leaderSeen() {
    leaderSeenAt = nanoTime.getAsLong();
  }

  /** Returns whether this node knows the Raft leader, and notes the time if it does. */
  public boolean observeLeader() {
    boolean isKnown = knowsLeader.getAsBoolean();
    if (isKnown) {
      leaderSeen();
    }
    return isKnown;
  }

  /** Returns whether a request that has arrived at this time must start no further step. */
  public boolean isOverdue(long arrivalNanos) {
    return nanosWithoutLeader(arrivalNanos) >= limitNanos;
  }

  /** Returns whether a request that has arrived at this time must also give up a running step. */
  public boolean hasExpired(long arrivalNanos) {
    return nanosWithoutLeader(arrivalNanos) >= limitNanos + timeoutNanos;
  }

  private long nanosWithoutLeader(long arrivalNanos) {
    if (observeLeader()) {
      return 0;
    }
    long now = nanoTime.getAsLong();
    return Math.min(now - arrivalNanos, now - leaderSeenAt);
  }
}
