package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.check.Move.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Removes moves from a failed walk for as long as the same rule breaks. */
final class Shrinker {
  /** Calls to servers after which a shrinker stops. A count keeps the result repeatable. */
  private static final int MAX_CALLS = 1_500_000;

  /** Calls after which a shrinker in a hurry keeps any story of at most {@link Story#MAX_MOVES}. */
  private static final int CALLS_IN_A_HURRY = 150_000;

  /** The turns of loops that an ordinary call does not exceed, even with a long log. */
  private static final int ORDINARY_TURNS = 5_000;

  /** The turns of a loop that take about as long as an average call. */
  private static final int TURNS_PER_CALL = 50;

  private final BooleanSupplier timeIsUp;
  private long calls;
  private boolean isInAHurry;

  Shrinker() {
    this(() -> false);
  }

  Shrinker(BooleanSupplier timeIsUp) {
    this.timeIsUp = timeIsUp;
  }

  /** Returns how many further calls a call counts as, so that slow code exhausts a shrinker. */
  static int extraCalls(int turns) {
    return Math.max(0, turns - ORDINARY_TURNS) / TURNS_PER_CALL;
  }

  /** Lowers the limit for a short story to {@link #CALLS_IN_A_HURRY}, for slow replays. */
  void hurry() {
    isInAHurry = true;
  }

  boolean isExhausted() {
    return calls > MAX_CALLS || timeIsUp.getAsBoolean();
  }

  /**
   * Returns whether to settle for a short story: in a hurry, or from stage 4 on after many calls.
   */
  boolean hasDoneEnough(Goal goal) {
    return isInAHurry || (goal.hasChanges() && calls > MAX_CALLS / 4);
  }

  Group shrink(Group failed) {
    if (!failed.endsInLongMove()) {
      return withSmallClients(withFewerMoves(failed));
    }
    // Each try with a full calm costs as much as hundreds of others, so a short calm stands in.
    Group brief = replay(failed, replacing(failed.moves, Kind.CALM, Kind.SHORT_CALM));
    // An exchange that repeats can grow into a flood, which a short calm does not wait for.
    if (brief.breaks(rule(failed))
        || (brief.breaks(Rule.COMMANDS_ARE_APPLIED) && failed.breaks(Rule.NO_FLOOD))) {
      Group best = withSingleSteps(withFewerMoves(brief));
      Group full = replay(best, replacing(best.moves, Kind.SHORT_CALM, Kind.CALM));
      if (full.breaks(rule(failed)) || full.breaks(rule(best))) {
        return best;
      }
    }
    return withSingleSteps(withFewerMoves(failed));
  }

  /**
   * Turns the start of a final long move into single moves, and shrinks those. A stall keeps its
   * long move, but an election in single moves replaces the ticks that only chose the winner.
   */
  private Group withSingleSteps(Group best) {
    List<Move> moves = new ArrayList<>(best.moves);
    int last = moves.size() - 1;
    // A script cannot select the messages that an earlier long move has left in flight.
    if (!best.endsInLongMove()
        || (best.referee.goal.hasChanges() && moves.stream().filter(Move::isLong).count() > 1)) {
      return best;
    }
    moves.addAll(
        last, best.isStalled() ? best.steps.subList(0, best.stepsUntilElected) : best.steps);
    Group tried = replay(best, moves);
    if (moves.size() == best.moves.size() || !tried.breaks(rule(best))) {
      return best;
    }
    tried = withFewerMoves(tried);
    boolean clearer =
        tried.endsInLongMove()
            ? tried.moves.size() + 2 * ticks(tried) < best.moves.size() + 2 * ticks(best)
            : tried.moves.size() <= Story.MAX_MOVES;
    return clearer ? tried : best;
  }

  /** Numbers the clients from 0, unless the failure needs their ids. */
  private Group withSmallClients(Group best) {
    List<Integer> ids = new ArrayList<>();
    best.moves.stream().mapToInt(Move::client).filter(id -> id >= 0).distinct().forEach(ids::add);
    if (ids.stream().allMatch(id -> id < Clients.COUNT)) {
      return best;
    }
    Group tried =
        replay(best, best.moves.stream().map(move -> move.by(ids.indexOf(move.client()))).toList());
    return tried.breaks(rule(best)) ? tried : best;
  }

  private static long ticks(Group group) {
    return group.moves.stream().filter(move -> move.kind() == Kind.TICK).count();
  }

  private static List<Move> replacing(List<Move> moves, Kind from, Kind to) {
    return moves.stream().map(move -> move.replacing(from, to)).toList();
  }

  private static Rule rule(Group failed) {
    return failed.broken().orElseThrow().rule();
  }

  private Group replay(Group like, List<Move> moves) {
    Group tried = like.replay(moves, null);
    calls += tried.referee.calls + tried.referee.extraCalls;
    return tried;
  }

  private Group withFewerMoves(Group failed) {
    Group best = without(failed, 0, Math.max(0, failed.moves.size() - 1));
    best = shorter(best, best.moves.stream().filter(move -> move.kind() != Kind.TICK).toList());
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
    if (isExhausted()
        || (isInAHurry && calls > CALLS_IN_A_HURRY && best.moves.size() <= Story.MAX_MOVES)) {
      return best;
    }
    Group tried = replay(best, fewer);
    boolean alike = tried.breaks(rule(best)) && (best.endsInLongMove() || !tried.endsInLongMove());
    return alike && tried.moves.size() < best.moves.size() ? tried : best;
  }
}
