package io.raftlessons.membership;

import io.raftlessons.core.Part;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Step;
import io.raftlessons.election.Election;
import io.raftlessons.replication.LogListener;
import io.raftlessons.replication.RaftLog;
import io.raftlessons.replication.Replication;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.HardState;
import java.util.Optional;

/**
 * Lesson 3's part: single-server changes (thesis chapter 4) and leadership transfer (thesis 3.10).
 * {@link ReferenceMembership} is the reference solution; a student writes another implementation.
 * Each request gets one answer, a {@link MembershipEffect} with the request id of the caller.
 */
public interface Membership extends Part, LogListener {
  /**
   * Makes a change of the configuration as soon as that is allowed: this leader must have committed
   * an entry of its own term, and all earlier configurations must be committed.
   *
   * @param prevIndex the log index of the configuration on which the caller bases the change. If it
   *     is not the newest one, the change fails with a conflict. 0 accepts any configuration
   * @param deadline when the caller gives up, in nanoseconds of the raft loop's clock
   */
  void change(Step step, long requestId, Change change, long prevIndex, long deadline);

  /**
   * Transfers leadership to another voter. The transfer is aborted after a minimum election
   * timeout, and fails if the leader loses its quorum before that.
   *
   * @param target the id of the voter; "" for the one with the most complete log
   */
  void transfer(Step step, long requestId, String target);

  /**
   * Writes the first configuration of a server that has no state.
   *
   * @return why this was refused; empty if it was done
   */
  Optional<String> bootstrap(Step step, Configuration configuration);

  /**
   * Notes that the server has got a snapshot, which contains a configuration (Figure 13, receiver
   * step 8).
   *
   * @param index the last index of the snapshot. The configuration replaces those of the log up to
   *     there
   * @param configurationIndex the log index of the configuration, at most {@code index}
   */
  void restored(Step step, long index, long configurationIndex, Configuration configuration);

  /** Creates the membership part: {@code ReferenceMembership::new} or a student's constructor. */
  interface Factory {
    /**
     * @param stored identifies the disk of this server and its current start on that disk
     */
    Membership create(
        RaftConfig config,
        HardState stored,
        RaftLog log,
        ConfigurationHistory history,
        Transfer transfer,
        Election election,
        Replication replication);
  }
}
