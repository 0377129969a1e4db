package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.Saved;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Starts the servers of one group, keeps their disks, and applies the rules of a stage to all that
 * they do. The caller carries their messages.
 */
public final class Referee {
  /** Receives what a server does, before the rules judge it. */
  public interface Listener {
    void sent(int to, Message message);

    void saved(Saved before, Saved state);

    void applied(int index, Entry entry);
  }

  final Goal goal;
  final List<Rules> rules = new ArrayList<>();
  final NavigableMap<Integer, Term> terms = new TreeMap<>();

  /** The entries that any server has applied. */
  final List<Entry> committed = new ArrayList<>();

  /** Numbers of elected leaders, sent messages, proposed commands and calls to servers. */
  int leaders;

  int messages;
  int commands;
  int calls;

  final Implementation implementation;
  private final WatchedServer[] servers;
  private final Saved[] disks;
  private final SplittableRandom[] randoms;

  /** The result of the last {@link #term} call, which most calls ask for again. */
  private Term recent;

  public Referee(Implementation implementation, Goal goal, int size) {
    this.implementation = implementation;
    this.goal = goal;
    servers = new WatchedServer[size];
    disks = new Saved[size];
    randoms = new SplittableRandom[size];
    for (int server = 0; server < size; server++) {
      disks[server] = new Saved(0, RaftServer.NOBODY, List.of());
      randoms[server] = new SplittableRandom(server + 1L);
    }
    recent = new Term(0, size);
    terms.put(0, recent);
    rules.add(new ElectionRules(size));
    if (goal.hasCommands()) {
      rules.add(new ReplicationRules(this));
    }
    if (goal.hasCrashes()) {
      rules.add(new CrashRules(this));
    }
  }

  /** Starts a server from its disk, in place of the one that ran before. */
  public void start(int id, Listener listener) {
    servers[id] = new WatchedServer(this, id, randoms[id], listener);
    servers[id].start(implementation);
  }

  public int size() {
    return servers.length;
  }

  public WatchedServer server(int id) {
    return servers[id];
  }

  public Saved saved(int id) {
    return disks[id];
  }

  void save(int id, Saved state) {
    disks[id] = state;
  }

  /** Returns a command that differs from all earlier ones. */
  String nextCommand() {
    return "x" + (commands + 1);
  }

  Term term(int number) {
    if (recent.number != number) {
      recent = terms.computeIfAbsent(number, absent -> new Term(number, size()));
    }
    return recent;
  }

  /**
   * Notes that a server acts as the leader of a term.
   *
   * @param sent the AppendEntries that the server sends; null if its {@code isLeader} returns true
   */
  void leads(WatchedServer server, Term term, @Nullable Message sent) {
    if (term.leader != server.id) {
      term.firstAppend = sent;
      rules.forEach(each -> each.elected(server, term));
      term.leader = server.id;
      leaders++;
    }
  }
}
