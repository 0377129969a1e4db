package io.raftlessons.cluster.capacity;

import io.raftlessons.cluster.config.MemoryBudget;

/**
 * The heap for the state of all workflows, running or finished (FC-6). It consists of the spare
 * heap. A cluster that lacks spare heap makes up the rest from the room for data.
 *
 * @param bytes the size of the room; at least 1
 * @param ownBytes the part of the room that does not count as data
 */
public record WorkflowRoom(long bytes, long ownBytes) {
  /** The part of the room that finished workflows may fill before no workflow starts. */
  public static final double FINISHED_SHARE = 0.8;

  /** The largest part of the room for data that workflows may take. */
  private static final double DATA_SHARE = 0.5;

  /**
   * Returns the room in a cluster whose smallest heap has this budget.
   *
   * @param wantedBytes the size that the room should have with {@link MemoryBudget#BASE_HEAP}
   * @param spareBytes the heap that every member has left for workflows
   */
  static WorkflowRoom of(MemoryBudget memory, long wantedBytes, long spareBytes) {
    long wanted = (long) (wantedBytes * MemoryBudget.growth(memory.heapBytes() >> 20));
    long fromData = Math.clamp(wanted - spareBytes, 0, (long) (DATA_SHARE * memory.data()));
    return new WorkflowRoom(Math.max(1, spareBytes + fromData), spareBytes);
  }

  /** Returns whether a workflow may start beside finished ones that need this heap. */
  boolean admitsStart(long finishedBytes) {
    return finishedBytes < FINISHED_SHARE * bytes;
  }
}
