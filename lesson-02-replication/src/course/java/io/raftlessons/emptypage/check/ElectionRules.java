package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;

/** The rules of stage 1. Together they ensure that a term has at most one leader. */
final class ElectionRules implements Rules {
  private final int servers;

  ElectionRules(int servers) {
    this.servers = servers;
  }

  @Override
  public void sent(WatchedServer server, int to, Message message, Term term) {
    if (message instanceof RequestVote request) {
      term.claimed[server.id] = Term.rank(request.lastLogIndex(), request.lastLogTerm());
    } else if (message instanceof RequestVoteReply reply && reply.granted()) {
      vote(server, to, term);
    }
  }

  @Override
  public void received(WatchedServer server, int from, Message message, Term term) {
    if (message instanceof RequestVoteReply reply && reply.granted()) {
      term.votesReceived[server.id] |= 1 << from;
    }
  }

  @Override
  public void elected(WatchedServer server, Term term) {
    int votes = term.votesReceived[server.id] | (1 << server.id);
    if (Integer.bitCount(votes) <= servers / 2) {
      throw Rule.LEADER_HAS_MAJORITY.broken(
          "%s acts as the leader of term %s. Of %s servers, it has only the votes of %s in this term.",
          server, term.number, servers, Words.servers(votes));
    }
    vote(server, server.id, term);
  }

  private static void vote(WatchedServer voter, int candidate, Term term) {
    int earlier = term.votedFor[voter.id];
    if (earlier != RaftServer.NOBODY && earlier != candidate) {
      throw Rule.ONE_VOTE_PER_TERM.broken(
          "%s votes for %s and for %s in term %s.",
          voter, Words.server(earlier), Words.server(candidate), term.number);
    }
    term.votedFor[voter.id] = candidate;
  }
}
