package io.raftlessons.replication;

import java.io.IOException;

/** Sets the state of a state machine to that of a snapshot. */
public interface MachineRestore {
  void into(StateMachine machine) throws IOException;

  /** Frees the snapshot. The server calls this method instead if it has stopped before. */
  default void discard() {}
}
