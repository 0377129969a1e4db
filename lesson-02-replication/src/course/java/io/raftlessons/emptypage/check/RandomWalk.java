package io.raftlessons.emptypage.check;

import java.util.List;
import java.util.SplittableRandom;

/**
 * Chooses the moves of a group from a seed. Moves that are chosen blindly seldom get past a few
 * elections, so each walk follows a plan, and chance fills in the details.
 */
final class RandomWalk {
  /** The plans from stage 4 on. The method with the same name describes each. */
  enum Plan {
    FIGURE_2,
    SPLIT_VOTE,
    CHANGING_LEADERS,
    RIVAL_CHANGES,
    INTERRUPTED_CHANGE,
    LAGGING_FOLLOWER,
    RETRIES,
    DEPOSED_READER
  }

  private static final int[] SIZES = {3, 3, 3, 3, 4, 5, 5};
  private static final int[] FIRST_VOTERS = {3, 3, 3, 4, 4, 5};

  /** One walk in this many ends with a check of progress, unless its plan decides that. */
  private static final int CALM_EVERY = 12;

  private static final List<Plan> MEMBER_PLANS =
      List.of(
          Plan.FIGURE_2,
          Plan.FIGURE_2,
          Plan.SPLIT_VOTE,
          Plan.CHANGING_LEADERS,
          Plan.CHANGING_LEADERS,
          Plan.RIVAL_CHANGES,
          Plan.RIVAL_CHANGES,
          Plan.RIVAL_CHANGES,
          Plan.RIVAL_CHANGES,
          Plan.INTERRUPTED_CHANGE,
          Plan.INTERRUPTED_CHANGE);
  private static final List<Plan> SNAPSHOT_PLANS =
      List.of(
          Plan.FIGURE_2,
          Plan.CHANGING_LEADERS,
          Plan.LAGGING_FOLLOWER,
          Plan.LAGGING_FOLLOWER,
          Plan.LAGGING_FOLLOWER,
          Plan.LAGGING_FOLLOWER,
          Plan.LAGGING_FOLLOWER);
  private static final List<Plan> STORE_PLANS =
      List.of(
          Plan.FIGURE_2,
          Plan.CHANGING_LEADERS,
          Plan.LAGGING_FOLLOWER,
          Plan.RETRIES,
          Plan.DEPOSED_READER,
          Plan.DEPOSED_READER,
          Plan.DEPOSED_READER);

  private RandomWalk() {}

  static Group play(Implementation implementation, Goal goal, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    if (goal.hasChanges()) {
      int size = FIRST_VOTERS[random.nextInt(FIRST_VOTERS.length)] + goal.spareServers();
      return new Group(implementation, goal, size, null).run(group -> follow(group, random, seed));
    }
    int size = SIZES[random.nextInt(SIZES.length)];
    return new Group(implementation, goal, size, null)
        .run(group -> new Figure2Plans(new Walk(group, random, size)).follow(seed));
  }

  static Plan plan(Goal goal, long seed) {
    List<Plan> plans =
        goal.hasStore() ? STORE_PLANS : goal.hasSnapshots() ? SNAPSHOT_PLANS : MEMBER_PLANS;
    return plans.get(Math.floorMod(seed, plans.size()));
  }

  private static void follow(Group group, SplittableRandom random, long seed) {
    Plan plan = plan(group.referee.goal, seed);
    MixedWalk walk = MixedWalk.of(group, random, plan == Plan.FIGURE_2);
    switch (plan) {
      case FIGURE_2 -> new Figure2Plans(walk).follow(seed);
      case SPLIT_VOTE -> new MemberPlans(walk).splitVote();
      case CHANGING_LEADERS -> new MemberPlans(walk).changingLeaders();
      case RIVAL_CHANGES -> new MemberPlans(walk).rivalChanges();
      case INTERRUPTED_CHANGE -> new MemberPlans(walk).interruptedChange();
      case LAGGING_FOLLOWER -> new SnapshotPlans(walk).laggingFollower();
      case RETRIES -> new StorePlans(walk).retries();
      case DEPOSED_READER -> new StorePlans(walk).deposedReader();
    }
    if (plan != Plan.FIGURE_2 && plan != Plan.INTERRUPTED_CHANGE && seed % CALM_EVERY == 0) {
      walk.calm();
    }
  }
}
