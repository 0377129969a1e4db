package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Replaces the rules about single steps while a group goes on until a harm. These rules report only
 * two leaders in a term, and applied entries that are lost, differ or are out of order.
 */
final class HarmRules implements Rules {
  /** A server, and the term in which it has acted. */
  record Actor(int server, int term) {}

  /** The leaders in the order in which they began to lead their terms. */
  final List<Actor> leaders = new ArrayList<>();

  /** For each applied entry, the first server that applied it, with its highest known term. */
  final List<Actor> appliers = new ArrayList<>();

  /** The index of the applied entry that is lost or differs; 0 without such a harm. */
  int harmedIndex;

  /** Whether a term has got a second leader after its first one had stopped leading. */
  boolean hasSuccessiveLeaders;

  private final Referee referee;

  /** The term of each server's last RequestVote, or of a later AppendEntries with a higher term. */
  private final int[] terms;

  /** The term that each server led after its last call; -1 if it did not lead. */
  private final int[] ledTerms;

  HarmRules(Referee referee) {
    this.referee = referee;
    terms = new int[referee.size()];
    ledTerms = new int[referee.size()];
    Arrays.fill(ledTerms, -1);
  }

  /** Returns the term that a server leads, or -1. */
  int ledTerm(int server) {
    return ledTerms[server];
  }

  @Override
  public void sent(WatchedServer server, int to, Message message, Term term) {
    if (message instanceof RequestVote request) {
      term.claimed[server.id] = Term.rank(request.lastLogIndex(), request.lastLogTerm());
      terms[server.id] = term.number;
    } else if (message instanceof AppendEntries) {
      terms[server.id] = Math.max(terms[server.id], term.number);
    } else if (message instanceof RequestVoteReply reply && reply.granted()) {
      term.votedFor[server.id] = to; // an Audit aims its late requests at this vote
    }
  }

  /** Judges a new leader after its call has returned, so that the last picture shows it leading. */
  void returned(WatchedServer server) {
    int before = ledTerms[server.id];
    int term = server.isLeader() ? terms[server.id] : -1;
    ledTerms[server.id] = term;
    if (term < 0 || term == before) {
      return;
    }
    leaders.add(new Actor(server.id, term));
    for (int other = 0; other < ledTerms.length; other++) {
      if (other != server.id && ledTerms[other] == term) {
        throw Rule.ELECTION_SAFETY.broken(
            "%s and %s both lead term %s.", Words.server(other), server, term);
      }
    }
    for (Actor earlier : leaders) {
      if (earlier.term() == term && earlier.server() != server.id) {
        hasSuccessiveLeaders = true;
        throw Rule.ELECTION_SAFETY.broken(
            "%s leads term %s, which %s has led before.",
            server, term, Words.server(earlier.server()));
      }
    }
    for (int index = appliers.size(); index > 0; index--) {
      if (appliers.get(index - 1).term() < term && lacks(server, term, index)) {
        harmedIndex = index;
        throw Rule.LEADER_COMPLETENESS.broken(
            "%s leads term %s without the entry %s, which %s has applied.",
            server, term, entry(index), applier(index));
      }
    }
  }

  /**
   * Returns whether a leader lacks an applied entry. Both its saved log and its RequestVote must
   * show the gap, because a bug can falsify either one.
   */
  private boolean lacks(WatchedServer leader, int term, int index) {
    List<Entry> log = referee.saved(leader.id).log();
    long claimed = referee.term(term).claimed[leader.id];
    int last = (int) claimed;
    if (claimed < 0
        || (index <= log.size() && log.get(index - 1).equals(referee.committed.get(index - 1)))) {
      return false;
    }
    return last < index
        || (last <= log.size() && claimed == Term.rank(last, log.get(last - 1).term()));
  }

  @Override
  public void applied(WatchedServer server, int index, Entry entry) {
    if (!referee.goal.hasCommands()) {
      return;
    }
    if (index != server.lastApplied + 1) {
      throw Rule.APPLY_IN_ORDER.broken(
          "%s applies index %s, but its next index is %s.", server, index, server.lastApplied + 1);
    }
    if (index > referee.committed.size()) {
      referee.committed.add(entry);
      appliers.add(new Actor(server.id, server.highestTerm));
    } else if (!entry.equals(referee.committed.get(index - 1))) {
      harmedIndex = index;
      throw Rule.STATE_MACHINE_SAFETY.broken(
          "%s applies %s, but %s has applied %s.",
          server, Words.entry(index, entry), applier(index), entry(index));
    }
  }

  String entry(int index) {
    return Words.entry(index, referee.committed.get(index - 1));
  }

  String applier(int index) {
    return Words.server(appliers.get(index - 1).server());
  }
}
