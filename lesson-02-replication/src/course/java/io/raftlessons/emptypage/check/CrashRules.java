package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.RaftServer.Saved;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/** The rules of stage 3. They judge the saved states, because all servers can crash at any time. */
final class CrashRules implements Rules {
  /** What an index and a term must determine in every log. */
  private record Content(String command, int termBefore) {
    String inWords(int index, int term) {
      String entry = Words.entry(index, new Entry(term, command));
      return index == 1 ? entry : entry + " after " + (index - 1) + ":" + termBefore;
    }
  }

  /** The content of an entry, and the server that has saved that entry first. */
  private record Copy(int server, Content content) {}

  private final Referee referee;

  /** Every entry that was ever saved, by its {@link Term#rank}. */
  private final Map<Long, Copy> contents = new TreeMap<>();

  /** The index of each saved entry with a command of the checker. Those commands all differ. */
  private final Map<Entry, Integer> indexes = new HashMap<>();

  /** The index of the snapshot in each server's last save. */
  private final Map<Integer, Integer> snapshotIndexes = new HashMap<>();

  CrashRules(Referee referee) {
    this.referee = referee;
  }

  @Override
  public void sent(WatchedServer server, int to, Message message, Term term) {
    if (message instanceof RequestVoteReply reply && reply.granted()) {
      // A vote for the elected leader decides nothing, so a crash may take it back.
      if (term.leader != to) {
        requireSavedVote(server, to, term);
      }
      if (isUndecided(term, server)
          && term.claimed[to] >= 0
          && term.claimed[to] < referee.rank(server.id)) {
        throw Rule.VOTE_ONLY_UP_TO_DATE.broken(
            "%s votes for %s with lastLog=%s. %s",
            server, Words.server(to), Term.entryOf(term.claimed[to]), logs());
      }
    } else if (message instanceof AppendEntriesReply reply && reply.success()) {
      int upTo = reply.prevLogIndex() + reply.count();
      Saved disk = referee.saved(server.id);
      int savedTerm = termAt(disk.log(), upTo);
      boolean lacks =
          upTo > disk.log().size() || term.leaderLog.getOrDefault(upTo, savedTerm) != savedTerm;
      if (disk.currentTerm() < term.number || (disk.currentTerm() == term.number && lacks)) {
        throw Rule.SAVE_BEFORE_ANSWER.broken(
            "%s confirms the log of term %s up to index %s, but has saved %s.",
            server, term.number, upTo, Words.disk(referee.disk(server.id)));
      }
    }
  }

  /** Checks a candidate when it receives a vote, because it may ask for votes before it saves. */
  @Override
  public void received(WatchedServer server, int from, Message message, Term term) {
    if (message instanceof RequestVoteReply reply
        && reply.granted()
        && isUndecided(term, server)
        && term.claimed[server.id] > referee.rank(server.id)) {
      throw Rule.HONEST_CANDIDATE.broken(
          "%s receives a vote for lastLog=%s, which it has not saved. %s",
          server, Term.entryOf(term.claimed[server.id]), logs());
    }
  }

  /** Returns whether no leader can have changed the server's log during the election. */
  private boolean isUndecided(Term term, WatchedServer server) {
    return term.leader == RaftServer.NOBODY
        && referee.saved(server.id).currentTerm() <= term.number;
  }

  @Override
  public void elected(WatchedServer server, Term term) {
    // Every winner must have saved its term, or it could win the same term again after a crash.
    if (!term.isWonWithoutOwnVote || referee.saved(server.id).currentTerm() < term.number) {
      requireSavedVote(server, server.id, term);
    }
  }

  private void requireSavedVote(WatchedServer voter, int candidate, Term term) {
    Saved disk = referee.saved(voter.id);
    if (disk.currentTerm() < term.number
        || (disk.currentTerm() == term.number && disk.votedFor() != candidate)) {
      throw Rule.SAVE_BEFORE_ANSWER.broken(
          "%s votes for %s in term %s, but has saved %s.",
          voter, Words.server(candidate), term.number, Words.disk(referee.disk(voter.id)));
    }
  }

  @Override
  public void saved(WatchedServer server, Saved before) {
    Saved state = referee.saved(server.id);
    if (state.currentTerm() < before.currentTerm()) {
      throw Rule.TERM_NEVER_FALLS.broken(
          "%s saves term %s after term %s.", server, state.currentTerm(), before.currentTerm());
    }
    if (referee.isStrict() && state.votedFor() == RaftServer.NOBODY) {
      Term term = referee.term(state.currentTerm());
      if (term.hasBindingVote(server.id)) {
        throw Rule.VOTE_IS_KEPT.broken(
            "%s has voted for %s in term %s, but now saves this term without a vote.",
            server, Words.server(term.votedFor[server.id]), state.currentTerm());
      }
    }
    List<Entry> log = state.log();
    Entry placeholder = referee.placeholders.get(server.id);
    if (placeholder != null && referee.leaders == 0 && referee.goal == Goal.CRASHES) {
      referee.slow(
          Rule.SAVES_ONLY_ENTRIES.broken(
              "%s saves a log that begins with an entry of term %s. If that is a placeholder at position 0, save log.subList(1, log.size()), and add the placeholder again in the constructor.",
              server, placeholder.term()));
    }
    int same = 0;
    while (same < Math.min(log.size(), before.log().size())
        && log.get(same).equals(before.log().get(same))) {
      same++;
    }
    int snapshotIndex = referee.disk(server.id).snapshot().index();
    boolean hasNewSnapshot = snapshotIndex != snapshotIndexes.getOrDefault(server.id, 0);
    snapshotIndexes.put(server.id, snapshotIndex);
    for (int index = same + 1; index <= log.size(); index++) {
      Entry entry = log.get(index - 1);
      Copy copy = new Copy(server.id, new Content(entry.command(), termAt(log, index - 1)));
      Copy first = contents.putIfAbsent(Term.rank(index, entry.term()), copy);
      if (first != null && !first.content().equals(copy.content())) {
        throw mismatch(index, entry.term(), first, copy);
      }
      requireOneIndex(server, index, entry);
      if (first == null && hasNewSnapshot) {
        requireOrigin(server, index, entry);
      }
    }
    if (same < Math.max(log.size(), before.log().size())) {
      requireAppliedIsSafe();
    }
  }

  /** Names both copies of an entry in full, because the words for a whole log omit commands. */
  private BrokenRule mismatch(int index, int term, Copy first, Copy second) {
    // The leader creates the entry, so another server's copy is wrong even if it was saved first.
    boolean isFirstWrong =
        referee.term(term).leader == second.server() && first.server() != second.server();
    Copy wrong = isFirstWrong ? first : second;
    Copy right = isFirstWrong ? second : first;
    return Rule.LOG_MATCHING.broken(
        "%s has saved %s, but %s has saved %s.",
        Words.server(wrong.server()),
        wrong.content().inWords(index, term),
        Words.server(right.server()),
        right.content().inWords(index, term));
  }

  /**
   * Requires that a new snapshot has not moved an entry to another index. Without this rule, the
   * story of such a mistake would end only when the leader uses that index.
   */
  private void requireOrigin(WatchedServer server, int index, Entry entry) {
    Term origin = referee.term(entry.term());
    if (origin.leader != RaftServer.NOBODY
        && origin.leader != server.id
        && !origin.entriesReceived.get(index * referee.size() + server.id)) {
      throw Rule.APPENDED_ONCE.broken(
          "%s saves %s, but it has received no entry of term %s for index %s.",
          server, Words.entry(index, entry), entry.term(), index);
    }
  }

  private void requireOneIndex(WatchedServer server, int index, Entry entry) {
    Integer first =
        Referee.isOwnCommand(entry.command()) ? indexes.putIfAbsent(entry, index) : null;
    if (first != null && first != index) {
      throw Rule.APPENDED_ONCE.broken(
          "%s saves %s, but this entry has the index %s.",
          server, Words.entry(index, entry), first);
    }
  }

  @Override
  public void applied(WatchedServer server, int index, Entry entry) {
    if (index == referee.committed.size()) {
      requireAppliedIsSafe();
    }
  }

  /** Reports a loss as soon as it is possible, which takes far fewer moves than the loss itself. */
  private void requireAppliedIsSafe() {
    int index = referee.committed.size();
    for (int candidate = 0; candidate < referee.size() && index > 0; candidate++) {
      Entry entry = referee.committed.get(index - 1);
      List<Entry> log = referee.saved(candidate).log();
      if (index <= log.size() && log.get(index - 1).equals(entry)) {
        continue;
      }
      int voters = 0;
      for (int voter = 0; voter < referee.size(); voter++) {
        voters |= referee.rank(candidate) >= referee.rank(voter) ? 1 << voter : 0;
      }
      voters &= referee.voters(candidate);
      if (Configurations.isMajority(voters, referee.voters(candidate))) {
        throw Rule.APPLIED_IS_SAFE.broken(
            "%s was applied, but %s%s lacks it and can be elected by %s. %s",
            Words.entry(index, entry),
            referee.goal.hasChanges() ? "" : "after a crash ",
            Words.server(candidate),
            Words.servers(voters),
            logs());
      }
    }
  }

  private static int termAt(List<Entry> log, int index) {
    return index < 1 || index > log.size() ? 0 : log.get(index - 1).term();
  }

  private String logs() {
    StringJoiner text = new StringJoiner(", ", "The saved logs are ", ".");
    for (int server = 0; server < referee.size(); server++) {
      text.add(Words.server(server) + " " + Words.log(referee.disk(server)));
    }
    return text.toString();
  }
}
