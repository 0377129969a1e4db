package io.raftlessons.core;

import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.InstallSnapshot;
import io.raftlessons.wire.SnapshotMeta;

/**
 * Checks whether a correct server can have sent a message, as far as the message alone shows.
 * Invalid messages are dropped before the term rule runs, so that they cannot depose a leader. The
 * paper assumes correct servers (§5.1): bugs and damaged messages are not among the failures that
 * it tolerates.
 */
final class MessageValidator {
  /**
   * The largest valid term or index. Terms and indexes start at 0 and grow by one, so they never
   * reach this value, and neither term + 1 nor index + count overflows.
   */
  static final long LARGEST = Long.MAX_VALUE / 2;

  private MessageValidator() {}

  static boolean test(Envelope message) {
    long term = message.getTerm();
    // A vote for "" would look like no vote, and the server could vote a second time (§5.2).
    if (!isCount(term) || !isCount(message.getLife()) || message.getFrom().isEmpty()) {
      return false;
    }
    return switch (message.getBodyCase()) {
      case PRE_VOTE ->
          message.getPreVote().getRound() >= 0
              && lastEntry(
                  message.getPreVote().getLastLogIndex(),
                  message.getPreVote().getLastLogTerm(),
                  term);
      case PRE_VOTE_REPLY -> message.getPreVoteReply().getRound() >= 0;
      case REQUEST_VOTE ->
          lastEntry(
              message.getRequestVote().getLastLogIndex(),
              message.getRequestVote().getLastLogTerm(),
              term);
      case APPEND_ENTRIES -> append(message.getAppendEntries(), term);
      case APPEND_ENTRIES_REPLY -> reply(message.getAppendEntriesReply(), term);
      case READ_INDEX -> message.getReadIndex().getRequestId() >= 0;
      case READ_INDEX_REPLY ->
          message.getReadIndexReply().getRequestId() >= 0
              && isCount(message.getReadIndexReply().getReadIndex());
      case INSTALL_SNAPSHOT -> snapshot(message.getInstallSnapshot(), term);
      case INSTALL_SNAPSHOT_REPLY -> message.getInstallSnapshotReply().getOffset() >= 0;
      case SUBMIT -> isCount(message.getSubmit().getFirstAttempt());
      default -> true;
    };
  }

  /**
   * Returns whether the snapshot is no newer than its leader's term and the chunk lies within it.
   */
  private static boolean snapshot(InstallSnapshot install, long term) {
    SnapshotMeta meta = install.getMeta();
    return !meta.getId().isEmpty()
        && meta.getIndex() > 0
        && isPlace(meta.getIndex(), meta.getTerm())
        && meta.getTerm() <= term
        && meta.getConfigurationIndex() >= 0
        && meta.getConfigurationIndex() <= meta.getIndex()
        && isCount(meta.getSize())
        && isCount(install.getReceiverJoined())
        && install.getOffset() >= 0
        && install.getOffset() <= meta.getSize() - install.getData().size();
  }

  /**
   * Returns whether this can be the last log entry of a server that asks for votes in {@code term}.
   * The log cannot contain an entry of that term yet.
   */
  private static boolean lastEntry(long index, long entryTerm, long term) {
    return isPlace(index, entryTerm) && entryTerm < term;
  }

  /**
   * Returns whether the entries are consecutive and their terms never decrease or exceed the
   * leader's term.
   */
  private static boolean append(AppendEntries append, long term) {
    long index = append.getPrevLogIndex();
    long entryTerm = append.getPrevLogTerm();
    if (term == 0
        || !isPlace(index, entryTerm)
        || !isCount(append.getLeaderCommit())
        || append.getReadRound() < 0
        || !isCount(append.getReceiverJoined())
        || !isCount(append.getTime())
        || !isCount(append.getTime() + append.getTimeLag())) {
      return false;
    }
    for (Entry entry : append.getEntriesList()) {
      index++;
      boolean follows = entry.getIndex() == index && entry.getTerm() >= Math.max(1, entryTerm);
      if (!follows || entry.getType() == Entry.Type.UNRECOGNIZED || entry.getTime() < 0) {
        return false;
      }
      entryTerm = entry.getTerm();
    }
    return isCount(index) && entryTerm <= term;
  }

  private static boolean reply(AppendEntriesReply reply, long term) {
    return isCount(reply.getPrevLogIndex())
        && isCount(reply.getCount())
        && reply.getReadRound() >= 0
        && isCount(reply.getHintIndex())
        && isCount(reply.getLastIndex())
        && isCount(reply.getAppliedIndex())
        && reply.getHintTerm() >= 0
        && reply.getHintTerm() <= term
        && isCount(reply.getTime());
  }

  /**
   * Returns whether an entry can have this index and term. Only index 0, the place before the first
   * entry, has term 0.
   */
  private static boolean isPlace(long index, long term) {
    return isCount(index) && isCount(term) && (index == 0) == (term == 0);
  }

  private static boolean isCount(long value) {
    return value >= 0 && value <= LARGEST;
  }
}
