package io.raftlessons.replication;

import io.raftlessons.core.Effect;

/**
 * The answer to a request for a read index. {@code ReadCalls} receives it, and completes the
 * caller's future.
 */
public sealed interface ReadEffect extends Effect {
  /**
   * The read is confirmed. The state machine may be read when it has applied everything up to
   * {@code readIndex}.
   */
  record ReadReady(long requestId, long readIndex) implements ReadEffect {}

  /**
   * The read was not confirmed and never will be.
   *
   * @param leader the id of the leader; "" if unknown
   */
  record ReadFailed(long requestId, Reason reason, String why, String leader)
      implements ReadEffect, Effect.Answer {}

  /** Why a read failed. */
  enum Reason {
    NOT_LEADER,
    /** Leadership ended before a quorum had answered. */
    LEADERSHIP_LOST,
    /** Too many reads are waiting, or another part of the server refuses reads for a short time. */
    BUSY
  }
}
