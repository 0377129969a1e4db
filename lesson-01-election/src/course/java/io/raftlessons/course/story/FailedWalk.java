package io.raftlessons.course.story;

import io.raftlessons.course.NotStarted;
import io.raftlessons.sim.Violation;
import io.raftlessons.wire.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** A walk that breaks a rule. Each change of its moves is kept only if the same rule breaks. */
final class FailedWalk {
  private static final String TIMEOUT = "timeout ";

  private final Supplier<Attempt> newGroup;
  private Attempt shortest;
  private Violation violation;

  /**
   * Keeps a walk.
   *
   * @param newGroup starts a group like that of the walk
   */
  FailedWalk(Supplier<Attempt> newGroup, Attempt walk, Violation violation) {
    this.newGroup = newGroup;
    this.shortest = walk;
    this.violation = violation;
  }

  List<String> script() {
    return shortest.script();
  }

  Violation violation() {
    return violation;
  }

  void shorten() {
    removeMoves(false);
    for (int first = 0; first < size(); first++) {
      fold(first);
    }
    removeMoves(true);
  }

  private int size() {
    return shortest.moves().size();
  }

  /** Removes long sequences of moves first, then shorter ones, until no removal is possible. */
  private void removeMoves(boolean folded) {
    int before;
    do {
      before = size();
      for (int count = Math.max(2, before / 4);
          count > 0;
          count = count > 4 ? count / 2 : count - 1) {
        int stride = count > 4 ? count : 1;
        for (int end = size() - 1; end > 0; end = Math.min(end - stride, size() - 1)) {
          replace(Math.max(0, end - count), end, List.of(), folded);
        }
      }
    } while (size() < before);
  }

  /**
   * Replaces as many moves as possible from this one on by one {@code elect} or {@code deliver}.
   */
  private void fold(int first) {
    List<Move> moves = shortest.moves();
    Move start = moves.get(first);
    Envelope sent = start.message();
    boolean election = start.command().startsWith(TIMEOUT);
    if (sent == null && !election) {
      return;
    }
    String self = sent == null ? start.command().substring(TIMEOUT.length()) : sent.getFrom();
    Set<String> peers = new TreeSet<>();
    List<String> folds = new ArrayList<>(); // element i replaces i + 1 moves
    for (Move move : moves.subList(first, moves.size())) {
      Envelope message = move.message();
      if (message != null && move.command().equals("deliver")) {
        peers.addAll(List.of(message.getFrom(), message.getTo()));
        peers.remove(self);
      } else if (!election || !move.equals(start)) {
        break;
      }
      String others = String.join(" ", peers);
      String exchange = peers.size() == 1 ? "deliver " + self + " <> " + others : "deliver all";
      folds.add(election ? ("elect " + self + " " + others).strip() : exchange);
    }
    for (int i = folds.size() - 1; i > 0; i--) {
      if (replace(first, first + i + 1, List.of(new Move(folds.get(i))), true)) {
        return;
      }
    }
  }

  /**
   * Plays the walk with other moves in place of some, and keeps them if the same rule breaks.
   *
   * @param folded whether the walk may contain folded moves. Then every move must be possible,
   *     because a failed {@code elect} has already changed the servers. Otherwise, impossible moves
   *     are skipped
   */
  private boolean replace(int from, int to, List<Move> others, boolean folded) {
    List<Move> moves = new ArrayList<>(shortest.moves());
    moves.subList(from, to).clear();
    moves.addAll(from, others);
    Attempt attempt = newGroup.get();
    try {
      for (Move move : moves) {
        if (!attempt.make(move) && folded) {
          return false;
        }
      }
      return false;
    } catch (NotStarted needsAnotherExercise) {
      return false;
    } catch (Violation broken) {
      boolean same = broken.rule().equals(violation.rule());
      if (same) {
        shortest = attempt;
        violation = broken;
      }
      return same;
    }
  }
}
