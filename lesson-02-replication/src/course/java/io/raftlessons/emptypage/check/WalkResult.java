package io.raftlessons.emptypage.check;

import org.jspecify.annotations.Nullable;

/**
 * The facts of one walk that a {@link StageGrader} counts. Walks are independent of each other, so
 * another worker can play a walk and send its result as text.
 *
 * @param walk the number of the walk in its stage, from 0
 * @param broken the rule that the walk has broken; null if there is none
 * @param calls the number of calls to the student's code
 * @param exercised the {@link RuleGroup}s that a passed walk has tested, as bits
 * @param difficulty how hard the walk is to read as a story; 0 if it has broken no rule
 * @param isHarmless whether the walk has broken a precaution, and is known to break no other rule
 */
public record WalkResult(
    int walk, @Nullable Rule broken, int calls, int exercised, int difficulty, boolean isHarmless) {

  /** Plays a walk for the grader of another worker. The number is below {@link Goal#walks}. */
  public static WalkResult play(Implementation implementation, Goal goal, int walk) {
    Group played = RandomWalk.play(implementation, goal, walk, true);
    boolean isHarmless =
        played.isCareless()
            && RandomWalk.play(implementation, goal, walk, false).broken().isEmpty();
    return of(walk, played, isHarmless);
  }

  static WalkResult of(int walk, Group played) {
    return of(walk, played, false);
  }

  private static WalkResult of(int walk, Group played, boolean isHarmless) {
    Rule broken = played.broken().map(BrokenRule::rule).orElse(null);
    return new WalkResult(
        walk,
        broken,
        played.referee.calls,
        played.hasFailed() ? 0 : RuleGroup.exercisedBy(played),
        broken == null ? 0 : StorySearch.difficulty(played),
        isHarmless);
  }

  /** Parses the result of {@link #text}. */
  public static WalkResult parse(String text) {
    String[] fields = text.split(",", -1);
    return new WalkResult(
        Integer.parseInt(fields[0]),
        fields[1].isEmpty() ? null : Rule.valueOf(fields[1]),
        Integer.parseInt(fields[2]),
        Integer.parseInt(fields[3]),
        Integer.parseInt(fields[4]),
        Boolean.parseBoolean(fields[5]));
  }

  /** Returns this result as a text without spaces. */
  public String text() {
    String rule = broken == null ? "" : broken.name();
    return walk + "," + rule + "," + calls + "," + exercised + "," + difficulty + "," + isHarmless;
  }
}
