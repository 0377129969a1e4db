package io.raftlessons.project;

import static java.util.stream.Collectors.joining;

import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A request to the shop. All attempts of a customer's call are equal.
 *
 * @param customer "" for a look at the plan
 * @param number the customer's number of the call. Looks have numbers of their own, which the shop
 *     does not see
 * @param seats empty unless the call reserves
 */
record Call(Kind kind, String customer, long number, Set<Integer> seats) {
  enum Kind {
    RESERVE,
    PAY,
    CANCEL,
    LOOK
  }

  CompletableFuture<?> sendTo(Shop shop) {
    return switch (kind) {
      case RESERVE -> shop.reserve(customer, number, seats);
      case PAY -> shop.pay(customer, number);
      case CANCEL -> shop.cancel(customer, number);
      case LOOK -> shop.plan();
    };
  }

  /** Returns the call as Java code, which is what a student finds in a debugger. */
  @Override
  public String toString() {
    return switch (kind) {
      case RESERVE -> "reserve(" + customer + ", " + number + ", " + inBraces(seats) + ")";
      case PAY -> "pay(" + customer + ", " + number + ")";
      case CANCEL -> "cancel(" + customer + ", " + number + ")";
      case LOOK -> "plan()";
    };
  }

  private static String inBraces(Collection<Integer> seats) {
    return seats.stream().map(String::valueOf).collect(joining(", ", "{", "}"));
  }
}
