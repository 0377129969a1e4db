package io.raftlessons.emptypage.check;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Plays the walks of a stage in their order, until it has a short story of a broken rule. */
final class StorySearch {
  /** The number of failed walks among which the shortest story is chosen. */
  private static final int CANDIDATES = 8;

  private static final int REPEATED_WALKS = 10;

  private final Implementation implementation;
  private final Goal goal;
  private final long firstSeed;
  private final Shrinker shrinker = new Shrinker();

  /** The failed walk with the lowest {@link #difficulty} after shrinking; null if there is none. */
  private @Nullable Group best;

  /**
   * Of the walks that have broken a {@linkplain Rule#isPrecaution precaution}, the one with the
   * lowest {@link #difficulty}; null if there is none.
   */
  private @Nullable Group careless;

  /**
   * Of the walks whose mistake only costs time, the one with the lowest {@link #difficulty}; null
   * if there is none.
   */
  private @Nullable Group flawed;

  private int walks;
  private int failures;
  private boolean isRepeatable = true;

  StorySearch(Implementation implementation, Goal goal, long firstSeed) {
    this.implementation = implementation;
    this.goal = goal;
    this.firstSeed = firstSeed;
  }

  boolean wantsWalk() {
    if (!isRepeatable || walks == goal.walks()) {
      return false;
    }
    if (best == null) {
      return true;
    }
    boolean enough = failures >= CANDIDATES || shrinker.hasDoneEnough(goal);
    return walks != goal.walksOfNewGroups() // the stories of used groups are longer
        && !shrinker.isExhausted()
        && !(enough && best.moves.size() <= Story.MAX_MOVES);
  }

  /**
   * Skips the next walk if its result shows that the walk cannot change the story.
   *
   * @return false if the caller must call {@link #playWalk}
   */
  boolean trySkip(WalkResult next) {
    Rule broken = next.broken();
    boolean addsNothing =
        broken == null
            || (broken.onlyCostsTime() && isAsEasy(flawed, next))
            || (next.isHarmless() && isAsEasy(careless, next));
    if (walks < REPEATED_WALKS || !addsNothing) {
      return false;
    }
    walks++;
    return true;
  }

  /** Plays the next walk, and returns its group. */
  Group playWalk() {
    long seed = firstSeed + walks;
    Group played = RandomWalk.play(implementation, goal, seed, true);
    if (walks++ < REPEATED_WALKS
        && played.digest != RandomWalk.play(implementation, goal, seed, true).digest) {
      isRepeatable = false;
      return played;
    }
    Group group = played;
    if (group.isCareless()) {
      careless = easier(careless, group);
      group = RandomWalk.play(implementation, goal, seed, false); // looks for the harm
    }
    if (group.hasFailed()) {
      // The shrinker replays a walk many times, which is slow with a flood of messages or with a
      // long log. A stage should take at most 10 s in a browser, and from stage 4 on the walks
      // before the long logs take most of that time.
      if (group.breaks(Rule.NO_FLOOD) || (goal.hasChanges() && RandomWalk.hasLongLog(goal, seed))) {
        shrinker.hurry();
      }
      best = easier(best, shrinker.shrink(group));
      failures++;
    } else if (group.broken().isPresent()) {
      flawed = easier(flawed, group);
    }
    return played;
  }

  /** Chooses and shortens the story, and returns the verdict without partial credit. */
  Verdict finish() {
    if (!isRepeatable) {
      return new Verdict(goal, Optional.of(Story.notRepeatable(goal)));
    }
    Group told = best;
    if (careless != null && (best == null || best.moves.size() > 2 * Story.MAX_MOVES)) {
      told = new Shrinker().shrink(careless);
    } else if (best == null && flawed != null) {
      told = shrinker.shrink(flawed);
    }
    return new Verdict(goal, Optional.ofNullable(told).map(Story::of));
  }

  private static boolean isAsEasy(@Nullable Group known, WalkResult found) {
    return known != null && difficulty(known) <= found.difficulty();
  }

  private static Group easier(@Nullable Group known, Group found) {
    return known == null || difficulty(found) < difficulty(known) ? found : known;
  }

  /** Prefers stories with few moves and few servers that show every step, and plain requests. */
  static int difficulty(Group failed) {
    int moves = failed.moves.size();
    return moves
        + failed.referee.size()
        + (failed.endsInLongMove() ? 12 : 0)
        + (failed.moves.stream().anyMatch(Move::enlarges) ? 50 : 0)
        + (failed.moves.stream().anyMatch(StorePlans::isUnusual) ? 12 : 0)
        + (moves > Story.MAX_MOVES ? 100 : 0);
  }
}
