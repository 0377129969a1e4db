package io.raftlessons.replication;

import io.raftlessons.core.Role;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The numbers of one server, for a monitoring system. Counters begin at 0 when the server starts,
 * and never fall. The three log indexes are of one moment, but the other values may be of a
 * slightly earlier or later one.
 *
 * @param role the role; FOLLOWER on a server that has stopped
 * @param term the current term
 * @param lastLogIndex the index of the last entry in the log
 * @param lastLogTerm the term of that entry
 * @param commitIndex the index up to which this server knows the log to be committed
 * @param lastApplied the index of the last entry that the state machine has applied
 * @param followerLag how many entries of this leader's log each follower has not acknowledged, by
 *     id. A follower that has not answered in this term lacks the whole log. Empty unless this
 *     server is the leader
 * @param hasHadLeader whether this server has led, or has heard from a leader, since its start
 * @param lastContact how long ago this server led or heard from a leader. Zero on the leader, and
 *     the time since the start while {@code hasHadLeader} is false
 * @param pendingSync how long the running sync of the log or the vote has taken; zero without one
 * @param machineCall how long the running call of the state machine or the running query has taken,
 *     or the write of a view for which the machine stands still; zero without one
 * @param elections the number of elections in which this server was a candidate
 * @param failedCommands the number of calls of {@code submit}, {@code apply} and {@code applyLog}
 *     on this server whose futures have failed. A cancelled future does not count
 * @param readRounds how often this server has asked a quorum whether it still leads
 * @param readsConfirmed the number of reads that those rounds have confirmed
 * @param snapshots the numbers about snapshots
 */
public record RaftMetrics(
    Role role,
    long term,
    long lastLogIndex,
    long lastLogTerm,
    long commitIndex,
    long lastApplied,
    SortedMap<String, Long> followerLag,
    boolean hasHadLeader,
    Duration lastContact,
    Duration pendingSync,
    Duration machineCall,
    long elections,
    long failedCommands,
    long readRounds,
    long readsConfirmed,
    SnapshotMetrics snapshots) {

  /**
   * The numbers about the snapshots of one server.
   *
   * @param lastIndex the last log index in the newest snapshot; 0 if there is none
   * @param lastTerm the term of that entry; 0 if there is no snapshot
   * @param taken the number of snapshots that this server has made of its own state machine
   * @param failures the number of failed attempts to take a snapshot, to store that of the leader,
   *     or to read one for a follower
   */
  public record SnapshotMetrics(long lastIndex, long lastTerm, long taken, long failures) {
    static final SnapshotMetrics NONE = new SnapshotMetrics(0, 0, 0, 0);
  }

  /** Copies the map, so that the record is immutable. */
  public RaftMetrics {
    followerLag = Collections.unmodifiableSortedMap(new TreeMap<>(followerLag));
  }
}
