package io.raftlessons.cluster.services.calls;

import io.raftlessons.cluster.services.machine.Placement;
import io.raftlessons.cluster.services.wire.Invoke;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.IntPredicate;

/**
 * Chooses the partition of a call whose client waits at this node. A call without a key may run in
 * any partition. It needs the fewest messages in a partition that this node leads.
 *
 * <p>The choice becomes part of the call's id before the first append. So each retry goes to the
 * same partition, which recognizes the id, and every node finds the call by its id. Thread-safe.
 */
final class PartitionChoice {
  /**
   * Number of waiting clients at which a partition is busy. Further calls are spread over all
   * partitions, so that the clients of one node also use the processors of the other nodes. With
   * fewer clients, spreading would make the batches of each log too small.
   */
  private static final int BUSY = 64;

  private final IntPredicate isPreferred;

  /** The number of this node's clients that wait for a call, by partition. */
  private final AtomicIntegerArray clients;

  /**
   * @param isPreferred says whether this node leads a partition and can start a call there at once
   */
  PartitionChoice(int partitions, IntPredicate isPreferred) {
    this.isPreferred = isPreferred;
    clients = new AtomicIntegerArray(partitions);
  }

  /** Returns the call with its final id. The caller must pass that id to {@link #release}. */
  Invoke place(Placement placement, Invoke call) {
    Invoke placed = placement.placed(call);
    int partition = placement.of(placed.getId());
    if (call.getKey().isEmpty() && call.getIdempotencyKey().isEmpty()) {
      partition = preferredOr(partition);
      placed = placement.movedTo(partition, placed);
    }
    clients.incrementAndGet(partition);
    return placed;
  }

  /** Notes that the client of a call no longer waits. */
  void release(Placement placement, String id) {
    clients.decrementAndGet(placement.of(id));
  }

  /** Searches from a random partition, so that a node uses all partitions that it leads. */
  private int preferredOr(int random) {
    for (int step = 0; step < clients.length(); step++) {
      int partition = (random + step) % clients.length();
      if (clients.get(partition) < BUSY && isPreferred.test(partition)) {
        return partition;
      }
    }
    return random;
  }
}
