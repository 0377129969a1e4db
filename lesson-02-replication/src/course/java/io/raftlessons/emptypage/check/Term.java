package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Message;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the messages of a group have shown of one term. Arrays are indexed by server. */
final class Term {
  final int number;
  int leader = RaftServer.NOBODY;
  final int[] votedFor;

  /** The message by which the leader first acted as one; null if {@code isLeader} came first. */
  @Nullable Message firstAppend;

  /** The candidates whose requests have reached each server before a higher term, as bits. */
  final int[] askedBy;

  /** The servers that an AppendEntries of this term has reached before a higher term, as bits. */
  int reached;

  /** The entries of this term that servers have received, at {@code index * servers + server}. */
  final BitSet entriesReceived = new BitSet();

  /** The servers whose votes have reached each candidate, as bits. */
  final int[] votesReceived;

  /** The last entry that each candidate has named, as a {@link #rank}; -1 for other servers. */
  final long[] claimed;

  /** The highest index that each server has confirmed to the leader. */
  final int[] confirmed;

  /** The terms of the leader's entries by index, as far as its messages state them. */
  final Map<Integer, Integer> leaderLog = new TreeMap<>();

  /** The lowest index at which the leader has sent an entry of this term. */
  int firstOwnIndex = Integer.MAX_VALUE;

  Term(int number, int servers) {
    this.number = number;
    votedFor = new int[servers];
    askedBy = new int[servers];
    votesReceived = new int[servers];
    claimed = new long[servers];
    confirmed = new int[servers];
    Arrays.fill(votedFor, RaftServer.NOBODY);
    Arrays.fill(claimed, -1);
  }

  /** Returns a number that orders logs by their last entries, as section 5.4.1 does. */
  static long rank(int index, int term) {
    return ((long) term << 32) + index;
  }

  /** Returns the entry of a rank as index:term. */
  static String entryOf(long rank) {
    return (int) rank + ":" + (rank >> 32);
  }
}
