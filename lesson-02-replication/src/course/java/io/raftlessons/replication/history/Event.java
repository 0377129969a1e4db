package io.raftlessons.replication.history;

import io.raftlessons.replication.history.Operation.Kind;
import io.raftlessons.replication.history.Operation.Status;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The call or the return of an operation. {@link Search} keeps the events in linked lists, in the
 * order of their times. An operation is placed when the search has chosen it as the next one in the
 * order that it is trying. The events of a placed operation are not in the lists until it is put
 * back.
 */
final class Event {
  private static final Operation NONE =
      new Operation("", Kind.GET, "", "", "", "", 0, 0, Status.FAIL);

  final Operation operation;
  final boolean isCall;
  final int number;

  /** The return that belongs to an answered call; null for all other events. */
  @Nullable Event itsReturn;

  /**
   * For a call of unknown outcome: the last earlier call of unknown outcome with the same effect,
   * or null.
   */
  @Nullable Event twin;

  boolean placed;
  @Nullable Event next;
  private @Nullable Event before;

  Event(Operation operation, boolean isCall, int number) {
    this.operation = operation;
    this.isCall = isCall;
    this.number = number;
  }

  /** Links the events after a new head, and returns the head. */
  static Event list(List<Event> events) {
    Event head = new Event(NONE, false, -1);
    Event last = head;
    for (Event event : events) {
      event.before = last;
      last.next = event;
      last = event;
    }
    return head;
  }

  long time() {
    return isCall ? operation.callNanos() : operation.returnNanos();
  }

  boolean isUnknown() {
    return operation.status() == Status.UNKNOWN;
  }

  /** Removes a call and its return from the list. */
  void place() {
    placed = true;
    takeOut();
    if (itsReturn != null) {
      itsReturn.takeOut();
    }
  }

  /** Undoes {@link #place}. Events must be put back in the reverse order. */
  void putBack() {
    placed = false;
    if (itsReturn != null) {
      itsReturn.linkAgain();
    }
    linkAgain();
  }

  private void takeOut() {
    Objects.requireNonNull(before).next = next;
    if (next != null) {
      next.before = before;
    }
  }

  private void linkAgain() {
    Objects.requireNonNull(before).next = this;
    if (next != null) {
      next.before = this;
    }
  }
}
