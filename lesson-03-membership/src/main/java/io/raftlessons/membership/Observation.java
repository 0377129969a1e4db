package io.raftlessons.membership;

import io.raftlessons.core.Role;
import io.raftlessons.wire.Server;
import java.time.Duration;
import java.util.Optional;

/** A change that a server reports to its observers (HashiCorp's Observation). */
public sealed interface Observation {
  /**
   * The server has a new role, or it has stopped by itself.
   *
   * @param failure why the server has stopped by itself; empty if it has not
   */
  record RaftState(Role role, long term, Optional<Throwable> failure) implements Observation {
    /** Creates the observation of a server that has not failed. */
    public RaftState(Role role, long term) {
      this(role, term, Optional.empty());
    }
  }

  /** The group has a new leader; "" if this server knows none. */
  record LeaderObservation(String leader) implements Observation {}

  /**
   * This server is the leader and has not heard from a member for an election timeout. Unlike in
   * HashiCorp's library, the observation is not repeated while the member stays silent.
   */
  record FailedHeartbeatObservation(String peer, Duration lastContact) implements Observation {}

  /**
   * This leader hears from a member again, whose failure it has reported in the same term. No
   * server reports the end of a failure from an earlier term, so an observer must forget all
   * failures at each {@link RaftState}. The next leader reports the members that are still silent.
   */
  record ResumedHeartbeatObservation(String peer) implements Observation {}

  /** A member was added or removed, or its data in the configuration has changed. */
  record PeerObservation(Server server, boolean removed) implements Observation {}
}
