package io.raftlessons.replication;

import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.Standing;
import io.raftlessons.core.StepObserver;
import io.raftlessons.replication.Replica.Indexes;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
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
  private volatile OptionalLong leaderHeardAt = OptionalLong.empty();
  private volatile Reads.Counts readCounts = new Reads.Counts(0, 0);

  /**
   * @param next is called after this observer, for every step
   * @param learnedLogTime runs once, after the step in which this server has learned log time
   */
  PublishedState(
      RaftLog log,
      Replication replication,
      Reads reads,
      StepObserver next,
      Runnable learnedLogTime) {
    this.learnedLogTime = learnedLogTime;
    this.log = log;
    this.replication = replication;
    this.reads = reads;
    this.next = next;
    indexes = currentIndexes();
  }

  private Indexes currentIndexes() {
    return new Indexes(
        log.lastIndex(), log.lastTerm(), replication.commitIndex(), replication.lastApplied());
  }

  @Override
  public void stepped(RaftCore core, Object input, Effects effects) {
    indexes = currentIndexes();
    if (leaderHeardAt.isPresent() || !core.leader().isEmpty()) {
      leaderHeardAt = OptionalLong.of(core.leaderHeardAt());
    }
    readCounts = reads.counts();
    if (!knowsLogTime && logTimeAhead().isPresent()) {
      knowsLogTime = true;
      learnedLogTime.run();
    }
    next.stepped(core, input, effects);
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

  /**
   * Returns when this server last heard from a leader, in nanoseconds of the raft loop's clock;
   * empty if it never has.
   */
  OptionalLong leaderHeardAt() {
    return leaderHeardAt;
  }

  /**
   * Returns statistics under HashiCorp's names, as far as lessons 1 and 2 have them, and two
   * additional ones about reads.
   *
   * @param lastContact how long ago a leader was heard; empty if never
   */
  Map<String, String> stats(Standing standing, int peers, Optional<Duration> lastContact) {
    Standing.Status now = standing.status();
    Indexes at = indexes;
    Reads.Counts counts = readCounts;
    Map<String, String> stats = new TreeMap<>();
    stats.put("state", standing.stateOf(now));
    stats.put("term", Long.toString(now.term()));
    stats.put("leader", now.leader());
    stats.put("failure", now.failure().map(Throwable::toString).orElse("none"));
    stats.put("last_contact", lastContact.map(PublishedState::text).orElse("never"));
    stats.put("num_peers", Integer.toString(peers));
    stats.put("last_log_index", Long.toString(at.lastLogIndex()));
    stats.put("last_log_term", Long.toString(at.lastLogTerm()));
    stats.put("commit_index", Long.toString(at.commitIndex()));
    stats.put("applied_index", Long.toString(at.lastApplied()));
    stats.put("fsm_pending", Long.toString(at.commitIndex() - at.lastApplied()));
    stats.put("read_rounds", Long.toString(counts.rounds()));
    stats.put("reads_confirmed", Long.toString(counts.confirmed()));
    return stats;
  }

  private static String text(Duration contact) {
    return contact.isZero() ? "0" : contact.toMillis() + "ms";
  }
}
