package io.raftlessons.project;

import io.raftlessons.replication.history.Budget;
import io.raftlessons.replication.history.Linearizability;
import io.raftlessons.replication.history.Model;
import io.raftlessons.replication.history.Operation;
import io.raftlessons.replication.history.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Describes a single shop for {@link Linearizability}. The end of a reservation is an operation
 * too, which begins at the earliest allowed time, and returns at the latest one.
 */
final class ShopModel implements Model<ShopModel.State> {
  /** The shortest life of a reservation, in nanoseconds. */
  static final long SHORTEST_HOLD = Shop.HOLD.minus(Shop.TOLERANCE).toNanos();

  /** Far more than any story needs, because only four customers change the state. */
  private static final long SEARCH_STEPS = 5_000_000;

  /**
   * The state of the shop. The maps never change.
   *
   * @param reservations the call that has made the reservation of each customer who has one
   */
  record State(Map<String, Exchange> reservations, Map<Integer, String> sold) {}

  private final List<Operation> operations = new ArrayList<>();

  /** The effect of each operation, whose value is the position in this list. */
  private final List<Function<State, @Nullable State>> effects = new ArrayList<>();

  void addCall(Exchange exchange) {
    Operation.Kind kind = onlyReads(exchange) ? Operation.Kind.GET : Operation.Kind.PUT;
    add(kind, exchange.start(), exchange.end(), state -> carryOut(state, exchange));
  }

  private static boolean onlyReads(Exchange exchange) {
    return exchange.call().kind() == Call.Kind.LOOK || Boolean.FALSE.equals(exchange.answer());
  }

  /**
   * Adds the end of the reservation that a call has made, or may have made.
   *
   * @param latest {@link Exchange#NEVER} if the reservation need not end
   */
  void addExpiry(Exchange reserve, long earliest, long latest) {
    add(Operation.Kind.DELETE, earliest, latest, state -> without(state, reserve));
  }

  private void add(
      Operation.Kind kind, long start, long end, Function<State, @Nullable State> effect) {
    Operation.Status status =
        end == Exchange.NEVER ? Operation.Status.UNKNOWN : Operation.Status.OK;
    String position = Integer.toString(effects.size());
    operations.add(new Operation("", kind, "shop", "", position, "", start, end, status));
    effects.add(effect);
  }

  /** Returns whether a single shop could have given all answers. */
  boolean isLinearizable() {
    Verdict verdict = Linearizability.check(operations, this, Budget.ofSteps(SEARCH_STEPS));
    if (verdict.outcome() == Verdict.Outcome.INCONCLUSIVE) {
      throw new IllegalStateException("the checker cannot judge a story: " + verdict.explanation());
    }
    return verdict.isOk();
  }

  @Override
  public State initial() {
    return new State(Map.of(), Map.of());
  }

  @Override
  public @Nullable State step(State state, Operation operation) {
    return effects.get(Integer.parseInt(operation.value())).apply(state);
  }

  @Override
  public boolean changesNothing(Operation answered) {
    return answered.kind() == Operation.Kind.GET;
  }

  /** Returns the state after a call, or null if the call's answer does not fit the state. */
  private static @Nullable State carryOut(State state, Exchange exchange) {
    Object answer = exchange.answer();
    Exchange held = state.reservations().get(exchange.call().customer());
    State next =
        switch (exchange.call().kind()) {
          case RESERVE ->
              held == null && isFree(state, exchange.call()) ? with(state, exchange) : state;
          case PAY -> held == null ? state : paid(state, held);
          case CANCEL -> held == null ? state : without(state, held);
          case LOOK -> state;
        };
    if (answer instanceof Shop.Plan plan) {
      return shows(plan, state, exchange.end()) ? state : null;
    }
    // A call succeeds exactly if it changes the state.
    return answer == null || answer.equals(!next.equals(state)) ? next : null;
  }

  private static boolean isFree(State state, Call reserve) {
    return Collections.disjoint(state.sold().keySet(), reserve.seats())
        && state.reservations().values().stream()
            .allMatch(held -> Collections.disjoint(held.call().seats(), reserve.seats()));
  }

  private static State with(State state, Exchange reserve) {
    Map<String, Exchange> reservations = new TreeMap<>(state.reservations());
    reservations.put(reserve.call().customer(), reserve);
    return new State(reservations, state.sold());
  }

  private static State without(State state, Exchange reserve) {
    Map<String, Exchange> reservations = new TreeMap<>(state.reservations());
    reservations.remove(reserve.call().customer(), reserve);
    return new State(reservations, state.sold());
  }

  private static State paid(State state, Exchange reserve) {
    Map<Integer, String> sold = new TreeMap<>(state.sold());
    reserve.call().seats().forEach(seat -> sold.put(seat, reserve.call().customer()));
    return new State(without(state, reserve).reservations(), sold);
  }

  /** A plan may leave out a reservation that is old enough to end, although it has not ended. */
  private static boolean shows(Shop.Plan plan, State state, long time) {
    Map<Integer, String> reserved = new TreeMap<>();
    state
        .reservations()
        .forEach(
            (customer, held) -> {
              if (time < held.start() + SHORTEST_HOLD || plan.reserved().containsValue(customer)) {
                held.call().seats().forEach(seat -> reserved.put(seat, customer));
              }
            });
    return plan.equals(new Shop.Plan(reserved, state.sold()));
  }
}
