package io.raftlessons.cluster.services;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** The leadership of this node in a partition. Thread-safe. */
public interface Leadership {
  /**
   * Reports the beginning and the end of this node's leadership.
   *
   * @param began is called with an epoch that is higher than any before, when this node has become
   *     the leader
   * @param ended is called when this node is no longer the leader. A new segment of the same leader
   *     does not end the leadership
   */
  void observe(LongConsumer began, Runnable ended);

  /**
   * Appends a command at this node. Fails if this node is not the leader, and never forwards the
   * command: the command of an old leader must not reach the log of a new one.
   *
   * @return the result of the state machine. If this node replaces its segment meanwhile, the
   *     future still completes, or fails with the outcome {@code NOT_DONE}
   */
  CompletableFuture<byte[]> append(byte[] command);

  /**
   * Tells the other nodes which records are committed. Without this call, they learn it with the
   * next records or with the next heartbeat. Does nothing if this node is not the leader.
   */
  void announceCommit();
}
