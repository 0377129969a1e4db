package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.check.Move.Kind;
import java.util.List;
import java.util.SplittableRandom;

/** The plans that test elections, replication and crashes. All stages use them. */
final class Figure2Plans {
  /** One walk in this many ends with a check of progress, which costs as much as several walks. */
  private static final int CALM_EVERY = 9;

  private final Walk walk;
  private final Group group;
  private final SplittableRandom random;
  private final int size;

  Figure2Plans(Walk walk) {
    this.walk = walk;
    group = walk.group;
    random = walk.random;
    size = walk.size;
  }

  void follow(long seed) {
    if (walk.goal == Goal.ELECTION && !walk.variation.isUsed() && seed % 10 == 4) {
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
      walk.calm();
    } else if (walk.oneIn(10) && !group.sent.isEmpty()) {
      walk.repeat(group.sent.get(random.nextInt(group.sent.size())));
    }
  }

  /** Follows a plan that needs no third server, and checks the progress. */
  void twoServers() {
    successiveLeaders();
    walk.calm();
  }

  /** Splits the group again and again. Each seed has its own odds for each fault. */
  private void partitions() {
    double old = random.nextInt(3) * 0.06;
    double restart = random.nextInt(3) * 0.03;
    double timer = random.nextInt(3) * 0.04;
    double propose = 0.05 + random.nextInt(3) * 0.1;
    double disorder = random.nextInt(3) * 0.4;
    for (int splits = random.nextInt(16); splits > 0; splits--) {
      int side = walk.someServers(walk.oneIn(4) ? 2 + random.nextInt(size - 1) : size / 2 + 1);
      if (walk.oneIn(2)) {
        group.dropAll();
      }
      boolean endsAtElection = walk.oneIn(3);
      int leaders = group.referee.leaders;
      for (int steps = 2 + random.nextInt(10 * size); steps > 0; steps--) {
        int actor = walk.leaderOrAny(side);
        if (endsAtElection && group.referee.leaders > leaders) {
          walk.propose(actor, random.nextInt(3));
          break;
        }
        if (walk.chance(old) && !group.sent.isEmpty()) {
          int reach = walk.oneIn(2) ? group.sent.size() : Math.min(8, group.sent.size());
          walk.deliver(group.sent.get(group.sent.size() - 1 - random.nextInt(reach)));
        } else if (walk.chance(restart)) {
          walk.restart(walk.anyOf(side));
        } else if (walk.chance(timer)) {
          walk.move(Kind.TIMER, walk.anyOf(side));
        } else if (walk.isLeader(actor) && walk.chance(propose)) {
          walk.propose(actor, 1);
        } else if (!walk.deliverWithin(side, walk.chance(disorder))) {
          walk.move(Kind.TIMER, actor);
        }
      }
    }
  }

  /** Elects one leader after the other. Each reaches a few followers, and old messages arrive. */
  private void successiveLeaders() {
    int previous = walk.anyServer();
    int current = walk.anyServer();
    for (int terms = 3 + random.nextInt(8); terms > 0; terms--) {
      int leader = walk.oneIn(2) ? previous : walk.anyServer();
      walk.elect(leader, walk.someServers(Math.min(size, size / 2 + 1 + random.nextInt(2))));
      if (leader != current) {
        previous = current;
        current = leader;
      }
      int reached = walk.someServers(1 + random.nextInt(size));
      for (int steps = random.nextInt(10); steps > 0 && walk.isLeader(leader); steps--) {
        int choice = random.nextInt(10);
        if (choice < 3) {
          walk.propose(leader, 1);
        } else if (choice == 3) {
          List<Sent> old = walk.sentTo(walk.oneIn(2) ? leader : walk.anyServer());
          for (int i = 0; i < 3 && !old.isEmpty(); i++) {
            walk.deliver(old.get(random.nextInt(old.size())));
          }
        } else {
          if (walk.oneIn(2)) {
            walk.heartbeat(leader);
          }
          walk.exchange(leader, walk.anyOf(reached), 1 + random.nextInt(12));
        }
      }
      if (walk.oneIn(4)) {
        walk.restart(walk.oneIn(2) ? leader : walk.anyServer());
      }
    }
  }

  /**
   * Lets two servers lead in turns. Each reaches few others, so they overwrite each other's logs.
   */
  private void alternateLeaders() {
    for (int turn = 0; turn < 6; turn++) {
      int leader = walk.oneIn(8) ? walk.anyServer() : turn % 2;
      walk.elect(leader, walk.all());
      walk.propose(leader, random.nextInt(turn == 0 ? 5 : 3));
      if (walk.oneIn(2)) {
        walk.sentTo(leader).stream().filter(message -> walk.oneIn(2)).forEach(walk::deliver);
      }
      for (int i = random.nextInt(3); i > 0 && walk.isLeader(leader); i--) {
        walk.heartbeat(leader);
        walk.catchUp(leader, 1 << (walk.oneIn(3) ? 1 - turn % 2 : walk.anyServer()), 0);
      }
    }
  }

  /**
   * Lets role 0 lead, then role 1, then role 0 again, and delivers the messages of role 0's first
   * term late. The entries of role 1 stay in its log as a stale tail. The refusal of a late request
   * can move nextIndex back too far, so that a short message ends before that tail begins.
   */
  void staleTail() {
    walk.elect(0, walk.all());
    walk.propose(0, 1 + random.nextInt(3));
    walk.replicate(0, walk.oneIn(2) ? walk.all() : walk.someServers(size / 2 + 1) | 0b10);
    walk.compact(0);
    walk.heartbeat(0);
    int firstTerm = group.sent.size();
    walk.elect(1, walk.all());
    walk.propose(1, 1 + random.nextInt(3));
    if (walk.oneIn(3)) {
      walk.replicate(1, 0b01);
    }
    walk.elect(0, walk.all() & ~0b10);
    List<Sent> toRival = walk.sentTo(1);
    if (!walk.oneIn(4)) { // an AppendEntries could repair the tail too early
      toRival = toRival.stream().filter(sent -> sent.message() instanceof RequestVote).toList();
    }
    walk.propose(0, random.nextInt(3));
    if (!walk.oneIn(4)) {
      walk.replicate(0, walk.all() & ~0b10);
    }
    if (!toRival.isEmpty()) {
      if (walk.goal.hasChanges()) {
        walk.restart(1); // as a leader, role 1 may ignore the candidate
      }
      walk.deliver(toRival.get(toRival.size() - 1)); // role 1 learns the new term
    }
    for (int i = firstTerm - 1; i >= 0; i--) {
      Sent late = group.sent.get(i);
      if (walk.from(late) + walk.to(late) == 1 && !walk.oneIn(4)) {
        group.dropAll();
        walk.deliver(late);
        walk.exchange(0, 1, 4);
      }
    }
    walk.replicate(0, walk.oneIn(2) ? 0b10 : walk.all());
  }

  /**
   * Lets role 0 copy entries to role 2 alone, lose them to role 1, and lead again. The old
   * confirmations of role 2 then describe entries that role 0 no longer has.
   */
  private void overwrittenLeader() {
    walk.elect(0, walk.all());
    walk.propose(0, 1 + random.nextInt(3));
    walk.replicate(0, 0b100);
    List<Sent> late = walk.sentTo(0);
    walk.elect(1, walk.all() & ~0b100);
    walk.propose(1, random.nextInt(2));
    walk.replicate(1, walk.oneIn(2) ? 0b001 : walk.all() & ~0b100);
    walk.elect(0, walk.all());
    walk.propose(0, 1 + random.nextInt(2));
    if (walk.oneIn(2)) {
      late.forEach(walk::deliver);
    }
    walk.replicate(0, 1 << walk.anyServer());
  }

  /**
   * Plays {@link #overwrittenLeader} on five servers with an old confirmation for each index. One
   * of them also fits a leader that accepts only the reply for its nextIndex.
   */
  void oldReplyForEachIndex() {
    int others = walk.all() & ~0b100;
    walk.elect(0, walk.all());
    for (int i = 0; i < 3; i++) {
      walk.propose(0, 1);
      walk.replicate(0, 0b100);
    }
    List<Sent> late = walk.sentTo(0);
    walk.elect(1, others);
    walk.propose(1, 1);
    walk.replicate(1, others);
    walk.elect(0, others);
    walk.propose(0, 2);
    late.forEach(walk::deliver);
    walk.replicate(0, 0b010);
  }

  /**
   * Lets some ticks of the timeout of role 0 pass, gives role 0 a reason to restart its timer, and
   * lets the timer expire. The reason is a vote after an even number of ticks, and otherwise a
   * heartbeat.
   */
  private void timers(int ticks) {
    if (ticks % 2 == 1) {
      walk.move(Kind.TIMER, 0);
      walk.elect(2, walk.all() & ~0b1);
    }
    for (int i = 0; i < ticks / Move.WAIT_TICKS; i++) {
      walk.move(Kind.WAIT, 0);
    }
    for (int i = 0; i < ticks % Move.WAIT_TICKS; i++) {
      walk.move(Kind.TICK, 0);
    }
    walk.heartbeat(2);
    walk.exchange(2, 0, 1);
    for (int i = 0; i <= TimerRules.EQUAL_TIMEOUTS; i++) {
      walk.move(Kind.TIMER, 0);
    }
  }
}
