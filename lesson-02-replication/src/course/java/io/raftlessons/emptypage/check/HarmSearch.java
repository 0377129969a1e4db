package io.raftlessons.emptypage.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * Answers "so what?": plays the checker's walks without the rules about single steps, until
 * something happens that a user of Raft would notice. No score depends on the result.
 */
public final class HarmSearch {
  /** The text for a search without a result. */
  public static final String NONE_FOUND =
      "The search has found no harm in its time. That proves nothing, because some mistakes do harm only in a rare history. The verdict and the score stay as they are.";

  /** The number of harmed walks among which the clearest story is chosen. */
  private static final int CANDIDATES = 6;

  /** The number of walks after the first harm that may still find a clearer story. */
  private static final int FURTHER_WALKS = 600;

  /** The number of walks after which the search also tries the {@link Aftermath} of mistakes. */
  private static final int PLAIN_WALKS = 100;

  private static final int MISTAKES = 8;

  private HarmSearch() {}

  /**
   * Searches for a harm. The seeds are fixed, so only the time limit can change the result.
   *
   * @param timeIsUp is asked before each walk, and before each try to shorten a story
   */
  public static Optional<HarmStory> search(
      Implementation implementation, Goal goal, BooleanSupplier timeIsUp) {
    Shrinker shrinker = new Shrinker(timeIsUp);
    SplittableRandom random = new SplittableRandom(0);
    List<Group> mistakes = new ArrayList<>();
    Group best = null;
    int found = 0;
    long end = Long.MAX_VALUE;
    for (long seed = 0; seed < end && found < CANDIDATES && !shrinker.isExhausted(); seed++) {
      Group group =
          RandomWalk.play(goal, seed, size -> Group.untilHarm(implementation, goal, size, null));
      if (!isHarmed(group) && seed >= PLAIN_WALKS) {
        if (mistakes.size() < MISTAKES) {
          Group judged = RandomWalk.play(implementation, goal, seed, true);
          if (judged.broken().isPresent() && !judged.endsInLongMove()) {
            mistakes.add(new Shrinker(timeIsUp).shrink(judged));
          }
        }
        for (int i = 0; i < mistakes.size() && !isHarmed(group); i++) {
          group = Aftermath.play(mistakes.get(i), random);
        }
      }
      if (isHarmed(group)) {
        group = shrinker.shrink(group);
        best = best == null || difficulty(group) < difficulty(best) ? group : best;
        end = Math.min(end, seed + FURTHER_WALKS);
        found += group.isStalled() ? 2 : 1; // a stall takes far longer to shorten
      }
    }
    return Optional.ofNullable(best).map(HarmStory::of);
  }

  /** Plays a {@link HarmStory#recording}. Returns no story if the moves do no harm. */
  public static Optional<HarmStory> replay(
      Implementation implementation, Goal goal, String recording) {
    return Optional.of(Recording.play(implementation, goal, recording))
        .filter(HarmSearch::isHarmed)
        .map(HarmStory::of);
  }

  private static boolean isHarmed(Group group) {
    return group.broken().flatMap(broken -> HarmStory.consequence(broken.rule())).isPresent();
  }

  /** Prefers damaged data to a stall or an exception, because the damage says more about a rule. */
  private static int difficulty(Group harmed) {
    return StorySearch.difficulty(harmed)
        + (harmed.isStalled() || harmed.breaks(Rule.NO_EXCEPTION) ? 10 : 0);
  }
}
