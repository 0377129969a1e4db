package io.raftlessons.emptypage.check;

import java.util.function.IntConsumer;

/** Grades a stage walk by walk, so that a caller can do other work between two walks. */
public interface StageGrader {
  static StageGrader of(Implementation implementation, Goal goal) {
    return goal.hasRaft()
        ? new WalkGrader(implementation, goal)
        : new TrialGrader(Trials.of(implementation, goal), goal, 0);
  }

  /**
   * Offers the result of a walk of this stage, which the same solution has played elsewhere. Only
   * the stages of Raft take long enough to use such results.
   */
  default void add(WalkResult result) {}

  /** Drops the added results, so that this grader plays the remaining walks itself. */
  default void dropAdded() {}

  /** Returns the number of the next walk. All walks with lower numbers are done. */
  int nextWalk();

  /** Grades the next walk. Returns false instead if the verdict needs no further walk. */
  boolean step();

  /**
   * Takes the remaining steps, and returns the verdict.
   *
   * @param progress receives before each step how many of {@link Goal#walks} are done
   */
  Verdict finish(IntConsumer progress);
}
