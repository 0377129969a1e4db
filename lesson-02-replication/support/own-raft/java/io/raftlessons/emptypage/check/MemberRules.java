package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.Saved;
import java.util.List;

/**
 * The rules of stage 4, which also record the configurations in which earlier rules count
 * majorities. No rule says when a change may begin: an early change breaks {@link
 * Rule#APPLIED_IS_SAFE}, so that the story shows the harm.
 */
final class MemberRules implements Rules {
  private final Referee referee;

  /** The arguments of all calls of addVoter and of removeServer, as bits. */
  private int added;

  private int removed;

  MemberRules(Referee referee) {
    this.referee = referee;
  }

  @Override
  public void askedToChange(WatchedServer leader, int member, boolean add) {
    int bit = 1 << member;
    added |= add ? bit : 0;
    removed |= add ? 0 : bit;
    int voters = referee.voters(leader.id);
    int lastIndex = referee.saved(leader.id).log().size();
    referee
        .term(leader.campaignTerm)
        .requestedChanges
        .add(new Term.RequestedChange(lastIndex, add ? voters | bit : voters & ~bit));
  }

  @Override
  public void elected(WatchedServer server, Term term) {
    record(term, 0, referee.saved(server.id).log());
  }

  @Override
  public void sent(WatchedServer server, int to, Message message, Term term) {
    if (message instanceof AppendEntries request) {
      record(term, Math.max(0, request.prevLogIndex()), request.entries());
    }
  }

  @Override
  public void saved(WatchedServer server, Saved before) {
    Saved state = referee.saved(server.id);
    Term term = referee.term(state.currentTerm());
    if (term.leader != server.id) {
      return;
    }
    record(term, 0, state.log());
    int old = referee.firstVoters;
    for (int next : term.configurations.values()) {
      if (Integer.bitCount(old ^ next) > 1
          || (next & ~old & ~added) != 0
          || (old & ~next & ~removed) != 0) {
        throw Rule.CHANGE_AS_ASKED.broken(
            "In the log of %s, the voters %s follow the voters %s.",
            server, Words.servers(next), Words.servers(old));
      }
      old = next;
    }
  }

  private static void record(Term term, int prevIndex, List<Entry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      int voters = Configurations.votersIn(entries.get(i));
      if (voters != 0) {
        term.configurations.put(prevIndex + i + 1, voters);
      }
    }
  }
}
