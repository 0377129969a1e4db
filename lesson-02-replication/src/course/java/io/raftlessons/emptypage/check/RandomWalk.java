package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.check.Move.Kind;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Chooses the moves of a group from a seed. Moves that are chosen blindly seldom get past a few
 * elections, so most walks follow a plan, and chance fills in the details.
 */
final class RandomWalk {
  private static final int[] SIZES = {3, 3, 3, 3, 4, 5, 5};

  /** One walk in this many ends with a check of progress, which costs as much as several walks. */
  private static final int CALM_EVERY = 9;

  private final Group group;
  private final SplittableRandom random;
  private final Goal goal;
  private final int size;

  private RandomWalk(Group group, SplittableRandom random) {
    this.group = group;
    this.random = random;
    goal = group.referee.goal;
    size = group.referee.size();
  }

  static Group play(Implementation implementation, Goal goal, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    return new Group(implementation, goal, SIZES[random.nextInt(SIZES.length)], null)
        .run(group -> new RandomWalk(group, random).walk(seed));
  }

  private void walk(long seed) {
    if (goal == Goal.ELECTION && seed % 10 == 4) {
      timers(5 + Math.floorMod(seed / 10, 50));
      return;
    }
    switch (Math.floorMod(seed, 5)) {
      case 0 -> partitions();
      case 1 -> successiveLeaders();
      case 2 -> alternateLeaders();
      case 3 -> staleTail();
      default -> overwrittenLeader();
    }
    if (seed % CALM_EVERY == 0) {
      calm();
    } else if (oneIn(10)) {
      repeatOldMessage();
    }
  }

  /** Splits the group again and again. Each seed has its own odds for each fault. */
  private void partitions() {
    double old = random.nextInt(3) * 0.06;
    double restart = random.nextInt(3) * 0.03;
    double timer = random.nextInt(3) * 0.04;
    double propose = 0.05 + random.nextInt(3) * 0.1;
    double disorder = random.nextInt(3) * 0.4;
    for (int splits = random.nextInt(16); splits > 0; splits--) {
      int side = someServers(oneIn(4) ? 2 + random.nextInt(size - 1) : size / 2 + 1);
      if (oneIn(2)) {
        group.dropAll();
      }
      boolean endsAtElection = oneIn(3);
      int leaders = group.referee.leaders;
      for (int steps = 2 + random.nextInt(10 * size); steps > 0; steps--) {
        int actor = leaderOrAny(side);
        if (endsAtElection && group.referee.leaders > leaders) {
          propose(actor, random.nextInt(3));
          break;
        }
        if (chance(old) && !group.sent.isEmpty()) {
          int reach = oneIn(2) ? group.sent.size() : Math.min(8, group.sent.size());
          deliver(group.sent.get(group.sent.size() - 1 - random.nextInt(reach)));
        } else if (chance(restart)) {
          restart(anyOf(side));
        } else if (chance(timer)) {
          move(Kind.TIMER, anyOf(side));
        } else if (group.isLeader(actor) && chance(propose)) {
          propose(actor, 1);
        } else if (!deliverWithin(side, chance(disorder))) {
          move(Kind.TIMER, actor);
        }
      }
    }
  }

  /** Elects one leader after the other. Each reaches a few followers, and old messages arrive. */
  private void successiveLeaders() {
    int previous = anyServer();
    int current = anyServer();
    for (int terms = 3 + random.nextInt(8); terms > 0; terms--) {
      int leader = oneIn(2) ? previous : anyServer();
      elect(leader, someServers(size / 2 + 1 + random.nextInt(2)));
      if (leader != current) {
        previous = current;
        current = leader;
      }
      int reached = someServers(1 + random.nextInt(size));
      for (int steps = random.nextInt(10); steps > 0 && group.isLeader(leader); steps--) {
        int choice = random.nextInt(10);
        if (choice < 3) {
          propose(leader, 1);
        } else if (choice == 3) {
          List<Sent> old = sentTo(oneIn(2) ? leader : anyServer());
          for (int i = 0; i < 3 && !old.isEmpty(); i++) {
            deliver(old.get(random.nextInt(old.size())));
          }
        } else {
          if (oneIn(2)) {
            heartbeat(leader);
          }
          exchange(leader, anyOf(reached), 1 + random.nextInt(12));
        }
      }
      if (oneIn(4)) {
        restart(oneIn(2) ? leader : anyServer());
      }
    }
  }

  /**
   * Lets two servers lead in turns. Each reaches few others, so they overwrite each other's logs.
   */
  private void alternateLeaders() {
    for (int turn = 0; turn < 6; turn++) {
      int leader = oneIn(8) ? anyServer() : turn % 2;
      elect(leader, all());
      propose(leader, random.nextInt(turn == 0 ? 5 : 3));
      if (oneIn(2)) {
        sentTo(leader).stream().filter(message -> oneIn(2)).forEach(this::deliver);
      }
      for (int i = random.nextInt(3); i > 0 && group.isLeader(leader); i--) {
        heartbeat(leader);
        exchange(leader, oneIn(3) ? 1 - turn % 2 : anyServer(), 16);
      }
    }
  }

  /**
   * Lets s0 lead, then s1, then s0 again, and delivers the messages of s0's first term late. The
   * entries of s1 stay in its log as a stale tail. The refusal of a late request can move nextIndex
   * back too far, so that a short message ends before that tail begins.
   */
  private void staleTail() {
    elect(0, all());
    propose(0, 1 + random.nextInt(3));
    replicate(0, oneIn(2) ? all() : someServers(size / 2 + 1) | 0b10);
    heartbeat(0);
    int firstTerm = group.sent.size();
    elect(1, all());
    propose(1, 1 + random.nextInt(3));
    if (oneIn(3)) {
      replicate(1, 0b01);
    }
    elect(0, all() & ~0b10);
    List<Sent> toRival = sentTo(1);
    if (!oneIn(4)) { // an AppendEntries could repair the tail too early
      toRival = toRival.stream().filter(sent -> sent.message() instanceof RequestVote).toList();
    }
    propose(0, random.nextInt(3));
    if (!oneIn(4)) {
      replicate(0, all() & ~0b10);
    }
    if (!toRival.isEmpty()) {
      deliver(toRival.get(toRival.size() - 1)); // s1 learns the new term
    }
    for (int i = firstTerm - 1; i >= 0; i--) {
      Sent late = group.sent.get(i);
      if (late.from() + late.to() == 1 && !oneIn(4)) {
        group.dropAll();
        deliver(late);
        exchange(0, 1, 4);
      }
    }
    replicate(0, oneIn(2) ? 0b10 : all());
  }

  /**
   * Lets s0 copy entries to s2 alone, lose them to s1, and lead again. The old confirmations of s2
   * then describe entries that s0 no longer has.
   */
  private void overwrittenLeader() {
    elect(0, all());
    propose(0, 1 + random.nextInt(3));
    replicate(0, 0b100);
    List<Sent> late = sentTo(0);
    elect(1, all() & ~0b100);
    propose(1, random.nextInt(2));
    replicate(1, oneIn(2) ? 0b001 : all() & ~0b100);
    elect(0, all());
    propose(0, 1 + random.nextInt(2));
    if (oneIn(2)) {
      late.forEach(this::deliver);
    }
    replicate(0, 1 << anyServer());
  }

  /**
   * Lets some ticks of the timeout of s0 pass, gives s0 a reason to restart its timer, and lets the
   * timer expire. The reason is a vote after an even number of ticks, and otherwise a heartbeat.
   */
  private void timers(int ticks) {
    if (ticks % 2 == 1) {
      move(Kind.TIMER, 0);
      elect(2, all() & ~0b1);
    }
    for (int i = 0; i < ticks / Move.WAIT_TICKS; i++) {
      move(Kind.WAIT, 0);
    }
    for (int i = 0; i < ticks % Move.WAIT_TICKS; i++) {
      move(Kind.TICK, 0);
    }
    heartbeat(2);
    exchange(2, 0, 1);
    for (int i = 0; i <= TimerRules.EQUAL_TIMEOUTS; i++) {
      move(Kind.TIMER, 0);
    }
  }

  /** Delivers one message again and again. An outdated message must not hold back an election. */
  private void repeatOldMessage() {
    if (!group.sent.isEmpty()) {
      Sent message = group.sent.get(random.nextInt(group.sent.size()));
      for (int ticks = 0;
          ticks <= WatchedServer.PATIENCE + Move.WAIT_TICKS;
          ticks += Move.WAIT_TICKS) {
        deliver(message);
        move(Kind.WAIT, message.to());
      }
    }
  }

  private void calm() {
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
  private void elect(int candidate, int voters) {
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
  private void replicate(int leader, int followers) {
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
  private void heartbeat(int server) {
    group.dropAll();
    move(Kind.TIMER, server);
  }

  /** Delivers the messages between two servers in their order, including the answers. */
  private void exchange(int one, int other, int limit) {
    int left = limit;
    while (left > 0 && deliverWithin((1 << one) | (1 << other), false)) {
      left--;
    }
  }

  /** Delivers the oldest message among some servers, or any. Returns false if there is none. */
  private boolean deliverWithin(int servers, boolean anyOrder) {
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

  private void propose(int server, int commands) {
    for (int i = 0; i < commands && goal.hasCommands() && group.isLeader(server); i++) {
      playAndTick(new Move(group.moves.size(), Kind.PROPOSE, server, null));
    }
  }

  private void restart(int server) {
    if (goal.hasCrashes()) {
      move(Kind.RESTART, server);
    }
  }

  private void deliver(Sent message) {
    playAndTick(new Move(group.moves.size(), Kind.DELIVER, message.to(), message));
  }

  /** Adds a tick if the server sends nothing, because some designs act only at the next tick. */
  private void playAndTick(Move move) {
    int before = group.sent.size();
    group.play(move);
    if (group.sent.size() == before) {
      move(Kind.TICK, move.server());
    }
  }

  private void move(Kind kind, int server) {
    group.play(new Move(group.moves.size(), kind, server, null));
  }

  private List<Sent> sentTo(int server) {
    return group.sent.stream().filter(message -> message.to() == server).toList();
  }

  private int leaderOrAny(int servers) {
    int first = anyServer();
    for (int i = 0; i < size; i++) {
      int server = (first + i) % size;
      if (Group.contains(servers, server) && group.isLeader(server)) {
        return server;
      }
    }
    return anyOf(servers);
  }

  private int all() {
    return (1 << size) - 1;
  }

  private int someServers(int count) {
    int servers = 0;
    while (Integer.bitCount(servers) < count) {
      servers |= 1 << anyServer();
    }
    return servers;
  }

  private int anyOf(int servers) {
    int server = anyServer();
    while (!Group.contains(servers, server)) {
      server = anyServer();
    }
    return server;
  }

  private int anyServer() {
    return random.nextInt(size);
  }

  private boolean oneIn(int cases) {
    return random.nextInt(cases) == 0;
  }

  private boolean chance(double probability) {
    return random.nextDouble() < probability;
  }
}
