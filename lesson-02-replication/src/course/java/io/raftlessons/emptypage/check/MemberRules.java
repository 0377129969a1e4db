package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.Saved;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The rules of stage 4, which also record the configurations in which earlier rules count
 * majorities.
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
    record(server, term, 0, referee.saved(server.id).log());
  }

  @Override
  public void sent(WatchedServer server, int to, Message message, Term term) {
    if (message instanceof AppendEntries request) {
      record(server, term, Math.max(0, request.prevLogIndex()), request.entries());
    }
  }

  @Override
  public void saved(WatchedServer server, Saved before) {
    Saved state = referee.saved(server.id);
    Term term = referee.term(state.currentTerm());
    if (term.leader != server.id) {
      return;
    }
    record(server, term, 0, state.log());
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

  private void record(WatchedServer leader, Term term, int prevIndex, List<Entry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      int voters = Configurations.votersIn(entries.get(i));
      if (voters != 0) {
        if (referee.isStrict()
            && entries.get(i).term() == term.number
            && !term.configurations.containsKey(prevIndex + i + 1)) {
          requireTurn(leader, term, prevIndex + i + 1, voters);
        }
        term.configurations.put(prevIndex + i + 1, voters);
      }
    }
  }

  /** Requires that the last configuration and an entry of the leader's term are committed. */
  private void requireTurn(WatchedServer leader, Term term, int index, int voters) {
    Map.Entry<Integer, Integer> last =
        Objects.requireNonNull(term.configurations.lowerEntry(index));
    if (last.getValue() == voters) {
      return;
    }
    // The first leader cannot have missed a change of an earlier one.
    int ownIndex = referee.leaders > 1 ? term.firstOwnIndex : 0;
    int holders = 1 << leader.id;
    for (int server = 0; server < referee.size(); server++) {
      holders |= term.confirmed[server] >= Math.max(last.getKey(), ownIndex) ? 1 << server : 0;
    }
    if (!Configurations.isMajority(holders, last.getValue())) {
      throw Rule.CHANGE_WAITS.broken(
          "%s appends the voters %s at index %s. But no majority of %s has confirmed %s.",
          leader,
          Words.servers(voters),
          index,
          Words.servers(last.getValue()),
          ownIndex > last.getKey()
              ? "an entry of its term " + term.number
              : "the configuration at index " + last.getKey());
    }
  }
}
