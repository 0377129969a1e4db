package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.check.Move.Kind;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import java.util.List;
import java.util.SplittableRandom;

/** The plans that stage 5 adds. */
final class SnapshotPlans {
  private final MixedWalk walk;
  private final Group group;
  private final SplittableRandom random;

  SnapshotPlans(MixedWalk walk) {
    this.walk = walk;
    group = walk.group;
    random = walk.random;
  }

  /**
   * Leaves one server behind until the leader has compacted its log. The server may have a stale
   * tail, or entries whose confirmation was lost. Then messages arrive late and twice, and it
   * campaigns.
   */
  void laggingFollower() {
    walk.elect(0, walk.all());
    walk.propose(0, random.nextInt(2));
    walk.copy(0, walk.all());
    int slow = random.nextInt(2);
    int leader = 1 - slow;
    int others = walk.all() & ~(1 << slow);
    if (slow == 0) {
      walk.propose(0, random.nextInt(6));
      walk.elect(1, others);
    }
    walk.propose(leader, 1 + random.nextInt(3));
    if (walk.oneIn(2)) {
      walk.heartbeat(leader);
      walk.exchange(leader, slow, 1);
    }
    walk.copy(leader, others);
    if (walk.oneIn(3)) {
      walk.heartbeat(leader);
      walk.exchange(leader, slow, 1);
    }
    walk.propose(leader, random.nextInt(2));
    walk.compact(leader);
    for (int steps = 1 + random.nextInt(8); steps > 0; steps--) {
      switch (random.nextInt(9)) {
        case 0, 1, 2 -> walk.copy(leader, 1 << slow);
        case 3 -> walk.deliverOld(0b11, 4);
        case 4 -> walk.propose(leader, 1);
        case 5 -> walk.copy(leader, walk.oneIn(2) ? others : walk.all());
        case 6 -> walk.compact(random.nextInt(2));
        case 7 -> walk.restart(walk.oneIn(4) ? leader : slow);
        default -> {
          walk.heartbeat(leader);
          walk.exchange(leader, slow, 1);
        }
      }
    }
    int next = walk.oneIn(2) ? slow : walk.anyVoter(leader);
    walk.elect(next, walk.all());
    walk.deliverOld(walk.all(), random.nextInt(4));
    walk.propose(next, random.nextInt(3));
    walk.copy(next, walk.oneIn(2) ? walk.all() : walk.anySubset(walk.all()));
    if (walk.oneIn(8)) {
      group.sent.stream()
          .filter(late -> late.message() instanceof InstallSnapshot)
          .findFirst()
          .ifPresent(walk::repeat);
    }
  }

  /**
   * Lets a server miss a change of the voters, and perhaps an election. It then campaigns, before
   * or after it has received a snapshot, while the logs of others consist only of a snapshot.
   */
  void missedChange() {
    int spare = walk.firstSpare();
    int slow = walk.oneIn(2) ? spare : 2;
    int others = walk.all() & ~(1 << slow);
    walk.elect(0, walk.all());
    walk.copy(0, walk.all());
    int leader = random.nextInt(2);
    walk.elect(leader, others);
    walk.copy(leader, others);
    if (slow == spare || walk.oneIn(2)) {
      walk.add(leader, spare);
    } else {
      walk.change(leader);
    }
    walk.replicate(leader, others);
    walk.compact(0);
    walk.compact(1);
    if (walk.oneIn(6)) {
      walk.settle(walk.anySubset(others) & ~(1 << leader));
      return;
    }
    if (!walk.oneIn(3)) {
      walk.copy(leader, 1 << slow);
    }
    if (walk.oneIn(4)) {
      walk.restart(slow);
    }
    walk.elect(slow, walk.all());
  }

  /**
   * Loses the replies of role 1, so that role 1 and the leader compact beyond what the leader knows
   * of role 1. The leader then repeats snapshots and entries that role 1 already has.
   */
  void lostReplies() {
    walk.elect(0, walk.all());
    walk.proposeCommand(0);
    walk.copy(0, walk.all());
    boolean leaderCompacts = !walk.oneIn(3);
    for (int i = 1 + random.nextInt(3); i > 0; i--) {
      walk.propose(0, 1 + random.nextInt(2));
      walk.copy(0, walk.all() & ~0b10);
      if (leaderCompacts) {
        walk.compact(0);
      }
      walk.heartbeat(0);
      walk.exchange(0, 1, 1);
      if (!leaderCompacts) {
        walk.compact(1);
      }
    }
    walk.deliverOld(0b11, random.nextInt(4));
    if (walk.oneIn(4)) {
      walk.settle(0);
    }
  }

  /**
   * Delays all messages to a follower until the leader has sent it a snapshot. The entries then
   * arrive first, so the follower has applied more than the snapshot covers, and has not compacted.
   */
  void overtakenSnapshot() {
    int slow = 1 + random.nextInt(2);
    int first = leaveBehind(slow);
    List<Sent> snapshots = provokeSnapshots(slow);
    for (Sent late : List.copyOf(group.sent.subList(first, group.sent.size()))) {
      if (walk.to(late) == slow && !(late.message() instanceof InstallSnapshot)) {
        walk.deliver(late);
      }
    }
    snapshots.forEach(walk::deliver);
    walk.proposeCommand(0);
    walk.replicate(0, walk.all());
    snapshots.forEach(walk::deliver);
  }

  /** Lets a follower hear nothing but a snapshot, and then waits for its election timeout. */
  void snapshotAsHeartbeat() {
    int slow = 1 + random.nextInt(2);
    leaveBehind(slow);
    List<Sent> snapshots = provokeSnapshots(slow);
    for (int ticks = random.nextInt(8); ticks > 0; ticks--) {
      walk.move(Kind.TICK, slow);
    }
    for (int waits = walk.oneIn(2) ? 1 : random.nextInt(4); waits > 0; waits--) {
      walk.move(Kind.WAIT, slow);
      snapshots.forEach(walk::deliver);
    }
    walk.heartbeat(slow);
  }

  /**
   * Lets role 0 commit and compact entries that a follower does not receive.
   *
   * @return the number of messages that were sent before the follower was cut off
   */
  private int leaveBehind(int slow) {
    int others = walk.all() & ~(1 << slow);
    walk.elect(0, walk.all());
    walk.copy(0, walk.all());
    int first = group.sent.size();
    for (int i = 0; i < 2; i++) {
      walk.proposeCommand(0);
      walk.copy(0, others);
      if (i == 0 && walk.oneIn(3)) {
        walk.compact(0);
      }
    }
    walk.heartbeat(0);
    walk.compact(0);
    return first;
  }

  /**
   * Lets a follower refuse entries until role 0 sends it a snapshot. A leader that advances
   * nextIndex when it sends needs such a refusal.
   *
   * @return the snapshots that are in flight to the follower; empty if role 0 sends none
   */
  private List<Sent> provokeSnapshots(int slow) {
    walk.heartbeat(0);
    for (int i = 0; i < 12 && snapshotsTo(slow).isEmpty(); i++) {
      if (!walk.deliverWithin(1 | (1 << slow), false)) {
        walk.heartbeat(0);
      }
    }
    return snapshotsTo(slow);
  }

  private List<Sent> snapshotsTo(int server) {
    return group.inFlight.stream()
        .filter(one -> walk.to(one) == server && one.message() instanceof InstallSnapshot)
        .toList();
  }
}
