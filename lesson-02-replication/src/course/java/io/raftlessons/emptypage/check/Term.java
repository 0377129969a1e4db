package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** What the messages of a group have shown of one term. Arrays are indexed by server. */
final class Term {
  /** The voters that a leader was asked for when its saved log ended at an index, as bits. */
  record RequestedChange(int lastIndex, int voters) {}

  final int number;
  int leader = RaftServer.NOBODY;
  final int[] votedFor;

  /** Whether the leader has won with a majority that consists of other servers only. */
  boolean isWonWithoutOwnVote;

  /** The message by which the leader first acted as one; null if {@code isLeader} came first. */
  @Nullable Object firstAppend;

  /** The candidates whose requests have reached each server before a higher term, as bits. */
  final int[] askedBy;

  /** The servers that an AppendEntries of this term has reached before a higher term, as bits. */
  int reached;

  /** The replies with a later term that servers have sent after a message of this term. */
  final List<RaftServer.Message> repliesOfLaterTerms = new ArrayList<>();

  /** The entries of this term that servers have received, at {@code index * servers + server}. */
  final BitSet entriesReceived = new BitSet();

  /** The servers whose votes have reached each candidate, as bits. */
  final int[] votesReceived;

  /** The last entry that each candidate has named, as a {@link #rank}; -1 for other servers. */
  final long[] claimed;

  /** The highest index that each server has confirmed to the leader. */
  final int[] confirmed;

  /** The terms of the leader's entries by index, as far as its messages state them. */
  final Map<Integer, Integer> leaderLog = new HashMap<>();

  /** The lowest index at which the leader has sent an entry of this term. */
  int firstOwnIndex = Integer.MAX_VALUE;

  /** The voters in the leader's log by index, as bits. Index 0 has the first voters. */
  final NavigableMap<Integer, Integer> configurations = new TreeMap<>();

  /** The changes that the leader was asked for. It may use one before it saves or sends it. */
  final List<RequestedChange> requestedChanges = new ArrayList<>();

  Term(int number, int servers, int firstVoters) {
    this.number = number;
    configurations.put(0, firstVoters);
    votedFor = new int[servers];
    askedBy = new int[servers];
    votesReceived = new int[servers];
    claimed = new long[servers];
    confirmed = new int[servers];
    Arrays.fill(votedFor, RaftServer.NOBODY);
    Arrays.fill(claimed, -1);
  }

  /**
   * Returns whether a server has cast a vote that has elected the leader, or may still elect one.
   */
  boolean hasBindingVote(int voter) {
    return votedFor[voter] != RaftServer.NOBODY
        && (leader == RaftServer.NOBODY || leader == votedFor[voter])
        && !(voter == leader && isWonWithoutOwnVote);
  }

  /**
   * Returns whether a server may have created entries of this term. A server that handles several
   * messages in one call can win, append and step down without being seen as the leader.
   */
  boolean mayHaveLed(int server) {
    return leader == RaftServer.NOBODY ? votesReceived[server] != 0 : leader == server;
  }

  /** Returns whether a test holds for any voters with which the leader may commit an index. */
  boolean anyVotersFrom(int index, IntPredicate test) {
    for (RequestedChange change : requestedChanges) {
      if (change.lastIndex() >= index && test.test(change.voters())) {
        return true;
      }
    }
    int atIndex = 0;
    for (Map.Entry<Integer, Integer> configuration : configurations.entrySet()) {
      if (configuration.getKey() <= index) {
        atIndex = configuration.getValue();
      } else if (test.test(configuration.getValue())) {
        return true;
      }
    }
    return test.test(atIndex);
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
