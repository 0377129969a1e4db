package io.raftlessons.replication;

import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.Role;
import io.raftlessons.core.StepObserver;
import io.raftlessons.replication.Replica.Indexes;
import java.util.Collections;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of a server that other threads than the raft loop may read. Updated after every step.
 */
final class PublishedState implements StepObserver {
  private final RaftLog log;
  private final Replication replication;
  private final Reads reads;
  private final StepObserver next;
  private final Runnable learnedLogTime;
  private boolean knowsLogTime;
  private volatile Indexes indexes;
  private volatile long leaderHeardAt;
  private volatile boolean hasHadLeader;
  private volatile SortedMap<String, Long> followerLag = Collections.emptySortedMap();
  private volatile Reads.Counts readCounts = new Reads.Counts(0, 0);

  /** The number of terms in which this server was a candidate since its start. */
  private volatile long elections;

  /** The latest of those terms; 0 if there is none. */
  private long lastElectionTerm;

  /**
   * @param now the start time, in nanoseconds of the raft loop
   * @param next is called after this observer, for every step
   * @param learnedLogTime runs once, after the step in which this server has learned log time
   */
  PublishedState(
      RaftLog log,
      Replication replication,
      Reads reads,
      long now,
      StepObserver next,
      Runnable learnedLogTime) {
    this.learnedLogTime = learnedLogTime;
    this.log = log;
    this.replication = replication;
    this.reads = reads;
    this.next = next;
    leaderHeardAt = now;
    indexes = currentIndexes();
  }

  private Indexes currentIndexes() {
    return new Indexes(
        log.lastIndex(), log.lastTerm(), replication.commitIndex(), replication.lastApplied());
  }

  @Override
  public void stepped(RaftCore core, Object input, Effects effects) {
    indexes = currentIndexes();
    leaderHeardAt = core.leaderHeardAt();
    if (!core.leader().isEmpty()) {
      hasHadLeader = true;
    }
    followerLag = currentLag();
    countElection(core);
    readCounts = reads.counts();
    if (!knowsLogTime && logTimeAhead().isPresent()) {
      knowsLogTime = true;
      learnedLogTime.run();
    }
    next.stepped(core, input, effects);
  }

  private SortedMap<String, Long> currentLag() {
    SortedMap<String, Long> lag = new TreeMap<>();
    for (String follower : replication.followers()) {
      lag.put(follower, log.lastIndex() - replication.progress(follower).matchIndex());
    }
    return lag;
  }

  private void countElection(RaftCore core) {
    if (core.role() != Role.FOLLOWER && core.currentTerm() > lastElectionTerm) {
      lastElectionTerm = core.currentTerm();
      elections = elections + 1;
    }
  }

  @Override
  public void failed(Throwable cause) {
    next.failed(cause);
  }

  OptionalLong quorumTimeAhead() {
    return replication.quorumTimeAhead();
  }

  OptionalLong logTimeAhead() {
    return replication.logTimeAhead();
  }

  Indexes indexes() {
    return indexes;
  }

  /** Returns whether this server has led, or has heard from a leader, since its start. */
  boolean hasHadLeader() {
    return hasHadLeader;
  }

  /**
   * Returns when this server last led or heard from a leader, in nanoseconds of the raft loop's
   * clock; its start time if neither has happened.
   */
  long leaderHeardAt() {
    return leaderHeardAt;
  }

  /** Returns how many entries each follower has not acknowledged. The map never changes. */
  SortedMap<String, Long> followerLag() {
    return followerLag;
  }

  long elections() {
    return elections;
  }

  Reads.Counts readCounts() {
    return readCounts;
  }
}
