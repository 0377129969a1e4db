package io.raftlessons.replication;

import io.raftlessons.core.Step;

/** Receives what a leader finds out about its followers, after it has happened. */
public interface PeerListener {
  /**
   * Called when the follower needs entries that are no longer in the leader's log. The leader then
   * sends it only heartbeats until {@link Replication#snapshotEnded}.
   */
  default void fellBehind(Step step, String peer) {}

  /**
   * Called when the leader has deleted entries that a responding follower still needs.
   *
   * @param why the cause and the remedy, in sentences for an operator
   */
  default void retentionExceeded(Step step, String peer, String why) {}
}
