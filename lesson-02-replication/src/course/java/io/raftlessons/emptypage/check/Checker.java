package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.Factory;
import java.util.Optional;

/** Grades a server in one stage. The seeds are fixed, so the same code gets the same verdict. */
public final class Checker {
  /** The number of failed walks among which the shortest story is chosen. */
  private static final int CANDIDATES = 8;

  private static final int REPEATED_WALKS = 10;

  private Checker() {}

  public static Verdict check(Factory factory, Goal goal) {
    return check(factory, goal, 0);
  }

  /** Checks with the seeds from {@code firstSeed} on. */
  public static Verdict check(Factory factory, Goal goal, long firstSeed) {
    Shrinker shrinker = new Shrinker(factory);
    Group best = null;
    Group flawed = null;
    int failures = 0;
    for (int i = 0; i < goal.walks(); i++) {
      Group group = RandomWalk.play(factory, goal, firstSeed + i);
      if (i < REPEATED_WALKS
          && group.digest != RandomWalk.play(factory, goal, firstSeed + i).digest) {
        return new Verdict(goal, Optional.of(Story.notRepeatable()));
      }
      if (group.breaks(Rule.TIMER_KEEPS_RUNNING)) {
        flawed = flawed == null || group.moves.size() < flawed.moves.size() ? group : flawed;
      } else if (group.broken().isPresent()) {
        group = shrinker.shrink(group);
        best = best == null || difficulty(group) < difficulty(best) ? group : best;
        if (shrinker.isExhausted()
            || (++failures >= CANDIDATES && best.moves.size() <= Story.MAX_MOVES)) {
          break;
        }
      }
    }
    if (best == null && flawed != null) {
      best = shrinker.shrink(flawed);
    }
    return new Verdict(goal, Optional.ofNullable(best).map(failed -> Story.of(factory, failed)));
  }

  /** Prefers stories with few moves and few servers that show every step. */
  private static int difficulty(Group failed) {
    int moves = failed.moves.size();
    return moves
        + failed.referee.size()
        + (failed.endsInLongMove() ? 12 : 0)
        + (moves > Story.MAX_MOVES ? 100 : 0);
  }
}
