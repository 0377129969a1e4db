package io.raftlessons.snapshots;

import io.raftlessons.replication.DurableStateMachine;
import io.raftlessons.replication.MachineGuard;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.replication.UnclosedSnapshotException;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.io.OutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the view of an empty state machine before its server starts. A view that does not close
 * its stream would otherwise show only at the first snapshot, perhaps days later.
 */
final class SnapshotTrial {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotTrial.class);

  private SnapshotTrial() {}

  /**
   * Tries a machine in memory. A durable machine may have a large state, and is left alone.
   *
   * @throws IllegalArgumentException if the view does not close its stream
   */
  static void requireClosedStream(StateMachine machine) {
    if (machine instanceof DurableStateMachine) {
      return;
    }
    try {
      MachineGuard.run(() -> write(machine.snapshot()));
    } catch (UnclosedSnapshotException e) {
      throw new IllegalArgumentException(
          "cannot start with this " + machine.getClass().getName() + ": " + Reasons.of(e));
    } catch (Throwable e) {
      // A server takes its first snapshot of a later state, for which the same code may work.
      LOG.info("cannot try a snapshot of the empty state machine: {}", Reasons.of(e));
    }
  }

  private static void write(StateMachine.Snapshot view) throws IOException {
    try {
      MachineGuard.write(view, OutputStream.nullOutputStream(), () -> false);
    } finally {
      ViewRelease.release(view);
    }
  }
}
