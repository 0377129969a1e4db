package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.check.Move.Kind;
import java.util.List;
import java.util.SplittableRandom;

/** Plays single moves and short sequences, such as an election, with details chosen by chance. */
class Walk {
  final Group group;
  final SplittableRandom random;
  final Goal goal;

  /** The number of servers among which this walk chooses. They are the first ones of the group. */
  final int size;

  Walk(Group group, SplittableRandom random, int size) {
    this.group = group;
    this.random = random;
    this.size = size;
    goal = group.referee.goal;
  }

  /** Delivers one message again and again. An outdated message must not hold back an election. */
  void repeat(Sent message) {
    for (int ticks = 0;
        ticks <= WatchedServer.PATIENCE + Move.WAIT_TICKS;
        ticks += Move.WAIT_TICKS) {
      deliver(message);
      move(Kind.WAIT, message.to());
    }
  }

  /** Ends the walk with a check of progress. */
  void calm() {
    if (oneIn(2)) {
      for (int server = 0; server < size; server++) {
        restart(server);
      }
    }
    int stopped = oneIn(2) ? 0 : someServers((size - 1) / 2);
    move(Kind.CALM, stopped);
    // Only one stage disturbs, so that a timer that restarts too often costs its points once.
    if (stopped != 0 && goal == Goal.REPLICATION && oneIn(4)) {
      move(Kind.DISTURB, anyOf(stopped));
    }
  }

  /** Tries to elect a server in a new term, with the votes of some others. */
  void elect(int candidate, int voters) {
    int first = anyServer();
    for (int tries = 0; tries < 4 && (tries == 0 || !group.isLeader(candidate)); tries++) {
      heartbeat(candidate);
      boolean led = group.isLeader(candidate); // an old leader has to learn the new term first
      for (int i = 0; i < size && group.isLeader(candidate) == led; i++) {
        int voter = (first + i) % size;
        if (voter != candidate && Group.contains(voters, voter)) {
          if (tries == 2) {
            move(Kind.WAIT, voter); // a server may ignore candidates shortly after a heartbeat
          } else if (oneIn(12)) {
            restart(voter);
          }
          exchange(candidate, voter, 2);
        }
      }
    }
  }

  /** Lets a leader bring some followers up to date. */
  void replicate(int leader, int followers) {
    for (int i = 0; i < 2 && group.isLeader(leader); i++) {
      heartbeat(leader);
      for (int follower = 0; follower < size; follower++) {
        if (Group.contains(followers, follower)) {
          exchange(leader, follower, 16);
        }
      }
    }
  }

  /** Loses all messages in flight, and lets the server's timer expire. */
  void heartbeat(int server) {
    group.dropAll();
    move(Kind.TIMER, server);
  }

  /** Delivers the messages between two servers in their order, including the answers. */
  void exchange(int one, int other, int limit) {
    int left = limit;
    while (left > 0 && deliverWithin((1 << one) | (1 << other), false)) {
      left--;
    }
  }

  /** Delivers the oldest message among some servers, or any. Returns false if there is none. */
  boolean deliverWithin(int servers, boolean anyOrder) {
    int count = group.inFlight.size();
    int first = anyOrder && count > 0 ? random.nextInt(count) : 0;
    for (int i = 0; i < count; i++) {
      Sent message = group.inFlight.get((first + i) % count);
      if (Group.contains(servers, message.from()) && Group.contains(servers, message.to())) {
        deliver(group.inFlight.remove((first + i) % count));
        return true;
      }
    }
    return false;
  }

  void propose(int server, int commands) {
    for (int i = 0; i < commands && goal.hasCommands() && group.isLeader(server); i++) {
      playAndTick(new Move(group.moves.size(), Kind.PROPOSE, server, null));
    }
  }

  /** Lets a server compact its log. A walk of the stages 1 to 3 does nothing. */
  void compact(int server) {}

  void restart(int server) {
    if (goal.hasCrashes()) {
      move(Kind.RESTART, server);
    }
  }

  void deliver(Sent message) {
    playAndTick(new Move(group.moves.size(), Kind.DELIVER, message.to(), message));
  }

  /** Adds a tick if the server sends nothing, because some designs act only at the next tick. */
  void playAndTick(Move move) {
    int before = group.sent.size();
    group.play(move);
    if (group.sent.size() == before) {
      move(Kind.TICK, move.server());
    }
  }

  void move(Kind kind, int server) {
    group.play(new Move(group.moves.size(), kind, server, null));
  }

  List<Sent> sentTo(int server) {
    return group.sent.stream().filter(message -> message.to() == server).toList();
  }

  int leaderOrAny(int servers) {
    int first = anyServer();
    for (int i = 0; i < size; i++) {
      int server = (first + i) % size;
      if (Group.contains(servers, server) && group.isLeader(server)) {
        return server;
      }
    }
    return anyOf(servers);
  }

  int all() {
    return (1 << size) - 1;
  }

  int someServers(int count) {
    int servers = 0;
    while (Integer.bitCount(servers) < count) {
      servers |= 1 << anyServer();
    }
    return servers;
  }

  int anyOf(int servers) {
    int server = anyServer();
    while (!Group.contains(servers, server)) {
      server = anyServer();
    }
    return server;
  }

  int anyServer() {
    return random.nextInt(size);
  }

  boolean oneIn(int cases) {
    return random.nextInt(cases) == 0;
  }

  boolean chance(double probability) {
    return random.nextDouble() < probability;
  }
}
