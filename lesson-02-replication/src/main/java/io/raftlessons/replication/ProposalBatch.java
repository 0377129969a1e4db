package io.raftlessons.replication;

import io.raftlessons.core.Step;
import io.raftlessons.runtime.Internal;

/**
 * One or more proposals that wait together in the queue of a busy leader.
 *
 * @hidden
 */
@Internal
public interface ProposalBatch {
  /** Returns the approximate size of this batch in memory. The size never changes. */
  int bytes();

  /**
   * Proposes the remaining entries. The server may have lost its leadership during the wait.
   *
   * @return false if the leader is busy, so that some entries have to wait
   */
  boolean propose(Step step);

  /** Called instead of further proposals if the queue is full or the server has stopped. */
  default void refused(RaftException why) {}
}
