package io.raftlessons.core;

/**
 * Receives changes of role after they happened. {@link RaftCore} calls every {@link Part}, in
 * lesson order, and a part overrides what it needs.
 */
public interface RoleListener {
  /**
   * Called when this server steps down or adopts a higher term, whatever the role was before.
   * {@code AbstractElection} forgets its votes, and {@code Heartbeats} stops sending. The parts of
   * later lessons forget their followers, and fail their open reads and changes.
   */
  default void becameFollower(Step step) {}

  /**
   * Called when this server starts an election. In lesson 3, {@code AbstractReadLevels} fails the
   * reads that wait for the former leader.
   */
  default void becameCandidate(Step step) {}

  /**
   * Called when this server has won an election. {@code Heartbeats} begins to send. From lesson 2
   * on, {@code AbstractReplication} does that instead, and appends the no-op entry. {@code
   * AbstractMembership} and {@code AbstractSnapshots} reset their records of the followers.
   */
  default void becameLeader(Step step) {}
}
