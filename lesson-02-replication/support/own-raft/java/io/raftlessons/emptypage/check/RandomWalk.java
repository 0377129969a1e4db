package io.raftlessons.emptypage.check;

import java.util.SplittableRandom;

/**
 * Chooses the moves of a group from a seed. Moves that are chosen blindly seldom get past a few
 * elections, so each walk follows a plan, and chance fills in the details.
 */
final class RandomWalk {
  private static final int[] SIZES = {3, 3, 3, 3, 4, 5, 5};
  private static final int[] FIRST_VOTERS = {3, 3, 3, 4, 4, 5};

  private RandomWalk() {}

  static Group play(Implementation implementation, Goal goal, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    if (goal.hasChanges()) {
      int size = FIRST_VOTERS[random.nextInt(FIRST_VOTERS.length)] + goal.spareServers();
      return new Group(implementation, goal, size, null)
          .run(group -> Plan.of(goal, seed).follow(group, random, seed));
    }
    int size = SIZES[random.nextInt(SIZES.length)];
    return new Group(implementation, goal, size, null)
        .run(group -> new Figure2Plans(new Walk(group, random, size)).follow(seed));
  }
}
