package io.raftlessons.emptypage.check;

import java.util.SplittableRandom;
import java.util.function.IntFunction;

/**
 * Chooses the moves of a group from a seed. Moves that are chosen blindly seldom get past a few
 * elections, so each walk follows a plan, and chance fills in the details.
 */
final class RandomWalk {
  private static final int[] SIZES = {3, 3, 3, 3, 4, 5, 5};
  private static final int[] FIRST_VOTERS = {3, 3, 3, 4, 4, 5};

  /** The number of walks with a long log. Each costs as much as dozens of others. */
  private static final int LONG_LOGS = 15;

  /** The number of walks with two servers. Before stage 4, they end the walks of new groups. */
  private static final int PAIRS = 6;

  private RandomWalk() {}

  static boolean hasLongLog(Goal goal, long seed) {
    return longLog(goal, seed) >= 0 || (goal.hasStore() && isRare(goal, seed));
  }

  /** Returns whether a walk follows the {@link RarePlans}. It is among the last ordinary walks. */
  private static boolean isRare(Goal goal, long seed) {
    int laterWalks = goal == Goal.REPLICATION ? BatchPlans.WALKS + 1 : 0;
    return RarePlans.existFor(goal) && longLog(goal, seed) + laterWalks == -1;
  }

  /** Returns the position of a walk among those with a long log; negative for all other walks. */
  private static int longLog(Goal goal, long seed) {
    return goal.hasCommands() ? Math.floorMod(seed, goal.walks()) - (goal.walks() - LONG_LOGS) : -1;
  }

  /**
   * Plays the walk of a seed. Of each {@link Goal#walks} seeds, the first ones begin with a new
   * group, the others with a {@link UsedGroup}, and the last few with a long log. In stage 2,
   * {@link Figure2Plans#oldReplyForEachIndex} and the {@link BatchPlans} come before the long logs.
   * The walk of the {@link RarePlans} precedes all of these.
   *
   * @param isStrict whether the {@linkplain Rule#isPrecaution precautions} apply
   */
  static Group play(Implementation implementation, Goal goal, long seed, boolean isStrict) {
    return play(goal, seed, size -> new Group(implementation, goal, size, isStrict, null));
  }

  /** Plays the walk of a seed in a new group that the caller creates. */
  static Group play(Goal goal, long seed, IntFunction<Group> groupOfSize) {
    SplittableRandom random = new SplittableRandom(seed);
    if (isRare(goal, seed)) {
      return groupOfSize
          .apply(RarePlans.VOTERS + goal.spareServers())
          .run(group -> RarePlans.follow(group, random));
    }
    int[] sizes = goal.hasChanges() ? FIRST_VOTERS : SIZES;
    int number = Math.floorMod(seed, goal.walks());
    int newGroupsLeft = goal.walksOfNewGroups() - number;
    if (!goal.hasChanges() && newGroupsLeft > 0 && newGroupsLeft <= PAIRS) {
      return groupOfSize
          .apply(2)
          .run(
              group ->
                  new Figure2Plans(new Walk(group, random, 2, Variation.none(group.referee)))
                      .twoServers());
    }
    int longLog = longLog(goal, seed);
    int batchWalk = goal == Goal.REPLICATION ? longLog + BatchPlans.WALKS : longLog;
    if (goal == Goal.REPLICATION && batchWalk == -1) {
      return groupOfSize
          .apply(5)
          .run(
              group ->
                  new Figure2Plans(new Walk(group, random, 5, Variation.none(group.referee)))
                      .oldReplyForEachIndex());
    }
    int size = sizes[batchWalk < 0 ? random.nextInt(sizes.length) : 0] + goal.spareServers();
    return groupOfSize
        .apply(size)
        .run(
            group -> {
              if (number < goal.walksOfNewGroups()) {
                Plan.of(goal, seed).follow(group, random, seed, Variation.none(group.referee));
              } else if (batchWalk < 0) {
                new UsedGroup(group, random).play();
              } else if (longLog < 0) {
                new BatchPlans(group, random).follow(batchWalk);
              } else {
                new UsedGroup(group, random).playWithLongLog(longLog);
              }
            });
  }
}
