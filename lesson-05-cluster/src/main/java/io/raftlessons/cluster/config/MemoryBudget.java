package io.raftlessons.cluster.config;

import io.raftlessons.cluster.services.protocol.FrameDecoder;

/**
 * Derives all shares of a node's heap, in bytes.
 *
 * <p>The <em>state</em> is the same on all nodes, so its shares follow from the smallest heap of
 * the cluster. Objects, outputs and journals are parts of the state, and do not add to {@link
 * #budgetedState}. Each stage of a <em>call in progress</em> has a share of the node's own heap.
 * With a common pool, new calls could take the memory that older calls need to finish.
 *
 * <p>From the default heap on, the sum of these shares, {@link #fullNode}, fits into the heap. A
 * smaller heap has no room for the longest input and the journals' reserve at the same time. No
 * rule keeps the following within the sum, so each can exhaust the heap of a loaded node:
 *
 * <ul>
 *   <li>a state beyond {@link #budgetedState}. The limit of the journals does not shrink when data
 *       is added, because accepted calls would fail. So journals that use all their reserves exceed
 *       the budgeted state beside more than a quarter of {@link #data}
 *   <li>data that has changed while a node was away. A node that catches up from a snapshot shares
 *       unchanged values, journal entries and outputs with its old state, and holds both versions
 *       of the rest. Two different states fit up to {@link #fullState}
 *   <li>replaced values that a snapshot keeps alive while it is written
 * </ul>
 *
 * <p>The sum also leaves out buffers that have limits of their own: the transport's queue of 16 MiB
 * for each node, the windows of unread streams, and the copies of the one large body that the
 * ingress parses at a time.
 *
 * @param heapBytes the heap of the node
 */
public record MemoryBudget(long heapBytes) {
  public static final MemoryBudget OF_THIS_PROCESS =
      new MemoryBudget(Runtime.getRuntime().maxMemory());

  /** The heap for classes, connections and the buffers of the logs. */
  public static final long EMPTY_NODE = 40L << 20;

  /** The limit for the state of all objects with the default heap; see {@link #growth}. */
  public static final long OBJECTS = 48L << 20;

  /** The limit for the outputs of ended calls with the default heap; see {@link #growth}. */
  public static final long OUTPUTS = 32L << 20;

  /**
   * The limit for the journals with the default heap; see {@link #growth}. The steps of handlers
   * may add a quarter, and then take turns with a reserve of another half. Small entries have an
   * allowance of an eighth.
   */
  public static final long JOURNALS = 64L << 20;

  /** The part of {@link #data} up to which clients may begin calls, which can delete state. */
  public static final double FULL_FOR_CALLS = 1.1;

  /** The room that idempotency keys have beside the data, as a part of {@link #data}. */
  public static final double KEY_SHARE = 0.1;

  /** The part of the heap beyond {@link #EMPTY_NODE} that is for data. Two states must fit. */
  private static final double DATA_SHARE = 0.45;

  /** The default heap of a node, in MiB. */
  private static final double DEFAULT_HEAP = 256;

  /**
   * The heap that one byte of {@link #builtInCalls} may cost. The router keeps each call as a
   * request and as a command, and partitions with few calls may double the share.
   */
  private static final int BUILT_IN_COST = 4;

  /**
   * Returns the factor for {@link #OBJECTS}, {@link #OUTPUTS} and {@link #JOURNALS}. The state
   * machine applies old records with these values, so none of them may ever change.
   *
   * @param mebibytes the smallest heap of all nodes. Below the default heap, the factor stays 1,
   *     because the state may already be that large
   */
  public static double growth(long mebibytes) {
    return Math.max(1, mebibytes / DEFAULT_HEAP);
  }

  /** Returns the smallest heap whose {@link #data} is this large. */
  public static long heapFor(long dataBytes) {
    return (long) (dataBytes / DATA_SHARE) + EMPTY_NODE;
  }

  /** Returns the size of the state at which the cluster is full and accepts no more data. */
  public long data() {
    return Math.max(1, (long) ((heapBytes - EMPTY_NODE) * DATA_SHARE));
  }

  /** Returns the size of the state from which clients can begin no calls. */
  public long fullState() {
    return (long) (data() * FULL_FOR_CALLS);
  }

  /**
   * Returns the largest state for which the sum has room: a full one, and the journals' reserves.
   */
  public long budgetedState() {
    return fullState() + journals() / 2 + journals() / 8;
  }

  private long journals() {
    return (long) (JOURNALS * growth(heapBytes >> 20));
  }

  /**
   * Returns the longest input or message that a node accepts from clients and services: 8 MiB with
   * the default heap. The node needs several copies of it for a moment. The state machine must not
   * use this limit, because nodes can have different heaps.
   */
  public int longestMessage() {
    long heaps = Math.max(1, Math.round(heapBytes / DEFAULT_HEAP / (1 << 20)));
    return (int) Math.min(FrameDecoder.MAX_CONTENT_BYTES, heaps * (8 << 20));
  }

  /** Returns the share for request bodies that the cluster has not stored yet. */
  public long bodies() {
    return Math.max(heapBytes / 16, 2L * longestMessage());
  }

  /** Returns what partitions without a body in progress may add to {@link #bodies}. */
  public long bodyReserve() {
    return Math.min(heapBytes / 16, longestMessage());
  }

  /**
   * Returns an equal share for built-in calls, queued records and answers. Together they get an
   * eighteenth of the heap, and borrow the heap into which the state can still grow.
   */
  private long borrowed(long stateBytes) {
    return (heapBytes / 18 + Math.max(0, budgetedState() - stateBytes)) / (BUILT_IN_COST + 2);
  }

  /** Returns the share for calls of built-in services. More than 32 MiB would only wait longer. */
  public long builtInCalls(long stateBytes) {
    return Math.min(borrowed(stateBytes), 32L << 20);
  }

  /** Returns the share for records that wait for room in the logs that this node leads. */
  public long queuedRecords(long stateBytes) {
    return borrowed(stateBytes);
  }

  /** Returns the share for answers that their clients have not read yet. */
  public long answers(long stateBytes) {
    return borrowed(stateBytes);
  }

  /**
   * Returns the share for calls that wait to be sent to their leaders. It costs no further heap,
   * because the senders of these calls count the same bytes in their own shares.
   */
  public long forwarded() {
    return heapBytes / 8;
  }

  /**
   * Returns the share for replays and for the messages of services. The share is small because each
   * message is copied on its way through the log, and reaches the journals of all nodes.
   */
  public long attempts() {
    return heapBytes / 32;
  }

  /**
   * Returns the heap that a node needs if all shares and their reserves are used up.
   *
   * @param stateBytes the size of the state, at most {@link #budgetedState}
   */
  long fullNode(long stateBytes) {
    return EMPTY_NODE
        + stateBytes
        + (long) (data() * KEY_SHARE)
        + bodies()
        + bodyReserve()
        + BUILT_IN_COST * builtInCalls(stateBytes)
        + queuedRecords(stateBytes)
        + answers(stateBytes)
        + attempts()
        + longestMessage(); // The oldest attempt may exceed the share of the attempts.
  }
}
