package io.raftlessons.emptypage;

import io.raftlessons.emptypage.members.Voters;
import io.raftlessons.emptypage.store.ReadServer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A right design that shares no code with PlainRaft. It acts only at a tick: it empties its inbox,
 * saves once, and then sends. Its log is a map. A message has at most two entries, a leader without
 * a quorum resigns, and each read waits for a no-op of its own.
 */
public final class TickDrivenRaft implements ReadServer {
  private final int me;
  private final ReadOutside outside;
  private final List<Runnable> inbox = new ArrayList<>();
  private final List<Runnable> outbox = new ArrayList<>();
  private final TreeMap<Integer, Entry> log = new TreeMap<>();
  private final TreeMap<Integer, Integer> readAt = new TreeMap<>();
  private final Set<Integer> granted = new TreeSet<>();
  private final Set<Integer> heard = new TreeSet<>();
  private final int[] acknowledged = new int[MAX_SERVERS];
  private final int[] sentUpTo = new int[MAX_SERVERS];
  private Snapshot base;
  private Snapshot savedBase;
  private int term;
  private int vote;
  private boolean campaigning;
  private boolean leading;
  private int committed;
  private int applied;
  private int now;
  private int deadline;
  private int loyalUntil;

  public TickDrivenRaft(int me, int servers, Saved saved, Snapshot snapshot, ReadOutside outside) {
    this.me = me;
    this.outside = outside;
    term = saved.currentTerm();
    vote = saved.votedFor();
    base = snapshot;
    savedBase = snapshot;
    committed = base.index();
    applied = base.index();
    saved.log().forEach(entry -> log.put(last() + 1, entry));
    postpone();
  }

  @Override
  public boolean isLeader() {
    return leading;
  }

  @Override
  public void receive(int from, Message message) {
    inbox.add(() -> handle(from, message));
  }

  @Override
  public void receive(int from, InstallSnapshot message) {
    inbox.add(() -> install(from, message.term(), message.snapshot()));
  }

  @Override
  public void receive(int from, Probe message) {}

  @Override
  public void propose(String command) {
    log.put(last() + 1, new Entry(term, command));
  }

  @Override
  public void read(int id) {
    propose("");
    readAt.put(last(), id);
  }

  @Override
  public void addVoter(int server) {
    toggle(server, false);
  }

  @Override
  public void removeServer(int server) {
    toggle(server, true);
  }

  private void toggle(int server, boolean present) {
    Set<Integer> next = new TreeSet<>(voters(last()));
    if (next.contains(server) == present && isSettled() && termOf(committed) == term) {
      if (!next.remove(server)) {
        next.add(server);
      }
      propose(Voters.command(next));
    }
  }

  @Override
  public void compact(int index, String state) {
    if (log.containsKey(index)) {
      base = new Snapshot(index, termOf(index), voters(index), state);
      log.headMap(index, true).clear();
    }
  }

  @Override
  public void tick() {
    now++;
    inbox.forEach(Runnable::run);
    inbox.clear();
    if (leading) {
      lead();
    } else if (now >= deadline) {
      campaign();
    }
    if (!outbox.isEmpty() || applied < committed || base != savedBase) {
      outside.save(new Saved(term, vote, new ArrayList<>(log.values())), base);
      savedBase = base;
    }
    outbox.forEach(Runnable::run);
    outbox.clear();
    if (applied < base.index()) {
      applied = base.index();
      outside.restore(base);
    }
    while (applied < committed) {
      applied++;
      outside.apply(applied, log.get(applied));
      if (readAt.containsKey(applied)) {
        outside.readable(readAt.remove(applied));
      }
    }
  }

  private void campaign() {
    postpone();
    if (voters(last()).contains(me) || !isSettled()) {
      term++;
      vote = me;
      campaigning = true;
      granted.clear();
      granted.add(me);
      for (int peer : voters(last())) {
        post(peer, new RequestVote(term, last(), termOf(last())));
      }
    }
  }

  private void lead() {
    Set<Integer> voters = voters(last());
    acknowledged[me] = last();
    int[] sorted = voters.stream().mapToInt(voter -> acknowledged[voter]).sorted().toArray();
    int onMajority = sorted[(sorted.length - 1) / 2];
    if (onMajority > committed && termOf(onMajority) == term) {
      committed = onMajority;
    }
    for (int peer : voters) {
      int prev = sentUpTo[peer];
      if (peer != me && prev < base.index()) {
        InstallSnapshot message = new InstallSnapshot(term, base);
        outbox.add(() -> outside.send(peer, message));
        sentUpTo[peer] = base.index();
      } else if (now % 7 == 0 || prev < last()) {
        sentUpTo[peer] = Math.min(last(), prev + 2);
        if (peer != me) {
          List<Entry> entries = new ArrayList<>(log.subMap(prev + 1, sentUpTo[peer] + 1).values());
          post(peer, new AppendEntries(term, prev, termOf(prev), entries, committed));
        }
      }
    }
    heard.add(me);
    if ((!voters.contains(me) && isSettled()) || (now >= deadline && !isQuorum(heard))) {
      resign();
    } else if (now >= deadline) {
      heard.clear();
      postpone();
    }
  }

  private void resign() {
    if (leading) {
      postpone();
    }
    leading = false;
    campaigning = false;
    readAt.clear();
  }

  private boolean isCurrent(int theirs) {
    if (theirs > term) {
      resign();
      term = theirs;
      vote = NOBODY;
    }
    return theirs == term;
  }

  private void obey() {
    campaigning = false;
    loyalUntil = now + 25;
    postpone();
  }

  private void install(int from, int theirs, Snapshot snapshot) {
    if (isCurrent(theirs)) {
      obey();
      if (snapshot.index() > committed) {
        if (snapshot.index() > last() || termOf(snapshot.index()) != snapshot.term()) {
          log.clear();
          base = snapshot;
        }
        committed = snapshot.index();
      }
      post(from, new AppendEntriesReply(term, true, 0, snapshot.index(), 0, 0));
    }
  }

  private void handle(int from, Message message) {
    if (message instanceof RequestVote && (leading || now < loyalUntil)) {
      return;
    }
    boolean current = isCurrent(message.term());
    if (message instanceof RequestVote request) {
      int newer = request.lastLogTerm() - termOf(last());
      boolean yes =
          current && vote == NOBODY && (newer != 0 ? newer > 0 : request.lastLogIndex() >= last());
      if (yes) {
        vote = from;
        postpone();
      }
      post(from, new RequestVoteReply(term, yes));
    } else if (message instanceof AppendEntries request) {
      boolean success = current && follow(request);
      post(
          from,
          new AppendEntriesReply(
              term, success, request.prevLogIndex(), request.entries().size(), committed, 0));
    } else if (message instanceof RequestVoteReply reply
        && current
        && campaigning
        && reply.granted()) {
      granted.add(from);
      if (isQuorum(granted)) {
        campaigning = false;
        leading = true;
        Arrays.fill(acknowledged, 0);
        Arrays.fill(sentUpTo, last());
        postpone();
        propose("");
      }
    } else if (message instanceof AppendEntriesReply reply && current && leading) {
      heard.add(from);
      if (reply.success()) {
        acknowledged[from] = Math.max(acknowledged[from], reply.prevLogIndex() + reply.count());
      } else if (reply.prevLogIndex() > acknowledged[from]) {
        sentUpTo[from] = Math.max(acknowledged[from], reply.hintIndex());
      }
    }
  }

  private boolean follow(AppendEntries request) {
    obey();
    int index = request.prevLogIndex();
    if (index > last() || (index > committed && termOf(index) != request.prevLogTerm())) {
      return false;
    }
    for (Entry entry : request.entries()) {
      if (++index > committed && !entry.equals(log.get(index))) {
        log.tailMap(index, true).clear();
        log.put(index, entry);
      }
    }
    committed = Math.max(committed, Math.min(index, request.leaderCommit()));
    return true;
  }

  private boolean isQuorum(Set<Integer> servers) {
    Set<Integer> voters = voters(last());
    return 2 * voters.stream().filter(servers::contains).count() > voters.size();
  }

  private boolean isSettled() {
    return log.tailMap(committed, false).values().stream()
        .allMatch(entry -> Voters.in(entry.command()).isEmpty());
  }

  private Set<Integer> voters(int index) {
    for (int i = index; i > base.index(); i--) {
      Set<Integer> voters = Voters.in(log.get(i).command());
      if (!voters.isEmpty()) {
        return voters;
      }
    }
    return base.voters();
  }

  private void post(int to, Message message) {
    if (to != me) {
      outbox.add(() -> outside.send(to, message));
    }
  }

  private int termOf(int index) {
    return index == base.index() ? base.term() : log.get(index).term();
  }

  private int last() {
    return base.index() + log.size();
  }

  private void postpone() {
    deadline = now + 30 + outside.random(30);
  }
}
