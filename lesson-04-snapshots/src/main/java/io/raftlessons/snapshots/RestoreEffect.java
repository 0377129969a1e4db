package io.raftlessons.snapshots;

import io.raftlessons.core.Effect;
import io.raftlessons.replication.RaftException;

/**
 * The effects of restoring a snapshot that a user has supplied. {@link RestoreCalls} reads the
 * caller's stream and completes the caller's future. {@link RestoreIo} acts on {@link PartsEnded}.
 */
sealed interface RestoreEffect extends Effect {
  /**
   * Asks for the next bytes of the snapshot. {@link Restores#partRead} or {@link Restores#giveUp}
   * gets the answer.
   */
  record ReadPart(long requestId, int bytes) implements RestoreEffect {}

  /** Reports that the group has the state of the snapshot from {@code index} on. */
  record RestoreDone(long requestId, long index) implements RestoreEffect, Effect.Answer {}

  record RestoreFailed(long requestId, RaftException why) implements RestoreEffect, Effect.Answer {}

  /**
   * Reports that the state machine has moved past a part, and not by another part. If the restore
   * of that part is unfinished, no leader can continue it.
   */
  record PartsEnded(long lastPartIndex) implements RestoreEffect {}
}
