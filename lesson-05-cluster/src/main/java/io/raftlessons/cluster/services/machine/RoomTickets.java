package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.services.machine.wire.InvocationState;

/** Gives tickets to the invocations that wait for room in the journals, and wakes them in turn. */
final class RoomTickets {
  /**
   * Time without a step after which an invocation loses its ticket; see {@link JournalRoom}. All
   * replicas must use the same value.
   */
  private static final long IDLE_MILLIS = 10_000;

  private final Invocations invocations;
  private final InvocationTable table;

  RoomTickets(Invocations invocations) {
    this.invocations = invocations;
    table = invocations.table();
  }

  /**
   * Gives a ticket to an invocation that the journals have refused; see {@link JournalRoom}.
   *
   * @param refused the invocation as it was before the refusal
   */
  void queueForRoom(Invocation refused) {
    long ticket = refused.state().getTicket();
    boolean detectsDeadlocks = invocations.rules().has(Rule.DETECTS_DEADLOCKS);
    boolean tried =
        detectsDeadlocks && (table.journals().isReserveOpen() || refused.hasTriedReserve());
    // If even the reserve does not suffice, the next invocation may need less.
    long position =
        ticket == 0 || table.journals().isReserveOpen() ? invocations.nextOrder() : ticket;
    table.put(
        invocations
            .running(refused.id())
            .with(state -> state.setTicket(position).setTriedReserve(tried)));
    // A handler that sleeps for a day must not keep the reserve from the others.
    Invocation first = table.journals().firstInQueue();
    while (first != null
        && first.state().getFailures() == 0
        && invocations.time() - first.state().getLastProgress() >= IDLE_MILLIS) {
      table.put(first.with(InvocationState.Builder::clearTicket));
      wakeFirstInQueue();
      first = table.journals().firstInQueue();
    }
    if (detectsDeadlocks) {
      // With a retry delay of a minute for each turn, a stall of many calls would last for hours.
      invocations.wake(table.journals().nextInStall());
    }
  }

  /**
   * Removes an invocation from the queue for journal memory if it has suspended while waiting. A
   * suspended invocation does not retry, so it would block the invocations behind it in the queue.
   */
  void leaveQueueIfSuspended(String id) {
    Invocation invocation = invocations.running(id);
    if (invocation.status() == InvocationState.Status.SUSPENDED
        && invocation.waitsForRoom()
        && invocations.rules().has(Rule.SUSPENSION_ENDS_WAIT_FOR_ROOM)) {
      table.put(invocation.with(InvocationState.Builder::clearTicket));
      wakeFirstInQueue();
    }
  }

  /** Lets the invocation that may use the reserve try again at once. */
  void wakeFirstInQueue() {
    invocations.wake(table.journals().firstInQueue());
  }
}
