package io.raftlessons.emptypage.check;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The plans of the walks. The method with the same name describes each. Before stage 4, only {@link
 * #FIGURE_2} applies.
 */
enum Plan {
  FIGURE_2(3, 1, 1),
  STALE_TAIL(1, 1, 0),
  SPLIT_VOTE(1, 0, 0),
  CHANGING_LEADERS(1, 1, 1),
  RIVAL_CHANGES(6, 0, 0),
  INTERRUPTED_CHANGE(2, 0, 0),
  NEWCOMER(2, 0, 0),
  REMOVED_FOLLOWER(1, 0, 0),
  LAGGING_FOLLOWER(0, 4, 1),
  LOST_REPLIES(0, 2, 0),
  MISSED_CHANGE(0, 2, 0),
  OVERTAKEN_SNAPSHOT(0, 1, 0),
  SNAPSHOT_AS_HEARTBEAT(0, 1, 0),
  RETRIES(0, 0, 3),
  UNUSUAL_REQUESTS(0, 0, 2),
  DEPOSED_READER(0, 0, 5);

  /** One walk in this many ends with a check of progress, unless its plan decides that. */
  private static final int CALM_EVERY = 12;

  /**
   * The weights of this plan in the stages 4, 5 and 6. The weights of a stage add up to a prime
   * above 5, so that a plan still gets every remainder of the seed by 5, 9 and 12.
   */
  private final List<Integer> weights;

  Plan(int members, int snapshots, int store) {
    weights = List.of(members, snapshots, store);
  }

  static Plan of(Goal goal, long seed) {
    if (!goal.hasChanges()) {
      return FIGURE_2;
    }
    List<Plan> plans = new ArrayList<>();
    for (Plan plan : values()) {
      for (int i = plan.weights.get(goal.number() - Goal.MEMBERS.number()); i > 0; i--) {
        plans.add(plan);
      }
    }
    return plans.get(Math.floorMod(seed, plans.size()));
  }

  /** Returns a plan of a stage, or of any stage before it. */
  static Plan anyOf(Goal goal, SplittableRandom random) {
    int stages = Math.max(1, goal.number() - Goal.MEMBERS.number() + 1);
    Goal stage = Goal.values()[goal.number() - 1 - (random.nextInt(2) * random.nextInt(stages))];
    return of(stage, random.nextInt(1 << 20));
  }

  void follow(Group group, SplittableRandom random, long seed, Variation variation) {
    if (!group.referee.goal.hasChanges()) {
      new Figure2Plans(new Walk(group, random, group.referee.size(), variation)).follow(seed);
      return;
    }
    MixedWalk walk = MixedWalk.of(group, random, this == FIGURE_2 || this == STALE_TAIL, variation);
    switch (this) {
      case FIGURE_2 -> new Figure2Plans(walk).follow(seed);
      case STALE_TAIL -> new Figure2Plans(walk).staleTail();
      case SPLIT_VOTE -> new MemberPlans(walk).splitVote();
      case CHANGING_LEADERS -> new MemberPlans(walk).changingLeaders();
      case RIVAL_CHANGES -> new MemberPlans(walk).rivalChanges();
      case INTERRUPTED_CHANGE -> new MemberPlans(walk).interruptedChange();
      case NEWCOMER -> new MemberPlans(walk).newcomer();
      case REMOVED_FOLLOWER -> new MemberPlans(walk).removedFollower();
      case LAGGING_FOLLOWER -> new SnapshotPlans(walk).laggingFollower();
      case LOST_REPLIES -> new SnapshotPlans(walk).lostReplies();
      case MISSED_CHANGE -> new SnapshotPlans(walk).missedChange();
      case OVERTAKEN_SNAPSHOT -> new SnapshotPlans(walk).overtakenSnapshot();
      case SNAPSHOT_AS_HEARTBEAT -> new SnapshotPlans(walk).snapshotAsHeartbeat();
      case UNUSUAL_REQUESTS -> new StorePlans(walk).unusualRequests();
      case RETRIES -> new StorePlans(walk).retries();
      case DEPOSED_READER -> new StorePlans(walk).deposedReader();
    }
    if (this != FIGURE_2 && !variation.isUsed() && !walk.hasSettled() && seed % CALM_EVERY == 0) {
      walk.calm();
    }
  }
}
