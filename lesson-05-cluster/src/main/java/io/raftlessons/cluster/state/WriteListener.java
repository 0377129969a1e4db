package io.raftlessons.cluster.state;

import io.raftlessons.cluster.group.Place;

/** Observes which records a {@link ClusterMachine} contains, on the loop that applies them. */
public interface WriteListener {
  WriteListener NONE = new WriteListener() {};

  /**
   * Receives an applied record.
   *
   * @param position the LSN, or the index in the log of the Raft group
   * @param isWrite false for bookkeeping, which a restored cluster repeats by itself
   */
  default void applied(Place place, long position, long logTimeMillis, boolean isWrite) {}

  /** Receives the next LSN of each partition after the machine has read a snapshot. */
  default void restored(long[] next) {}

  /**
   * Receives the log time of the Raft group's last command for registered services, after the
   * machine has taken the group's state from a snapshot. The time is 0 if there is no such command.
   */
  default void restoredGroup(long logTimeMillis) {}
}
