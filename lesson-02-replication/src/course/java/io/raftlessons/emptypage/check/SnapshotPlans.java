package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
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
}
