package io.raftlessons.membership;

import io.raftlessons.core.Step;
import io.raftlessons.replication.RaftLog;
import io.raftlessons.replication.Replication;

/**
 * Tells whether this server knows that its group has committed an entry. From that commit on, the
 * id of the group is final: a quorum has stored the id, so every later leader has it.
 *
 * <p>A restart loses the commit index, so the log must show the commit. Until the first commit, a
 * leader appends only the no-op that begins its term. So a second entry of one term proves the
 * commit, and every server that has stored a command has this proof.
 *
 * <p>A recovery starts a new group, so the entries from before a recovery prove nothing.
 */
final class FirstCommit {
  private final RaftLog log;
  private final ConfigurationHistory history;
  private final Replication replication;

  FirstCommit(RaftLog log, ConfigurationHistory history, Replication replication) {
    this.log = log;
    this.history = history;
    this.replication = replication;
  }

  boolean isKnown(Step step) {
    return replication.committedInOwnTerm(step)
        || hasCommitAfterConfiguration(step)
        || hasRecordedDisk(step)
        || hasTwoEntriesOfOneTerm(step);
  }

  /** Ignores the snapshot of a bootstrap, which ends with the first configuration. */
  private boolean hasCommitAfterConfiguration(Step step) {
    long commitIndex = replication.commitIndex();
    return commitIndex > history.committedIndex() && isOfThisGroup(step, commitIndex);
  }

  /** Relies on {@link DiskRecorder}, whose configuration is appended only after a commit. */
  private boolean hasRecordedDisk(Step step) {
    return history.latest().getServersList().stream().anyMatch(server -> server.getStorage() != 0)
        && isOfThisGroup(step, history.latestIndex());
  }

  private boolean hasTwoEntriesOfOneTerm(Step step) {
    for (long index = log.lastIndex(); index > log.boundary(); index--) {
      if (log.termAt(index) == log.termAt(index - 1)) {
        return isOfThisGroup(step, index);
      }
    }
    return false;
  }

  /** Returns whether no recovery has followed the entry, or the snapshot that has replaced it. */
  private boolean isOfThisGroup(Step step, long index) {
    long term = log.termAt(Math.max(index, log.boundary()));
    return Bootstrap.recoveries(term) == Bootstrap.recoveries(step.currentTerm());
  }
}
