package io.raftlessons.membership;

import io.raftlessons.core.Step;
import io.raftlessons.core.TermRule;
import io.raftlessons.replication.RaftLog;
import io.raftlessons.replication.Replication;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Server;
import io.raftlessons.wire.SnapshotMeta;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that the leader of a recovered group lacks entries that this server stored before the
 * recovery. That happens if this server was not recovered, or was down during the first election.
 *
 * <p>The former group may have committed these entries, so this server warns before it drops them.
 * If it knows that they are committed, it stops, because its state machine cannot undo them. It
 * also stops if its recovery lists servers that have lost their data and founded another group. A
 * leader on an old copy of its directory can lack committed entries too, without any recovery.
 *
 * <p>Each stop marks the disk. A restart forgets the commit index, and the next leader may send a
 * snapshot that shows no conflict. Without the mark, this server would then drop its entries.
 */
final class RecoveryLossCheck {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryLossCheck.class);

  private static final String ADVICE =
      "Keep all directories and their copies, and compare them"
          + " (docs/embed/members.md#compare-two-sides). A recovery keeps the most complete log"
          + " only if you list and recover all survivors";

  /** The index of the configuration that a recovery of this server has appended; 0 if none. */
  private final long recoveredIndex;

  private final RaftLog log;
  private final ConfigurationHistory history;
  private final Replication replication;

  /** The term of the last warning about a snapshot, which has many chunks; 0 if there was none. */
  private long warnedTerm;

  /** Whether this server has marked its disk, and stops as soon as the mark is stored. */
  private boolean stopping;

  RecoveryLossCheck(
      long recoveredIndex, RaftLog log, ConfigurationHistory history, Replication replication) {
    this.recoveredIndex = recoveredIndex;
    this.log = log;
    this.history = history;
    this.replication = replication;
  }

  /**
   * Compares an admitted message with the log, before this server handles the message. The caller
   * must drop the message if this server {@link #isStopping} afterwards.
   */
  void check(Step step, Envelope message) {
    if (isFromLeaderWithNewDisk(message) && leadsAnotherGroup(message)) {
      stop(
          step,
          "the recovery of "
              + step.self()
              + " lists "
              + message.getFrom()
              + ", which has a new disk and leads another group. Recover only servers that have"
              + " their data. "
              + RefusalAdvice.TWO_SIDES);
    }
    if (message.getTerm() < step.currentTerm() || stopping) {
      return;
    }
    if (message.hasAppendEntries()) {
      checkEntries(step, message);
    } else if (message.hasInstallSnapshot()) {
      checkSnapshot(step, message);
    }
  }

  /** Returns whether this server stops in order to keep its data. */
  boolean isStopping() {
    return stopping;
  }

  private void stop(Step step, String why) {
    if (!stopping) {
      stopping = true;
      step.refuseDisk(why);
    }
  }

  /** Returns whether the leader had another disk before this server's uncommitted recovery. */
  private boolean isFromLeaderWithNewDisk(Envelope message) {
    boolean isRecoveryUncommitted =
        history.latestIndex() == recoveredIndex
            && history.committedIndex() < recoveredIndex
            && isBeforeRecovery(recoveredIndex - 1, log.termAt(recoveredIndex));
    if (!isRecoveryUncommitted || !TermRule.fromLeader(message.getBodyCase())) {
      return false;
    }
    Server former = Configurations.find(history.at(recoveredIndex - 1), message.getFrom());
    return former != null
        && former.getStorage() != 0
        && former.getStorage() != message.getStorage();
  }

  /** A new disk alone proves nothing: the group may have replaced it while this server was down. */
  private boolean leadsAnotherGroup(Envelope message) {
    long origin = GroupIdentityCheck.origin(message.getGroup());
    boolean hasOtherOrigin = origin != 0 && origin != GroupIdentityCheck.originOf(history.latest());
    boolean wasNotRecovered = Bootstrap.recoveries(message.getTerm()) == 0;
    // Servers that were only bootstrapped can have learned the term of the recovery from a vote.
    boolean beganEmpty =
        message.getAppendEntries().getEntriesList().stream()
            .filter(entry -> entry.getIndex() == Bootstrap.FIRST_INDEX + 1)
            .anyMatch(entry -> isBeforeRecovery(entry.getIndex(), entry.getTerm()));
    return hasOtherOrigin || wasNotRecovered || beganEmpty;
  }

  private void checkEntries(Step step, Envelope message) {
    AppendEntries request = message.getAppendEntries();
    requireCommittedKept(step, message, request.getPrevLogIndex(), request.getPrevLogTerm());
    if (lacks(request.getPrevLogIndex(), request.getPrevLogTerm())) {
      return; // This server rejects the request, and drops nothing.
    }
    for (Entry entry : request.getEntriesList()) {
      long index = entry.getIndex();
      requireCommittedKept(step, message, index, entry.getTerm());
      if (stopping) {
        return;
      }
      if (lacks(index, entry.getTerm())) {
        if (index <= replication.commitIndex()) {
          stop(
              step,
              "entry "
                  + index
                  + " is committed and the leader has another one. The directory of "
                  + message.getFrom()
                  + " may be an old copy. "
                  + RefusalAdvice.TWO_SIDES);
        } else if (mayHaveWritesFrom(index) && isBeforeRecovery(index, message.getTerm())) {
          LOG.warn(
              "{} drops its entries {} to {}, because the leader {} was recovered without them."
                  + " They may contain acknowledged writes. {}",
              step.self(),
              index,
              log.lastIndex(),
              message.getFrom(),
              ADVICE);
        }
        return;
      }
    }
  }

  /** Returns whether the log has more than the entry of its own recovery from this index on. */
  private boolean mayHaveWritesFrom(long index) {
    boolean isOwnRecovery = index == recoveredIndex && index == history.latestIndex();
    return index < log.lastIndex() || (index == log.lastIndex() && !isOwnRecovery);
  }

  private void checkSnapshot(Step step, Envelope message) {
    SnapshotMeta meta = message.getInstallSnapshot().getMeta();
    requireCommittedKept(step, message, meta.getIndex(), meta.getTerm());
    if (stopping) {
      return;
    }
    long lastReplaced = Math.min(meta.getIndex(), log.lastIndex());
    if (lacks(meta.getIndex(), meta.getTerm())
        && lastReplaced > Bootstrap.FIRST_INDEX
        && isBeforeRecovery(lastReplaced, message.getTerm())
        && warnedTerm != message.getTerm()) {
      warnedTerm = message.getTerm();
      LOG.warn(
          "{} drops its entries up to {} for a snapshot of the leader {}. The entries are from"
              + " before a recovery, so the snapshot may lack acknowledged writes. {}",
          step.self(),
          log.lastIndex(),
          message.getFrom(),
          ADVICE);
    }
  }

  /** Stops this server if the leader's entry has taken the place of a committed one. */
  private void requireCommittedKept(Step step, Envelope message, long index, long term) {
    long commitIndex = replication.commitIndex();
    // Replication does not compare the entries that a snapshot covers, so the states would diverge.
    if (index <= commitIndex && isBeforeRecovery(commitIndex, term)) {
      stop(
          step,
          "entry "
              + commitIndex
              + " is committed, but the leader "
              + message.getFrom()
              + " was recovered without it. "
              + ADVICE);
    }
  }

  private boolean lacks(long index, long term) {
    return index >= log.boundary() && !log.has(index, term);
  }

  /** Returns whether a recovery lies between this server's entry and the term. */
  private boolean isBeforeRecovery(long index, long term) {
    long ownTerm = log.termAt(Math.max(index, log.boundary()));
    return Bootstrap.recoveries(ownTerm) < Bootstrap.recoveries(term);
  }
}
