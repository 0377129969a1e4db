package io.raftlessons.cluster.services.calls;

import io.raftlessons.cluster.services.machine.Placement;
import io.raftlessons.cluster.services.wire.Invoke;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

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

  /** The most calls that one partition runs at the same time in a deployment. */
  private final int slots;

  /**
   * The number of this node's clients that wait for a call, by partition. Unlike the state machine,
   * it includes the calls that are not applied yet.
   */
  private final int[] clients;

  /**
   * @param isPreferred says whether this node leads a partition and can start a call there at once;
   *     must not block
   */
  PartitionChoice(int partitions, int slots, IntPredicate isPreferred) {
    this.isPreferred = isPreferred;
    this.slots = slots;
    clients = new int[partitions];
  }

  /** Returns the call with its final id. The caller must pass that id to {@link #release}. */
  synchronized Invoke place(Placement placement, Invoke call) {
    Invoke placed = placement.placed(call);
    int partition = placement.of(placed.getId());
    if (call.getKey().isEmpty() && call.getIdempotencyKey().isEmpty()) {
      partition = choose(partition);
      placed = placement.movedTo(partition, placed);
    }
    clients[partition]++;
    return placed;
  }

  /** Notes that the client of a call no longer waits. */
  synchronized void release(Placement placement, String id) {
    clients[placement.of(id)]--;
  }

  /** Returns a preferred partition, or else one with a free slot, or else the random one. */
  private int choose(int random) {
    int busy = Math.min(BUSY, slots);
    return find(random, partition -> clients[partition] < busy && isPreferred.test(partition))
        .orElseGet(() -> find(random, partition -> clients[partition] < slots).orElse(random));
  }

  /** Searches from a random partition, so that a node uses all partitions that qualify. */
  private OptionalInt find(int random, IntPredicate qualifies) {
    return IntStream.range(0, clients.length)
        .map(step -> (random + step) % clients.length)
        .filter(qualifies)
        .findFirst();
  }
}
