package io.raftlessons.cluster.services.machine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.machine.wire.InvocationState.Status;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.wire.InputCommand;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/** An invocation, as it is or as it was when it ended. Immutable. */
public record Invocation(InvocationState state, Journal journal) {
  /** About what an invocation needs in memory in addition to its journal and its keys. */
  static final int OVERHEAD = 512;

  private static final int AWAITED_OVERHEAD = 64;
  private static final int WAITER_OVERHEAD = 128;

  /** The value of {@code not_before} while an invocation is paused. No log time reaches it. */
  static final long PAUSED = Long.MAX_VALUE;

  /** All values of {@link #activity}. */
  public static final List<String> ACTIVITIES =
      List.of("scheduled", "waiting", "running", "backing-off", "suspended", "paused", "ended");

  public String id() {
    return state.getId();
  }

  /** Returns what was called, for example {@code Counter/visits/add}. */
  public String target() {
    return target(state.getService(), state.getKey(), state.getHandler());
  }

  /**
   * Returns the path of a handler.
   *
   * @param key empty for a service without keys
   */
  public static String target(String service, String key, String handler) {
    return service + (key.isEmpty() ? "/" : "/" + key + "/") + handler;
  }

  ObjectId object() {
    return new ObjectId(state.getService(), state.getKey());
  }

  public Status status() {
    return state.getStatus();
  }

  /** Returns what the invocation does, in the words of the admin API. */
  public String activity() {
    return switch (status()) {
      case SCHEDULED -> "scheduled";
      case INBOXED -> "waiting";
      case SUSPENDED -> "suspended";
      case ENDED -> "ended";
      case READY, UNRECOGNIZED ->
          isPaused() ? "paused" : state.getNotBefore() > 0 ? "backing-off" : "running";
    };
  }

  /** Returns the input of the handler; empty if it is incomplete or the journal was deleted. */
  public Optional<InputCommand> input() {
    Frame first = journal.entries().get(0);
    try {
      return first == null
          ? Optional.empty()
          : Optional.of(InputCommand.parseFrom(first.content())).filter(InputCommand::hasValue);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a journal has an input that cannot be read", e);
    }
  }

  public boolean hasEnded() {
    return status() == Status.ENDED;
  }

  public boolean isPaused() {
    return state.getNotBefore() == PAUSED;
  }

  /** Returns the number of failures without progress that the handler's retry policy counts. */
  int countedFailures() {
    return state.getFailures() - state.getExemptFailures();
  }

  boolean hasBegun() {
    return status() == Status.READY || status() == Status.SUSPENDED;
  }

  /** Returns whether this is the call of a shared handler of an object or a workflow. */
  boolean isShared() {
    return !state.getKey().isEmpty() && !state.getExclusive() && !state.getWorkflow();
  }

  boolean holdsLock() {
    return state.getExclusive() && hasBegun();
  }

  /** Returns the bytes that this invocation uses of the limit for all journals. */
  public long weight() {
    long weight =
        OVERHEAD + state.getKey().length() + state.getIdempotencyKey().length() + journal.weight();
    weight += state.getPartial().size() + state.getMissing();
    weight += (long) WAITER_OVERHEAD * state.getWaitersCount();
    for (String awaited : state.getAwaitedList()) {
      weight += AWAITED_OVERHEAD + awaited.length();
    }
    return weight;
  }

  /** Returns the size of this invocation and of the callers that wait for it, in bytes. */
  long stackWeight() {
    return weight() + state.getCallersWeight();
  }

  boolean waitsForCallee() {
    return journal.openCalls() > 0;
  }

  public boolean waitsForRoom() {
    return state.getTicket() > 0 && state.getFailures() > 0;
  }

  /** Returns whether this invocation waits for room that even the reserve has not given it. */
  boolean hasTriedReserve() {
    return waitsForRoom() && state.getTriedReserve();
  }

  /** Returns whether a caller, or a command in another partition, waits for the output. */
  boolean isAwaited() {
    return state.getCallersWeight() > 0 || state.getWaitersCount() > 0;
  }

  /** Simulations compare this text between servers, so it must depend only on the state. */
  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%s of %s, %s with %d entries, %d failures: %s",
        id(),
        target(),
        status(),
        journal.size(),
        state.getFailures(),
        state.getLastError());
  }

  /** Returns whether the leader may run an attempt at this log time. */
  boolean canRun(long time) {
    return status() == Status.READY && !isDelayed(time);
  }

  /** Returns whether the next attempt must still wait at this log time. */
  boolean isDelayed(long time) {
    // With a deadline, notBefore is a quorum time, and its timer clears it.
    return state.getNotBefore() > (state.getRetryDeadline() > 0 ? 0 : time);
  }

  Invocation with(Consumer<InvocationState.Builder> change) {
    InvocationState.Builder changed = state.toBuilder();
    change.accept(changed);
    return new Invocation(changed.build(), journal);
  }

  Invocation withCommand(Frame command) {
    return new Invocation(state, journal.withCommand(command));
  }

  Invocation withNotification(Frame notification, String id) {
    return new Invocation(state, journal.withNotification(notification, id));
  }
}
