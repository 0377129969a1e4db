package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.check.Move.Kind;
import java.util.List;
import java.util.SplittableRandom;

/** The plans that stage 4 adds. */
final class MemberPlans {
  private final MixedWalk walk;
  private final Group group;
  private final SplittableRandom random;

  /** The first server that is no voter at the start. */
  private final int firstSpare;

  MemberPlans(MixedWalk walk) {
    this.walk = walk;
    group = walk.group;
    random = walk.random;
    firstSpare = walk.firstSpare();
  }

  /**
   * Lets role 0 and role 1 campaign in the same term. Role 2 votes for role 0, refuses its entries,
   * and receives the request of role 1 once it no longer ignores candidates. No earlier stage waits
   * for that moment.
   */
  void splitVote() {
    walk.elect(0, walk.all());
    walk.proposeCommand(0);
    walk.copy(0, walk.oneIn(2) ? 0 : walk.all() & ~0b100);
    for (int server = 0; server < firstSpare; server++) {
      walk.restart(server);
    }
    if (walk.saved(1).currentTerm() < walk.saved(0).currentTerm()) {
      walk.move(Kind.TIMER, 1);
    }
    walk.move(Kind.TIMER, 1);
    List<Sent> requests = walk.sentTo(2);
    walk.elect(0, walk.all() & ~0b10);
    walk.heartbeat(0);
    walk.exchange(0, 2, 1);
    if (walk.oneIn(4)) {
      walk.restart(2);
    }
    int before = group.sent.size();
    for (int i = 0; i < 12 && group.sent.size() == before && !requests.isEmpty(); i++) {
      if (i % 3 == 0) {
        walk.move(Kind.WAIT, 2);
      }
      walk.deliver(requests.get(requests.size() - 1));
    }
  }

  /** Elects one leader after the other. Each reaches some servers, and old messages arrive. */
  void changingLeaders() {
    int previous = 0;
    int current = 0;
    for (int terms = 2 + random.nextInt(4); terms > 0; terms--) {
      int leader = walk.oneIn(3) ? previous : walk.anyVoter(current);
      if (walk.oneIn(4)) {
        walk.move(Kind.TIMER, walk.anyVoter(current)); // a rival in the same term
      }
      walk.elect(leader, walk.oneIn(2) ? walk.all() : walk.majority(leader, walk.all()));
      previous = leader == current ? previous : current;
      current = leader;
      int reached =
          walk.oneIn(3) ? walk.all() : walk.all() & ~(1 << walk.anyServer()) & ~(1 << previous);
      for (int steps = random.nextInt(10); steps > 0 && walk.isLeader(leader); steps--) {
        switch (random.nextInt(9)) {
          case 0, 1, 2 -> walk.propose(leader, 1);
          case 3 -> walk.deliverOld(walk.all(), 3);
          case 4 -> walk.propose(previous, 1);
          case 5 -> walk.copy(leader, walk.anySubset(reached));
          case 6 -> removeDuringHeartbeat(leader, walk.anyServer());
          default -> walk.copy(leader, walk.oneIn(2) ? reached : walk.majority(leader, reached));
        }
      }
      if (walk.oneIn(3)) { // after a restart, a server no longer ignores candidates
        int server = walk.oneIn(3) ? leader : walk.anyServer();
        walk.restart(server);
        walk.sentTo(server).stream()
            .filter(late -> late.message() instanceof RequestVote)
            .forEach(walk::deliver);
      }
    }
  }

  /**
   * Lets role 0 begin changes that reach few servers. A rival makes other changes with as few
   * servers as it can, and may overwrite the log of role 0. Then role 0 campaigns again.
   */
  void rivalChanges() {
    walk.elect(0, walk.all());
    walk.copy(0, walk.all());
    for (int i = walk.oneIn(3) ? 2 : 1; i > 0; i--) {
      walk.change(0);
    }
    walk.copy(
        0,
        walk.oneIn(2)
            ? 0
            : walk.oneIn(2) ? walk.majority(0, walk.all()) : walk.anySubset(walk.all()));
    int rival = 1 + random.nextInt(firstSpare - 1);
    walk.elect(rival, walk.all() & ~1);
    for (int i = 1 + random.nextInt(2); i > 0; i--) {
      if (!walk.oneIn(3)) {
        walk.change(rival);
      }
      walk.copy(rival, walk.majority(rival, walk.all() & ~1));
    }
    if (walk.oneIn(3)) {
      removeDuringHeartbeat(rival, walk.anyServer());
    } else if (walk.oneIn(2)) {
      walk.copy(rival, 1);
    }
    walk.elect(0, walk.oneIn(2) ? walk.all() : walk.all() & ~(1 << rival));
    for (int i = random.nextInt(3); i > 0; i--) {
      walk.propose(0, random.nextInt(2));
      walk.copy(0, walk.anySubset(walk.all()));
    }
  }

  /**
   * Removes a server while a heartbeat to it is on its way, so that its replies come afterwards.
   */
  private void removeDuringHeartbeat(int leader, int other) {
    if (walk.changesVoters && other != leader && walk.mayRemove(leader, other)) {
      walk.heartbeat(leader);
      walk.remove(leader, other);
      walk.exchange(leader, other, 16);
    }
  }

  /**
   * Removes role 2 while it lags behind, so that its refusals fetch entries for which it is no
   * voter.
   */
  void removedFollower() {
    int others = walk.all() & ~0b100;
    walk.elect(0, others);
    walk.proposeCommand(0);
    walk.copy(0, others);
    walk.elect(1, others);
    walk.proposeCommand(1);
    walk.copy(1, others);
    removeDuringHeartbeat(1, 2);
    walk.copy(1, walk.majority(1, others) & ~0b1);
  }

  /**
   * Adds a voter without the knowledge of role 1, or of the new voter itself. Then the group
   * depends on a vote or on entries that pass between strangers.
   */
  void newcomer() {
    boolean newcomerKnows = !walk.oneIn(3);
    int informed = walk.all() & ~(newcomerKnows ? 0b10 : 1 << firstSpare);
    walk.elect(0, walk.all());
    walk.copy(0, walk.all());
    walk.add(0, firstSpare);
    walk.replicate(0, informed);
    if (newcomerKnows && walk.oneIn(2)) {
      walk.elect(firstSpare, informed);
      walk.settle(0);
      return;
    }
    walk.proposeCommand(0);
    walk.copy(0, informed & (1 << firstSpare));
    walk.settle(firstSpare > 3 ? 0b101 : 0b001);
  }

  /** Stops servers while a change has reached only some, so that the others must ask strangers. */
  void interruptedChange() {
    walk.elect(0, walk.all());
    walk.copy(0, walk.all());
    int leader = 0;
    if (walk.oneIn(6)) { // a newcomer leads, and some servers have never heard of it
      leader = firstSpare;
      walk.add(0, leader);
      walk.replicate(0, walk.all() & ~(walk.oneIn(2) ? 0b10 : 0));
      walk.elect(leader, walk.all());
      walk.copy(leader, walk.all() & ~0b10);
    }
    if (walk.oneIn(4)) { // only the leader knows that it is removed, and the others need its vote
      walk.remove(leader, leader);
      walk.restart(leader);
      walk.settle(walk.all() & ~(1 << leader));
      return;
    }
    walk.change(leader);
    walk.copy(leader, walk.anySubset(walk.all()));
    if (walk.isLeader(leader) && walk.oneIn(2)) {
      walk.proposeCommand(leader);
      walk.copy(leader, 1 << (walk.oneIn(2) ? firstSpare : walk.anyServer()));
    }
    if (walk.oneIn(2)) {
      walk.restart(leader);
    }
    walk.settle(walk.oneIn(2) ? 1 << leader : walk.anySubset(walk.all()));
  }
}
