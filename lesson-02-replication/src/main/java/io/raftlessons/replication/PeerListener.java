package io.raftlessons.replication;

import io.raftlessons.core.Step;

/** Receives what a leader finds out about its followers, after it has happened. */
public interface PeerListener {
  /**
   * Called when the follower needs entries that are no longer in the leader's log. The leader then
   * sends it only heartbeats until {@link Replication#snapshotEnded}. In lesson 4, {@code
   * ReferenceSnapshots.fellBehind} begins to send a snapshot.
   */
  default void fellBehind(Step step, String peer) {}

  /**
   * Called when the leader has deleted entries that a responding follower still needs. In lesson 3,
   * {@code ConfigurationChanges} keeps the cause for the error of a failed AddVoter.
   *
   * @param why the cause and the remedy, in sentences for an operator
   */
  default void retentionExceeded(Step step, String peer, String why) {}
}
