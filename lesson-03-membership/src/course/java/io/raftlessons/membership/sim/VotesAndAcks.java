package io.raftlessons.membership.sim;

import io.raftlessons.sim.Violation;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Envelope;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Records the votes and acknowledgements of all servers, and which of them count. A server whose
 * disk was emptied has forgotten its votes and acknowledgements. As long as such a server is a
 * member, its votes and acknowledgements do not count.
 */
final class VotesAndAcks {
  /**
   * For each server and term, the highest index that it has acknowledged to the leader of that
   * term.
   */
  private final Map<String, Map<Long, Long>> acknowledged = new TreeMap<>();

  /**
   * For each server and term, the candidates that got its vote. A server may have voted for two
   * candidates if its disk was emptied in between.
   */
  private final Map<String, Map<Long, Set<String>>> votes = new TreeMap<>();

  private final Set<String> worthless = new TreeSet<>();

  /** Notes a message that was sent. */
  void sent(Envelope message) {
    String from = message.getFrom();
    if (message.getAppendEntriesReply().getSuccess()) {
      acknowledged(from, message.getTerm(), match(message.getAppendEntriesReply()));
    } else if (message.getRequestVoteReply().getGranted() && !worthless.contains(from)) {
      votes
          .computeIfAbsent(from, i -> new TreeMap<>())
          .computeIfAbsent(message.getTerm(), i -> new TreeSet<>())
          .add(message.getTo());
    }
  }

  /** Returns the index up to which the follower has the leader's log on disk. */
  static long match(AppendEntriesReply success) {
    return success.getPrevLogIndex() + success.getCount();
  }

  void acknowledged(String by, long term, long index) {
    if (!worthless.contains(by)) {
      acknowledged.computeIfAbsent(by, i -> new TreeMap<>()).merge(term, index, Math::max);
    }
  }

  private boolean hasAcknowledged(String by, long term, long index) {
    Map<Long, Long> terms = acknowledged.get(by);
    return terms != null && terms.getOrDefault(term, 0L) >= index;
  }

  private boolean hasVoted(String by, long term, String candidate) {
    Map<Long, Set<String>> terms = votes.get(by);
    return terms != null && terms.containsKey(term) && terms.get(term).contains(candidate);
  }

  /**
   * Checks that a leader may commit.
   *
   * @throws Violation if fewer than a majority of these voters have acknowledged the entries
   */
  void checkCommitQuorum(String leader, Set<String> voters, long index, long term) {
    long have = count(voters, v -> v.equals(leader) || hasAcknowledged(v, term, index));
    if (have <= voters.size() / 2) {
      throw new Violation(
          "OnlyVotersCommit",
          String.format(
              Locale.ROOT,
              "%s commits entries up to %d in term %d, but only %d of the voters %s stored them",
              leader,
              index,
              term,
              have,
              voters));
    }
  }

  /**
   * Checks that a candidate may become leader.
   *
   * @throws Violation if fewer than a majority of these voters have voted for it
   */
  void checkElectionQuorum(String candidate, Set<String> voters, long term) {
    long have = count(voters, v -> v.equals(candidate) || hasVoted(v, term, candidate));
    if (have <= voters.size() / 2) {
      throw new Violation(
          "OnlyVotersElect",
          String.format(
              Locale.ROOT,
              "%s became leader of term %d, but only %d of the voters %s voted for it",
              candidate,
              term,
              have,
              voters));
    }
  }

  private static long count(Set<String> voters, Predicate<String> which) {
    return voters.stream().filter(which).count();
  }

  /**
   * Notes that a member's disk was emptied. The votes and acknowledgements of this member do not
   * count until it has left the group.
   */
  void discountMember(String member) {
    worthless.add(member);
  }

  /** Notes that the disk of a removed server was emptied, so that the server may join again. */
  void allowRejoin(String server) {
    worthless.remove(server);
    acknowledged.remove(server);
  }
}
