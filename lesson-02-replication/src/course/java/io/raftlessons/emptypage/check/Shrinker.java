package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.Factory;
import java.util.ArrayList;
import java.util.List;

/** Removes moves from a failed walk for as long as the same rule breaks. */
final class Shrinker {
  /** Calls to servers after which a shrinker stops. A count keeps the result repeatable. */
  private static final int MAX_CALLS = 1_500_000;

  private final Factory factory;
  private int calls;

  Shrinker(Factory factory) {
    this.factory = factory;
  }

  boolean isExhausted() {
    return calls > MAX_CALLS;
  }

  Group shrink(Group failed) {
    Group best = without(failed, 0, Math.max(0, failed.moves.size() - 1));
    for (int before = -1; before != best.moves.size(); ) {
      before = best.moves.size();
      for (int server = 0; server < best.referee.size(); server++) {
        best = withoutServer(best, server);
      }
      for (int run = best.moves.size(); run > 0; run = run > 8 ? run / 2 : run - 1) {
        for (int from = 0; from + run <= best.moves.size(); ) {
          int size = best.moves.size();
          best = without(best, from, from + run);
          if (best.moves.size() == size) {
            from += run > 8 ? run / 2 : 1;
          }
        }
      }
    }
    return best;
  }

  private Group withoutServer(Group best, int server) {
    return shorter(
        best,
        best.moves.stream().filter(move -> move.server() != server || move.isLong()).toList());
  }

  private Group without(Group best, int from, int to) {
    List<Move> fewer = new ArrayList<>(best.moves);
    fewer.subList(from, to).clear();
    return shorter(best, fewer);
  }

  /** Returns the group that has played the fewer moves if it fails alike, or else {@code best}. */
  private Group shorter(Group best, List<Move> fewer) {
    if (isExhausted()) {
      return best;
    }
    Group tried =
        new Group(factory, best.referee.goal, best.referee.size(), null)
            .run(group -> fewer.forEach(group::play));
    calls += tried.referee.calls;
    boolean alike =
        tried.breaks(best.broken().orElseThrow().rule())
            && (best.endsInLongMove() || !tried.endsInLongMove());
    return alike && tried.moves.size() < best.moves.size() ? tried : best;
  }
}
