package io.raftlessons.snapshots;

import io.raftlessons.core.Effect;
import io.raftlessons.replication.RaftException;

/**
 * The effects of restoring a snapshot that a user has supplied. {@link RestoreCalls} acts on all of
 * them: it reads the caller's stream, and completes the caller's future.
 */
sealed interface RestoreEffect extends Effect {
  /**
   * Asks for the next bytes of the snapshot. {@link Restores#partRead} or {@link Restores#giveUp}
   * gets the answer.
   */
  record ReadPart(long requestId, int bytes) implements RestoreEffect {}

  /** Reports that the group has the state of the snapshot from {@code index} on. */
  record RestoreDone(long requestId, long index) implements RestoreEffect {}

  record RestoreFailed(long requestId, RaftException why) implements RestoreEffect {}
}
