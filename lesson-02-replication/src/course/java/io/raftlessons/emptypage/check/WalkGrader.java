package io.raftlessons.emptypage.check;

import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Grades a stage of Raft: searches for a story, and after a failure plays the remaining walks for
 * the partial credit. Between two steps, the caller may add walks that another worker has played.
 * These walks save time, and change neither the story nor the credit.
 */
final class WalkGrader implements StageGrader {
  private final Implementation implementation;
  private final Goal goal;
  private final StorySearch search;
  private final CreditTally tally;

  /** The results from other workers, by the numbers of their walks. */
  private final Map<Integer, WalkResult> added = new HashMap<>();

  /** The verdict without partial credit; null until the search has ended. */
  private @Nullable Verdict found;

  WalkGrader(Implementation implementation, Goal goal) {
    this.implementation = implementation;
    this.goal = goal;
    search = new StorySearch(implementation, goal, 0);
    tally = new CreditTally(implementation, goal);
  }

  @Override
  public void add(WalkResult result) {
    added.put(result.walk(), result);
  }

  @Override
  public void dropAdded() {
    added.clear();
  }

  @Override
  public int nextWalk() {
    return tally.walks();
  }

  @Override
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

  @Override
  public Verdict finish(IntConsumer progress) {
    do {
      progress.accept(nextWalk());
    } while (step());
    return needsCredit()
        ? new Verdict(goal, found().story(), tally.credit())
        : ForgettingScripts.complete(implementation, found());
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
