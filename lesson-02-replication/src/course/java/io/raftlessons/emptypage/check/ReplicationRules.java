package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The rules of stage 2. They use messages and applied entries, and ignore what a server saves. */
final class ReplicationRules implements Rules {
  private final Referee referee;

  /** For each committed entry, a term in which the entry was committed at the latest. */
  private final List<Integer> committedBy = new ArrayList<>();

  ReplicationRules(Referee referee) {
    this.referee = referee;
  }

  @Override
  public void sent(WatchedServer server, int to, Message message, Term term) {
    if (message instanceof AppendEntries request) {
      int index = request.prevLogIndex();
      term.leaderLog.put(index, request.prevLogTerm());
      for (Entry entry : request.entries()) {
        term.leaderLog.put(++index, entry.term());
        if (entry.term() == term.number) {
          term.firstOwnIndex = Math.min(term.firstOwnIndex, index);
        }
        if (isCommittedBefore(index, term) && !entry.equals(referee.committed.get(index - 1))) {
          throw Rule.LEADER_COMPLETENESS.broken(
              "%s leads term %s and sends %s, but %s was applied.",
              server, term.number, Words.entry(index, entry), committed(index));
        }
      }
    } else if (message instanceof AppendEntriesReply reply && reply.success()) {
      int upTo = reply.prevLogIndex() + reply.count();
      if (upTo > term.confirmed[server.id]) {
        requireReceived(server, upTo, term);
        term.confirmed[server.id] = upTo;
      }
    }
  }

  @Override
  public void received(WatchedServer server, int from, Message message, Term term) {
    if (message instanceof AppendEntries request && request.prevLogIndex() >= 0) {
      int index = request.prevLogIndex();
      for (Entry entry : request.entries()) {
        referee.term(entry.term()).entriesReceived.set(++index * referee.size() + server.id);
      }
    }
  }

  /** Requires that a server has received or created each entry that it confirms. */
  private void requireReceived(WatchedServer server, int upTo, Term term) {
    int firstMissing = 0;
    for (Map.Entry<Integer, Integer> stated : term.leaderLog.entrySet()) {
      int index = stated.getKey();
      if (index > term.confirmed[server.id] && index <= upTo) {
        Term origin = referee.term(stated.getValue());
        if (!origin.mayHaveLed(server.id)
            && !origin.entriesReceived.get(index * referee.size() + server.id)) {
          firstMissing = firstMissing == 0 ? index : Math.min(firstMissing, index);
        }
      }
    }
    if (firstMissing > 0) {
      throw Rule.SUCCESS_NEEDS_MATCH.broken(
          "%s answers with success up to index %s, but it has never received the leader's entry %s:%s.",
          server, upTo, firstMissing, term.leaderLog.getOrDefault(firstMissing, 0));
    }
  }

  @Override
  public void elected(WatchedServer server, Term term) {
    long claimed = term.claimed[server.id];
    for (int index = 1; index <= committedBy.size(); index++) {
      if (isCommittedBefore(index, term)
          && claimed < Term.rank(index, referee.committed.get(index - 1).term())) {
        throw Rule.LEADER_COMPLETENESS.broken(
            "%s wins term %s with lastLog=%s, but %s was applied.",
            server, term.number, Term.entryOf(claimed), committed(index));
      }
    }
  }

  private boolean isCommittedBefore(int index, Term term) {
    return index >= 1 && index <= committedBy.size() && committedBy.get(index - 1) < term.number;
  }

  private String committed(int index) {
    return Words.entry(index, referee.committed.get(index - 1));
  }

  @Override
  public void applied(WatchedServer server, int index, Entry entry) {
    if (index != server.lastApplied + 1) {
      throw Rule.APPLY_IN_ORDER.broken(
          "%s applies index %s, but its next index is %s.", server, index, server.lastApplied + 1);
    }
    if (index > referee.committed.size()) {
      requireCommitted(server, index, entry);
      referee.committed.add(entry);
      committedBy.add(server.highestTerm);
    } else if (!entry.equals(referee.committed.get(index - 1))) {
      throw Rule.STATE_MACHINE_SAFETY.broken(
          "%s applies %s, but %s was applied before.",
          server, Words.entry(index, entry), committed(index));
    }
  }

  /** Also accepts an entry of an old term that all voters have, as section 5.4.2 does. */
  private void requireCommitted(WatchedServer server, int index, Entry entry) {

    int most = 1 << server.id;
    for (Term term : referee.terms.descendingMap().values()) {
      if (term.leader == RaftServer.NOBODY) {
        continue;
      }
      int holders = holders(term, index, server);
      int ownIndex = Math.max(index, term.firstOwnIndex);
      int ownHolders = holders(term, ownIndex, server);
      if (term.anyVotersFrom(index, voters -> (voters & ~holders) == 0)
          || term.anyVotersFrom(
              ownIndex, voters -> Configurations.isMajority(ownHolders, voters))) {
        return;
      }
      most = Integer.bitCount(holders) > Integer.bitCount(most) ? holders : most;
    }
    String applies = server + " applies " + Words.entry(index, entry);
    int voters = referee.voters(server.id);
    throw Configurations.isMajority(most, voters)
        ? Rule.COMMIT_NEEDS_OWN_TERM.broken(
            "%s, but no majority has confirmed an entry of the leader's own term at or after this index. Copies of an older entry do not prove that it is committed.",
            applies)
        : Rule.COMMIT_NEEDS_MAJORITY.broken(
            "%s. Of %s, only these are known to have it: %s.",
            applies, referee.votersInWords(voters), Words.serversOrNone(most & voters));
  }

  /** Returns the servers that have the leader's log up to an index, as bits. */
  private int holders(Term term, int index, WatchedServer applier) {
    int holders = 1 << term.leader;
    // A follower may count its own copy before it has confirmed the copy.
    if (applier.highestTerm == term.number && term.leaderLog.containsKey(index)) {
      holders |= 1 << applier.id;
    }
    for (int server = 0; server < referee.size(); server++) {
      holders |= term.confirmed[server] >= index ? 1 << server : 0;
    }
    return holders;
  }
}
