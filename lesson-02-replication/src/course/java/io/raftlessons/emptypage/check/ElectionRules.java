package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;

/** The rules of stage 1. Together they ensure that a term has at most one leader. */
final class ElectionRules implements Rules {
  private final Referee referee;

  ElectionRules(Referee referee) {
    this.referee = referee;
  }

  @Override
  public void sent(WatchedServer server, int to, Message message, Term term) {
    if (message instanceof RequestVote request) {
      term.claimed[server.id] = Term.rank(request.lastLogIndex(), request.lastLogTerm());
    } else if (message instanceof RequestVoteReply reply && reply.granted()) {
      if (!Group.contains(term.askedBy[server.id], to)) {
        throw Rule.OLD_TERM_IS_REFUSED.broken(
            "%s grants %s a vote in term %s, but %s.",
            server,
            Words.server(to),
            term.number,
            mismatch(server, term, "request from " + Words.server(to)));
      }
      vote(server, to, term);
    } else if (message instanceof AppendEntriesReply reply
        && reply.success()
        && !Group.contains(term.reached, server.id)) {
      throw Rule.OLD_TERM_IS_REFUSED.broken(
          "%s answers %s with success in term %s, but %s.",
          server, Words.server(to), term.number, mismatch(server, term, "AppendEntries"));
    }
  }

  /** Says why the term of a reply fits no request that the server may accept. */
  private static String mismatch(WatchedServer server, Term term, String request) {
    return term.number < server.highestTerm
        ? "that term is old: it has already seen term " + server.highestTerm
        : "has received no " + request + " in that term";
  }

  @Override
  public void received(WatchedServer server, int from, Message message, Term term) {
    if (message instanceof RequestVoteReply reply && reply.granted()) {
      term.votesReceived[server.id] |= 1 << from;
    } else if (message instanceof RequestVote && term.number >= server.statedTerm) {
      term.askedBy[server.id] |= 1 << from;
    } else if (message instanceof AppendEntries && term.number >= server.statedTerm) {
      term.reached |= 1 << server.id;
    }
  }

  @Override
  public void elected(WatchedServer server, Term term) {
    int votes = term.votesReceived[server.id] | (1 << server.id);
    int voters = referee.votersAt(referee.saved(server.id).log(), (int) term.claimed[server.id]);
    if (!Configurations.isMajority(votes, voters)) {
      String act =
          term.firstAppend == null
              ? "returns true from isLeader in term " + term.number
              : "sends " + Words.message(term.firstAppend) + " as a leader";
      Rule rule =
          referee.goal.hasChanges() ? Rule.LEADER_HAS_MAJORITY_OF_VOTERS : Rule.LEADER_HAS_MAJORITY;
      if (term.claimed[server.id] < 0) {
        throw rule.broken("%s %s, but it has not asked for votes in this term.", server, act);
      }
      throw rule.broken(
          "%s %s. Of %s, it has only the votes of %s in this term.",
          server, act, referee.votersInWords(voters), Words.serversOrNone(votes & voters));
    }
    // A candidate that asks itself by message can win before it votes, or after a vote for a rival.
    term.isWonWithoutOwnVote =
        term.leader == RaftServer.NOBODY
            && Configurations.isMajority(votes & ~(1 << server.id), voters);
    if (!term.isWonWithoutOwnVote || !term.hasBindingVote(server.id)) {
      vote(server, server.id, term);
    }
  }

  private static void vote(WatchedServer voter, int candidate, Term term) {
    int earlier = term.votedFor[voter.id];
    if (term.hasBindingVote(voter.id) && earlier != candidate) {
      throw Rule.ONE_VOTE_PER_TERM.broken(
          "%s votes for %s and for %s in term %s.",
          voter, Words.server(earlier), Words.server(candidate), term.number);
    }
    term.votedFor[voter.id] = earlier == RaftServer.NOBODY ? candidate : earlier;
  }
}
