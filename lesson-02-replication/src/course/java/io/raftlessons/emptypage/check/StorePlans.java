package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.store.ReadServer.Probe;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.List;
import java.util.SplittableRandom;

/** The plans that stage 6 adds. */
final class StorePlans {
  /** Keys and values that a store can mistake for a client, a request's number or a method. */
  private static final List<String> UNUSUAL_WORDS =
      List.of("0", "1", "007", "GET", "PUT", "APPEND");

  /** Enough requests and elections for numbers with two digits. */
  private static final int MANY = 11;

  private final MixedWalk walk;
  private final Group group;
  private final SplittableRandom random;

  /** The one key that a walk uses, so that all its requests conflict. */
  private String key;

  StorePlans(MixedWalk walk) {
    this.walk = walk;
    group = walk.group;
    random = walk.random;
    key = walk.oneIn(3) ? "b" : "a";
  }

  /** Repeats writes at other leaders, after snapshots and restarts, and after newer writes. */
  void retries() {
    int leader = 0;
    walk.elect(0, walk.all());
    // Role 1 knows an older request of the client, and gets the newer one in a snapshot.
    if (walk.oneIn(3)) {
      walk.request(0, onKey(0, "APPEND"), Move.Choice.CURRENT, false);
      walk.replicate(0, walk.all());
      walk.request(0, onKey(0, "APPEND"), Move.Choice.CURRENT, true);
      walk.copy(0, walk.all() & ~0b10);
      walk.compact(0);
      walk.copy(0, 0b10);
      leader = 1;
      walk.elect(1, walk.all());
    }
    for (int steps = 4 + random.nextInt(6); steps > 0; steps--) {
      Request request = onKey(random.nextInt(2), walk.oneIn(4) ? "PUT" : "APPEND");
      walk.request(leader, request, walk.anyChoice(), walk.oneIn(2));
      if (!walk.oneIn(4)) {
        walk.copy(leader, walk.oneIn(2) ? walk.all() : walk.majority(leader, walk.all()));
        walk.copy(leader, walk.oneIn(3) ? walk.all() : 0);
      }
      if (walk.oneIn(3)) {
        int old = leader;
        leader = walk.anyVoter(leader);
        if (walk.oneIn(3)) {
          walk.compact(leader);
          walk.restart(leader);
        } else if (walk.oneIn(2)) {
          walk.compact(old);
          walk.copy(old, 1 << leader);
        }
        walk.elect(leader, walk.all());
      }
    }
    walk.copy(leader, walk.all());
    read(leader, walk.all());
  }

  /**
   * Reads at a new leader before it has committed, and at an old one after the new one has. The old
   * one also gets old replies, which may be from before its restart.
   */
  void deposedReader() {
    walk.elect(0, walk.all());
    for (int i = random.nextInt(3); i > 0; i--) {
      read(0, walk.oneIn(2) ? walk.all() : 0);
      walk.copy(0, walk.all());
    }
    if (walk.oneIn(3)) {
      int first = group.sent.size();
      walk.restart(0);
      walk.elect(0, walk.all());
      walk.copy(0, walk.all());
      for (Sent late : List.copyOf(group.sent.subList(0, first))) {
        if (late.message() instanceof Probe) {
          group.dropAll();
          walk.deliver(late);
          walk.exchange(walk.from(late), walk.to(late), 1);
        }
      }
    }
    write(0);
    walk.copy(0, walk.all());
    if (walk.changesVoters) {
      walk.remove(0, walk.oneIn(2) ? 0 : walk.anyServer());
      walk.heartbeat(0);
      for (int server = 1; server < walk.size; server++) {
        walk.exchange(0, server, 1);
      }
    }
    int side = walk.majority(1, walk.all() & ~1);
    walk.elect(1, side);
    if (walk.oneIn(2)) {
      read(1, side);
    }
    write(1);
    walk.copy(1, side);
    if (walk.oneIn(3)) {
      write(0);
    }
    read(walk.oneIn(6) ? walk.anyServer() : 0, walk.all() & ~side);
    if (walk.oneIn(2)) {
      walk.sentTo(0).stream()
          .filter(late -> late.term() <= walk.saved(0).currentTerm())
          .forEach(walk::deliver);
    }
    walk.replicate(1, walk.all());
    if (walk.oneIn(10)) { // its proposals are overwritten, and the clients repeat them
      walk.elect(0, walk.all());
      walk.settle(0);
    }
  }

  /**
   * Writes empty values, unusual words or many requests of one client. They must survive the format
   * of a command, and then that of a snapshot.
   */
  void unusualRequests() {
    boolean many = walk.oneIn(8);
    key = many || walk.oneIn(2) ? key : unusualWord();
    for (int term = 1; many && term < MANY; term++) {
      walk.heartbeat(0);
    }
    walk.elect(0, walk.all());
    int client = random.nextInt(2);
    for (int left = many ? MANY : 1 + random.nextInt(3); left > 0; left--) {
      String value = many || walk.oneIn(4) ? Clients.NEW_VALUE : walk.oneIn(2) ? "" : unusualWord();
      Request request = new Request(client, 0, walk.oneIn(2) ? "PUT" : "APPEND", key, value);
      walk.request(0, request, Move.Choice.CURRENT, left == 1 && walk.oneIn(2));
      for (int follower = 1; follower < walk.size; follower++) {
        walk.exchange(0, follower, 8);
      }
      if (walk.server(0).lastApplied < walk.saved(0).log().size()) {
        walk.copy(0, walk.all()); // some leaders send entries only with a heartbeat
      }
    }
    walk.compact(0);
    walk.restart(0);
    walk.elect(0, walk.all());
    walk.request(0, onKey(client, "APPEND"), walk.anyChoice(), false);
    walk.copy(0, walk.all());
    read(0, walk.all());
  }

  private String unusualWord() {
    return UNUSUAL_WORDS.get(random.nextInt(UNUSUAL_WORDS.size()));
  }

  /** Returns whether a move sends a request with an unusual word, or writes the empty value. */
  static boolean isUnusual(Move move) {
    if (move.kind() != Move.Kind.REQUEST) {
      return false;
    }
    Request request = move.submission().request();
    return UNUSUAL_WORDS.contains(request.key())
        || !(request.method().equals("GET") || request.value().startsWith(Clients.NEW_VALUE));
  }

  private void write(int server) {
    walk.request(
        server, onKey(idleClient(), walk.oneIn(3) ? "PUT" : "APPEND"), Move.Choice.CURRENT, false);
  }

  /** Sends a GET, and delivers only what it causes between the server and some others. */
  private void read(int server, int reached) {
    group.dropAll();
    walk.request(server, onKey(idleClient(), "GET"), Move.Choice.CURRENT, false);
    for (int other = 0; other < walk.size; other++) {
      if (other != server && Group.contains(reached, other)) {
        walk.exchange(server, other, 2);
      }
    }
  }

  private int idleClient() {
    int client = random.nextInt(Clients.COUNT);
    for (int i = 0; i < Clients.COUNT && walk.isWaiting(client); i++) {
      client = (client + 1) % Clients.COUNT;
    }
    return client;
  }

  private Request onKey(int client, String method) {
    return new Request(client, 0, method, key, Clients.NEW_VALUE);
  }
}
