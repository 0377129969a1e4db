package io.raftlessons.cluster.capacity;

import io.raftlessons.cluster.config.MemoryBudget;

/**
 * The heap for the state of finished workflows (FC-6). That state cannot be evicted, so it has a
 * room of its own as far as the heaps allow, and borrows the rest from the room for data.
 *
 * @param dataBytes the size of the room for data
 * @param ownBytes the heap that finished workflows may use without counting as data
 * @param borrowableBytes the most heap that they may borrow if the cluster has little other data
 */
record WorkflowRoom(long dataBytes, long ownBytes, long borrowableBytes) {
  /** The largest part of the room for data that finished workflows may borrow. */
  private static final double LARGEST_SHARE = 0.5;

  /** The part that they may always borrow, so that a few workflows run beside much data. */
  private static final double LEAST_SHARE = 0.05;

  /** How full the cluster may become through the workflows that new calls of clients start. */
  private static final double FULLEST = 0.75;

  /** How full the cluster may become through the workflows that accepted calls start. */
  private static final double FULLEST_BY_HANDLERS = 0.9;

  /** How far accepted calls may exceed the room, however full the cluster is. */
  private static final double FULL_FOR_HANDLERS = 1.1;

  /**
   * Returns the room in a cluster whose smallest heap has this budget.
   *
   * @param spareBytes the heap that every member has left for finished workflows
   */
  static WorkflowRoom of(MemoryBudget memory, long spareBytes) {
    long wanted = memory.finishedWorkflows();
    long own = Math.min(wanted, spareBytes);
    long borrowable = Math.min(wanted - own, (long) (LARGEST_SHARE * memory.data()));
    return new WorkflowRoom(memory.data(), own, borrowable);
  }

  /** Returns how much of the heap of finished workflows does not count as data. */
  long inOwnRoom(long finishedBytes) {
    return Math.min(finishedBytes, ownBytes);
  }

  /** Returns the part of the room for data that finished workflows have borrowed by right. */
  double borrowedShare(long finishedBytes) {
    return share(Math.min(finishedBytes - inOwnRoom(finishedBytes), borrowableBytes));
  }

  /**
   * Returns how full this room is. From 1 on, clients can start no workflow.
   *
   * @param lasting how full the room for data is without running and ended calls
   */
  double ratio(long finishedBytes, double lasting) {
    double otherData = lasting - share(finishedBytes - inOwnRoom(finishedBytes));
    long left = (long) (dataBytes * Math.max(LEAST_SHARE, FULLEST - otherData));
    return (double) finishedBytes / Math.max(1, ownBytes + Math.min(borrowableBytes, left));
  }

  /**
   * Returns whether accepted calls have started so many workflows that further ones would fill the
   * cluster. A handler that starts workflows without an end must then wait, or all services would.
   *
   * @param lasting how full the room for data is without running and ended calls
   */
  boolean isFullForHandlers(long finishedBytes, double lasting) {
    return ratio(finishedBytes, lasting) > FULL_FOR_HANDLERS && lasting >= FULLEST_BY_HANDLERS;
  }

  private double share(long bytes) {
    return (double) bytes / dataBytes;
  }
}
