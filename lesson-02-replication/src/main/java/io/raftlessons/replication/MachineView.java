package io.raftlessons.replication;

import io.raftlessons.wire.Entry;
import org.jspecify.annotations.Nullable;

/**
 * The state of the state machine at one index of the log.
 *
 * @param at the last applied entry
 * @param configuration the last configuration entry up to there; null if there was none
 * @param state the view. Unless it is frozen, the machine stands still until {@link
 *     Replica#viewWritten} is called
 */
public record MachineView(LogStart at, @Nullable Entry configuration, StateMachine.Snapshot state) {

  /** Returns whether later entries leave {@link #state} unchanged. */
  public boolean isFrozen() {
    return state instanceof FrozenSnapshot;
  }
}
