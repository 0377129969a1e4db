package io.raftlessons.replication.history;

import io.raftlessons.replication.history.Operation.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Searches for an order of the operations on one key that explains all answers. The search is depth
 * first, with the algorithm of Wing and Gong (1993) and the cache of Lowe (2017). An operation may
 * come next if it was called before the first return among the operations that are not placed yet.
 * If the search has reached the same state before with the same operations placed, it does not
 * continue from there again. An operation that changes nothing is placed as soon as its answer fits
 * the state, because this prevents no other order.
 *
 * <p>Operations of unknown outcome have no return. Such operations need not be placed, and they are
 * tried only if no answered operation can come next. These rules keep the search from trying all
 * their orders:
 *
 * <ul>
 *   <li>An operation that changes nothing is not placed.
 *   <li>An operation is not placed if it leads to the same state without the unknown operation
 *       directly before it.
 *   <li>Of several operations with the same effect, the one that was called first is placed first.
 *   <li>If a state was reached with some unknown operations, it is not searched again with
 *       additional ones.
 *   <li>An operation is not placed if an answered operation could not come after it any more.
 *   <li>Orders with few unknown operations in a row are searched before orders with many.
 * </ul>
 */
final class Search<S> {
  private static final int SHOWN = 12;

  /**
   * A placed operation, with what is needed to undo the step.
   *
   * @param row how many operations of unknown outcome were placed in a row, up to and including
   *     this one
   * @param isChoice whether other operations may be tried instead of this one
   */
  private record Placed<S>(Event call, S before, long firstReturn, int row, boolean isChoice) {}

  /** The answered operations that are placed, and the resulting state. */
  private record Place<S>(BitSet answered, S state) {}

  /**
   * A way in which a place was reached: the operations of unknown outcome that are placed, and how
   * many of them are the last ones in a row.
   */
  private record Way(BitSet unknown, int row) {
    boolean dominates(BitSet otherUnknown, int otherRow) {
      if (row > otherRow) {
        return false;
      }
      for (int i = unknown.nextSetBit(0); i >= 0; i = unknown.nextSetBit(i + 1)) {
        if (!otherUnknown.get(i)) {
          return false;
        }
      }
      return true;
    }
  }

  private final String key;
  private final Model<S> model;
  private final Budget budget;
  private final Event answered;
  private final Event unknown;
  private final int total;
  private final boolean onlyGrows;
  private final Deque<Placed<S>> order = new ArrayDeque<>();
  private final BitSet answeredPlaced = new BitSet();
  private final BitSet unknownPlaced = new BitSet();

  private final Map<Place<S>, List<Way>> reached = new LinkedHashMap<>();

  private S state;

  /**
   * The highest number of operations of unknown outcome that may be placed in a row at the moment.
   */
  private int longestRow;

  private boolean longerRowsMayHelp;

  /**
   * The time of the first return among the operations that are not placed. Unknown calls after this
   * time cannot be placed yet.
   */
  private long firstReturn;

  private boolean budgetSpent;
  private int most = -1;
  private String furthest = "";

  Search(String key, List<Operation> operations, Model<S> model, Budget budget) {
    this.key = key;
    this.model = model;
    this.budget = budget;
    state = model.initial();
    List<Event> events = new ArrayList<>();
    List<Event> open = new ArrayList<>();
    List<Operation> sorted = new ArrayList<>(operations);
    sorted.sort(Comparator.comparingLong(Operation::callNanos));
    onlyGrows = sorted.stream().allMatch(model::onlyGrows);
    for (Operation operation : sorted) {
      boolean isAnswered = operation.status() == Status.OK;
      Event call = new Event(operation, true, isAnswered ? events.size() / 2 : open.size());
      if (isAnswered) {
        call.itsReturn = new Event(operation, false, call.number);
        events.add(call);
        events.add(call.itsReturn);
      } else {
        call.twin = lastWithTheSameEffect(open, operation);
        open.add(call);
      }
    }
    total = events.size() / 2;
    // Calls come before returns of the same time, because such operations overlap.
    events.sort(Comparator.comparingLong(Event::time).thenComparing(event -> !event.isCall));
    answered = Event.list(events);
    unknown = Event.list(open);
  }

  private static @Nullable Event lastWithTheSameEffect(List<Event> events, Operation operation) {
    for (int i = events.size() - 1; i >= 0; i--) {
      Operation other = events.get(i).operation;
      if (other.kind() == operation.kind()
          && other.expect().equals(operation.expect())
          && other.value().equals(operation.value())) {
        return events.get(i);
      }
    }
    return null;
  }

  Verdict run() {
    Verdict verdict;
    do {
      longestRow++;
      longerRowsMayHelp = false;
      reached.clear();
      verdict = search();
    } while (verdict.outcome() == Verdict.Outcome.VIOLATION && longerRowsMayHelp);
    return verdict;
  }

  private Verdict search() {
    placeReadOnlyCalls();
    Event candidate = answered.next;
    while (answered.next != null) {
      if (budgetSpent) {
        remember();
        return new Verdict(
            Verdict.Outcome.INCONCLUSIVE,
            "the budget was spent; the longest order so far: " + furthest);
      }
      if (candidate == null) {
        remember();
        candidate = backtrack();
        if (candidate == null && order.isEmpty()) {
          return new Verdict(Verdict.Outcome.VIOLATION, furthest);
        }
      } else if (!candidate.isCall) {
        firstReturn = candidate.time();
        candidate = inTime(unknown.next);
      } else if (tryNext(candidate)) {
        candidate = answered.next;
      } else {
        candidate = following(candidate);
      }
    }
    return Verdict.OK;
  }

  private @Nullable Event following(Event call) {
    return call.isUnknown() ? inTime(call.next) : call.next;
  }

  private @Nullable Event inTime(@Nullable Event unknownCall) {
    return unknownCall != null && unknownCall.time() <= firstReturn ? unknownCall : null;
  }

  private @Nullable S step(S from, Operation operation) {
    budgetSpent |= !budget.take();
    return model.step(from, operation);
  }

  /**
   * Places the operation, unless it cannot come next or need not be tried. Returns whether it was
   * placed.
   */
  private boolean tryNext(Event call) {
    S after = step(state, call.operation);
    if (after == null || (call.isUnknown() && isRedundant(call, after))) {
      return false;
    }
    int row = call.isUnknown() ? row() + 1 : 0;
    if (row > longestRow) {
      longerRowsMayHelp = true;
      return false;
    }
    place(call, after, row, true);
    placeReadOnlyCalls();
    if (isNew()) {
      return true;
    }
    backtrack();
    return false;
  }

  private void place(Event call, S after, int row, boolean isChoice) {
    order.push(new Placed<>(call, state, firstReturn, row, isChoice));
    (call.isUnknown() ? unknownPlaced : answeredPlaced).set(call.number);
    state = after;
    call.place();
  }

  private void placeReadOnlyCalls() {
    Event call = answered.next;
    while (call != null && call.isCall && !budgetSpent) {
      Event following = call.next;
      if (model.changesNothing(call.operation) && step(state, call.operation) != null) {
        place(call, state, 0, false);
        if (following != null && following.equals(call.itsReturn)) {
          following = following.next; // it was removed together with its call
        }
      }
      call = following;
    }
  }

  private int row() {
    Placed<S> last = order.peek();
    return last == null ? 0 : last.row;
  }

  private boolean isRedundant(Event call, S after) {
    if (after.equals(state) || (call.twin != null && !call.twin.placed)) {
      return true;
    }
    Placed<S> last = order.peek();
    boolean undoes =
        last != null && last.row > 0 && after.equals(step(last.before, call.operation));
    return undoes || (onlyGrows && !mayPrecedeRemainingCalls(after));
  }

  private boolean mayPrecedeRemainingCalls(S after) {
    for (Event event = answered.next; event != null; event = event.next) {
      if (!event.isCall && !model.mayPrecede(after, event.operation)) {
        return false;
      }
    }
    return true;
  }

  private boolean isNew() {
    Place<S> place = new Place<>((BitSet) answeredPlaced.clone(), state);
    List<Way> ways = reached.computeIfAbsent(place, p -> new ArrayList<>(1));
    int row = row();
    for (Way way : ways) {
      if (way.dominates(unknownPlaced, row)) {
        return false;
      }
    }
    ways.add(new Way((BitSet) unknownPlaced.clone(), row));
    return true;
  }

  /**
   * Undoes the last choice and everything that followed from it. Returns the next event to try
   * instead, or null.
   */
  private @Nullable Event backtrack() {
    Placed<S> last;
    do {
      last = order.poll();
      if (last == null) {
        return null;
      }
      Event call = last.call;
      call.putBack();
      (call.isUnknown() ? unknownPlaced : answeredPlaced).clear(call.number);
      state = last.before;
      firstReturn = last.firstReturn;
    } while (!last.isChoice);
    return following(last.call);
  }

  /** Saves a description of the current order if it is the longest one so far. */
  private void remember() {
    if (answeredPlaced.cardinality() <= most) {
      return;
    }
    most = answeredPlaced.cardinality();
    StringBuilder text = new StringBuilder();
    text.append("key ").append(key).append(": ").append(most).append(" of ").append(total);
    text.append(" answered operations can be put in an order");
    if (order.size() > SHOWN) {
      text.append("; its last ").append(SHOWN);
    }
    text.append(":\n");
    List<Placed<S>> shown = new ArrayList<>();
    for (Placed<S> placed : order) {
      if (shown.size() < SHOWN) {
        shown.add(0, placed);
      }
    }
    shown.forEach(placed -> text.append("  ").append(placed.call.operation).append('\n'));
    text.append("then the state is ").append(state).append(", and none of these can come next:");
    for (Event call = answered.next; call != null && call.isCall; call = call.next) {
      text.append("\n  ").append(call.operation);
    }
    furthest = text.toString();
  }
}
