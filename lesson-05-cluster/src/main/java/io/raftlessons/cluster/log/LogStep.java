package io.raftlessons.cluster.log;

import io.raftlessons.cluster.log.wire.CopyChange;
import io.raftlessons.runtime.StalledLink;
import io.raftlessons.wire.SegmentMessage;
import java.util.List;

/**
 * Gives the classes of this package the time, the network, the disk and Raft while they process one
 * input. They must not keep a reference to it. {@code LogNode} implements this interface, and
 * carries out the requests.
 */
public interface LogStep {
  /** Returns a monotonic time in nanoseconds. */
  long now();

  /**
   * Returns {@link #now} minus the time during which this node was paused. Timeouts for other nodes
   * use this time, because a paused node cannot hear them. A lease must never use it.
   */
  default long runningTime() {
    return now();
  }

  /**
   * Returns whether a node is probably running: it has left no message of this node unanswered for
   * an election timeout. This node itself is responsive unless a sync has taken that long. Returns
   * false if this node keeps no record of that.
   */
  default boolean isResponsive(String node) {
    return false;
  }

  /** Returns the links between nodes that lose large messages, as far as this node knows. */
  default List<StalledLink> stalledLinks() {
    return List.of();
  }

  /** Sends a message, also to this node itself. It may get lost. */
  void send(String to, SegmentMessage message);

  /** Sends a message when everything that this node has written so far is on disk. */
  void sendAfterSync(String to, SegmentMessage message);

  /**
   * Writes a change of a copy to this node's copy store, with the next sync. {@link
   * LogServer#persisted} is called when the change is on disk.
   */
  void write(CopyChange change);

  /**
   * Reads records of a copy from this node's disk and sends them.
   *
   * @param request the message that asked for them
   */
  void sendRecords(String to, SegmentMessage request);

  /**
   * Asks Raft for the current chain of a partition. The read is linearizable. {@link
   * PartitionLog#onChain} gets the answer.
   */
  void readChain(int partition);

  /**
   * Asks Raft to replace the chain of a partition if it still is {@code expected}. {@link
   * PartitionLog#onReplaced} gets the answer.
   */
  void replaceChain(int partition, Chain expected, Chain next);
}
