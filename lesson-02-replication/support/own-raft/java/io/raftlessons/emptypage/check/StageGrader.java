package io.raftlessons.emptypage.check;

import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Grades a stage walk by walk: searches for a story, and after a failure plays the remaining walks
 * for the partial credit. Between two steps, the caller may add walks that another worker has
 * played. These walks save time, and change neither the story nor the credit.
 */
public final class StageGrader {
  private final Implementation implementation;
  private final Goal goal;
  private final StorySearch search;
  private final CreditTally tally;

  /** The results from other workers, by the numbers of their walks. */
  private final Map<Integer, WalkResult> added = new HashMap<>();

  /** The verdict without partial credit; null until the search has ended. */
  private @Nullable Verdict found;

  public StageGrader(Implementation implementation, Goal goal) {
    this.implementation = implementation;
    this.goal = goal;
    search = new StorySearch(implementation, goal, 0);
    tally = new CreditTally(implementation, goal);
  }

  /** Adds the result of a walk of this stage, which the same solution has played elsewhere. */
  public void add(WalkResult result) {
    added.put(result.walk(), result);
  }

  /** Drops the added results, so that this grader plays the remaining walks itself. */
  public void dropAdded() {
    added.clear();
  }

  /** Returns the number of the next walk. All walks with lower numbers are done. */
  public int nextWalk() {
    return tally.walks();
  }

  /** Grades the next walk. Returns false instead if the verdict needs no further walk. */
  public boolean step() {
    int walk = nextWalk();
    WalkResult known = added.get(walk);
    if (search.wantsWalk()) {
      tally.add(
          known != null && search.trySkip(known) ? known : WalkResult.of(walk, search.playWalk()));
    } else if (needsCredit() && tally.wantsWalk()) {
      tally.add(
          known != null
              ? known
              : WalkResult.of(walk, RandomWalk.play(implementation, goal, walk, true)));
    } else {
      return false;
    }
    return true;
  }

  /**
   * Takes the remaining steps, and returns the verdict.
   *
   * @param progress receives before each step how many of {@link Goal#walks} are done
   */
  public Verdict finish(IntConsumer progress) {
    do {
      progress.accept(nextWalk());
    } while (step());
    return needsCredit() ? new Verdict(goal, found().story(), tally.credit()) : found();
  }

  private boolean needsCredit() {
    return !found().passed() && found().story().orElseThrow().rule() != Rule.REPEATABLE;
  }

  private Verdict found() {
    if (found == null) {
      found = search.finish();
    }
    return found;
  }
}
