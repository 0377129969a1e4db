package io.raftlessons.emptypage;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A right design that shares no code with PlainRaft. Its leader has no nextIndex: every message
 * carries the whole log. It sends its requests to itself, too, and counts its own answers.
 */
public final class WholeLogRaft implements RaftServer {
  private final int me;
  private final int servers;
  private final Outside outside;

  /** The last answer of each server in this term: 0 for a vote, or the length of its copy. */
  private final Map<Integer, Integer> answers = new TreeMap<>();

  private Saved state;
  private int applied;
  private int idleTicks;
  private int timeout;

  public WholeLogRaft(int me, int servers, Saved saved, Outside outside) {
    this.me = me;
    this.servers = servers;
    this.outside = outside;
    state = saved;
    restartTimer();
  }

  @Override
  public boolean isLeader() {
    return 2 * answers.size() > servers;
  }

  @Override
  public void tick() {
    idleTicks++;
    if (isLeader() && idleTicks >= 3) {
      idleTicks = 0;
      broadcast(new AppendEntries(term(), 0, 0, state.log(), applied));
    } else if (!isLeader() && idleTicks >= timeout) {
      save(term() + 1, me, state.log());
      answers.clear();
      answers.put(me, 0);
      restartTimer();
      broadcast(new RequestVote(term(), state.log().size(), lastTerm()));
    }
  }

  @Override
  public void propose(String command) {
    save(
        term(),
        me,
        Stream.concat(state.log().stream(), Stream.of(new Entry(term(), command))).toList());
  }

  @Override
  public void receive(int from, Message message) {
    if (message.term() > term()) {
      answers.clear();
      save(message.term(), NOBODY, state.log());
    }
    if (message.term() < term()) {
      if (message instanceof AppendEntries) {
        outside.send(from, new AppendEntriesReply(term(), false, 0, 0, 0, 0));
      }
    } else if (message instanceof RequestVote request) {
      vote(from, request);
    } else if (message instanceof AppendEntries request) {
      copy(from, request);
    } else if (message instanceof RequestVoteReply && !answers.isEmpty()) {
      answers.putIfAbsent(from, 0);
    } else if (message instanceof AppendEntriesReply reply && reply.success() && isLeader()) {
      answers.merge(from, reply.count(), Math::max);
      long copies = answers.values().stream().filter(length -> length >= reply.count()).count();
      if (2 * copies > servers
          && reply.count() > 0
          && state.log().get(reply.count() - 1).term() == term()) {
        apply(reply.count());
      }
    }
  }

  private void vote(int candidate, RequestVote request) {
    int[] theirs = {request.lastLogTerm(), request.lastLogIndex()};
    if (state.votedFor() == NOBODY
        && Arrays.compare(theirs, new int[] {lastTerm(), state.log().size()}) >= 0) {
      save(term(), candidate, state.log());
      restartTimer();
      outside.send(candidate, new RequestVoteReply(term(), true));
    }
  }

  private void copy(int leader, AppendEntries request) {
    List<Entry> theirs = request.entries();
    if (leader != me) {
      answers.clear();
      restartTimer();
    }
    if (theirs.size() > state.log().size()
        || !state.log().subList(0, theirs.size()).equals(theirs)) {
      save(term(), state.votedFor(), theirs);
    }
    outside.send(leader, new AppendEntriesReply(term(), true, 0, theirs.size(), 0, 0));
    apply(request.leaderCommit());
  }

  private void apply(int upTo) {
    for (; applied < upTo; applied++) {
      outside.apply(applied + 1, state.log().get(applied));
    }
  }

  private void broadcast(Message message) {
    IntStream.range(0, servers).forEach(server -> outside.send(server, message));
  }

  private void save(int term, int votedFor, List<Entry> log) {
    state = new Saved(term, votedFor, log);
    outside.save(state);
  }

  private void restartTimer() {
    idleTicks = 0;
    timeout = 25 + outside.random(25);
  }

  private int term() {
    return state.currentTerm();
  }

  private int lastTerm() {
    return state.log().isEmpty() ? 0 : state.log().get(state.log().size() - 1).term();
  }
}
