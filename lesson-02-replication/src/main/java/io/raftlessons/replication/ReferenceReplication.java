package io.raftlessons.replication;

import com.google.protobuf.ByteString;
import io.raftlessons.core.Electorate;
import io.raftlessons.core.Gate;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Step;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Entry;
import java.util.function.LongSupplier;

/** The rules of log replication (§5.3) and of committing (§5.4). */
public class ReferenceReplication extends AbstractReplication {
  public ReferenceReplication(
      RaftConfig config,
      ReplicationConfig bounds,
      RaftLog log,
      Electorate electorate,
      Gate gate,
      LongSupplier clock) {
    super(config, bounds, log, electorate, gate, clock);
  }

  /** §5.4.2, §8: entries of earlier terms are committed only with an entry of this term. */
  @Override
  protected void startTerm(Step step) {
    append(step, next(step, Entry.Type.NOOP, ByteString.EMPTY));
  }

  /** Figure 2, Leaders: append a command from a client to the local log. */
  @Override
  protected Entry appendCommand(
      Step step, Entry.Type type, ByteString data, ByteString extensions) {
    return append(step, next(step, type, data).setExtensions(extensions));
  }

  /** Figure 2, AppendEntries, receiver steps 2 to 4. */
  @Override
  protected boolean appendEntries(Step step, AppendEntries request) {
    if (!log.covers(request.getPrevLogIndex(), request.getPrevLogTerm())) {
      // Step 2: appending after a gap or a conflict would make the two logs diverge (§5.3).
      return false;
    }
    for (int i = 0; i < request.getEntriesCount(); i++) {
      Entry entry = request.getEntries(i);
      // Truncating without a conflict would let a late message delete committed entries (§5.3).
      if (!log.covers(entry.getIndex(), entry.getTerm())) {
        truncateFrom(step, entry.getIndex()); // step 3
        appendAll(step, request.getEntriesList().subList(i, request.getEntriesCount())); // step 4
        break;
      }
    }
    return true;
  }

  /** Figure 2, AppendEntries, receiver step 5. */
  @Override
  protected void followCommit(Step step, AppendEntries request) {
    // Entries after this message may differ from the leader's, and must not be applied.
    long verified = request.getPrevLogIndex() + request.getEntriesCount();
    long commit = Math.min(request.getLeaderCommit(), verified);
    // A late message may carry a lower index, which must not move the commit index back.
    if (commit > commitIndex) {
      commitUpTo(step, commit);
    }
  }

  /** Figure 2, Leaders: if successful, update matchIndex for the follower. */
  @Override
  protected void onSuccess(Progress follower, AppendEntriesReply reply) {
    long match = reply.getPrevLogIndex() + reply.getCount();
    // A reply beyond the end of this log would count for entries that the follower never got.
    if (match <= log.lastIndex()) {
      follower.acknowledged(match);
    }
  }

  /** Figure 2, Leaders: commit what a majority has, if it is of the current term (§5.4.2). */
  @Override
  protected void advanceCommit(Step step) {
    long highest = commitIndex;
    for (String id : electorate.members()) {
      long n = onDisk(step, id);
      if (n > highest && electorate.isQuorum(voter -> onDisk(step, voter) >= n)) {
        highest = n;
      }
    }
    // A later leader can still overwrite an entry of an earlier term, even if a majority has stored
    // it (§5.4.2, Figure 8).
    if (highest > commitIndex && log.termAt(highest) == step.currentTerm()) {
      commitUpTo(step, highest);
    }
  }

  @Override
  protected long onDisk(Step step, String id) {
    // If the leader counted its unsynced entries, its crash could lose a committed entry
    // (thesis 10.2.1).
    return id.equals(step.self()) ? log.persistedIndex() : matchIndex(id);
  }

  /** §5.3: a follower helps the leader to skip all entries that cannot agree. */
  @Override
  protected long highestThatMayAgree(long leadersTerm, long upTo) {
    return Math.max(log.boundary(), log.conflictHint(leadersTerm, upTo));
  }

  /** Figure 2, Leaders: if the logs do not match, decrement nextIndex and retry. */
  @Override
  protected void onRefusal(Progress follower, AppendEntriesReply reply) {
    long hint = log.conflictHint(reply.getHintTerm(), reply.getHintIndex());
    follower.rejected(reply.getPrevLogIndex(), hint);
  }
}
