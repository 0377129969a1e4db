package io.raftlessons.emptypage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A right design that shares no code with PlainRaft. It acts only at a tick: it empties its inbox,
 * saves once, and then sends. A message carries at most two entries, a new leader appends a no-op,
 * and a refusal sends the leader back to the follower's commit index.
 */
public final class InboxRaft implements RaftServer {
  private record Letter(int peer, Message message) {}

  private final int me;
  private final Outside outside;
  private final List<Letter> inbox = new ArrayList<>();
  private final List<Letter> outbox = new ArrayList<>();
  private final List<Entry> log = new ArrayList<>(List.of(new Entry(0, "")));
  private final boolean[] granted;
  private final int[] acknowledged;
  private final int[] sentUpTo;
  private int term;
  private int vote;
  private boolean campaigning;
  private boolean leading;
  private int committed;
  private int applied;
  private int now;
  private int deadline;

  public InboxRaft(int me, int servers, Saved saved, Outside outside) {
    this.me = me;
    this.outside = outside;
    granted = new boolean[servers];
    acknowledged = new int[servers];
    sentUpTo = new int[servers];
    term = saved.currentTerm();
    vote = saved.votedFor();
    log.addAll(saved.log());
    postpone();
  }

  @Override
  public void receive(int from, Message message) {
    inbox.add(new Letter(from, message));
  }

  @Override
  public boolean isLeader() {
    return leading;
  }

  @Override
  public void propose(String command) {
    log.add(new Entry(term, command));
  }

  @Override
  public void tick() {
    now++;
    inbox.forEach(letter -> handle(letter.peer(), letter.message()));
    inbox.clear();
    if (leading) {
      lead();
    } else if (now >= deadline) {
      campaign();
    }
    if (!outbox.isEmpty() || applied < committed) {
      outside.save(new Saved(term, vote, log.subList(1, log.size())));
    }
    outbox.forEach(letter -> outside.send(letter.peer(), letter.message()));
    outbox.clear();
    while (applied < committed) {
      applied++;
      outside.apply(applied, log.get(applied));
    }
  }

  private void campaign() {
    term++;
    vote = me;
    campaigning = true;
    postpone();
    for (int peer = 0; peer < granted.length; peer++) {
      granted[peer] = peer == me;
      if (peer != me) {
        outbox.add(new Letter(peer, new RequestVote(term, last(), log.get(last()).term())));
      }
    }
  }

  private void lead() {
    acknowledged[me] = last();
    int[] sorted = acknowledged.clone();
    Arrays.sort(sorted);
    int onMajority = sorted[(sorted.length - 1) / 2];
    if (log.get(onMajority).term() == term) {
      committed = Math.max(committed, onMajority);
    }
    for (int peer = 0; peer < sentUpTo.length; peer++) {
      if (peer != me && (now % 7 == 0 || sentUpTo[peer] < last())) {
        int prev = sentUpTo[peer];
        sentUpTo[peer] = Math.min(last(), prev + 2);
        List<Entry> entries = log.subList(prev + 1, sentUpTo[peer] + 1);
        outbox.add(
            new Letter(
                peer, new AppendEntries(term, prev, log.get(prev).term(), entries, committed)));
      }
    }
  }

  private void handle(int from, Message message) {
    if (message.term() > term) {
      if (leading) {
        postpone();
      }
      term = message.term();
      vote = NOBODY;
      leading = false;
      campaigning = false;
    }
    boolean current = message.term() == term;
    if (message instanceof RequestVote request) {
      int newer = request.lastLogTerm() - log.get(last()).term();
      boolean yes =
          current && vote == NOBODY && (newer != 0 ? newer > 0 : request.lastLogIndex() >= last());
      if (yes) {
        vote = from;
        postpone();
      }
      outbox.add(new Letter(from, new RequestVoteReply(term, yes)));
    } else if (message instanceof AppendEntries request) {
      boolean success = current && follow(request);
      outbox.add(
          new Letter(
              from,
              new AppendEntriesReply(
                  term, success, request.prevLogIndex(), request.entries().size(), committed, 0)));
    } else if (message instanceof RequestVoteReply reply && current && campaigning) {
      granted[from] |= reply.granted();
      countVotes();
    } else if (message instanceof AppendEntriesReply reply && current && leading) {
      if (reply.success()) {
        acknowledged[from] = Math.max(acknowledged[from], reply.prevLogIndex() + reply.count());
      } else if (reply.prevLogIndex() > acknowledged[from]) {
        sentUpTo[from] = Math.max(acknowledged[from], reply.hintIndex());
      }
    }
  }

  private void countVotes() {
    int balance = 0;
    for (boolean yes : granted) {
      balance += yes ? 1 : -1;
    }
    if (balance > 0) {
      campaigning = false;
      leading = true;
      Arrays.fill(acknowledged, 0);
      Arrays.fill(sentUpTo, last());
      propose("");
    }
  }

  private boolean follow(AppendEntries request) {
    campaigning = false;
    postpone();
    int index = request.prevLogIndex();
    if (index > last() || log.get(index).term() != request.prevLogTerm()) {
      return false;
    }
    for (Entry entry : request.entries()) {
      index++;
      if (index > last() || !log.get(index).equals(entry)) {
        log.subList(index, log.size()).clear();
        log.add(entry);
      }
    }
    committed = Math.max(committed, Math.min(index, request.leaderCommit()));
    return true;
  }

  private int last() {
    return log.size() - 1;
  }

  private void postpone() {
    deadline = now + 30 + outside.random(30);
  }
}
