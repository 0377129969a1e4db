package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.services.machine.wire.InvocationState.ErrorKind;
import io.raftlessons.cluster.services.machine.wire.InvocationState.Status;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A limit that all services share, and at which an accepted call is retried until there is room.
 * The journals are not among these limits, because {@link RoomTickets} queues their calls.
 */
public enum SharedLimit {
  OBJECT_STATE(
      ErrorKind.OBJECT_STATE_FULL,
      "the state of all objects",
      "Delete state that you no longer need"),
  DATA(ErrorKind.DATA_FULL, "the data of the cluster", "Delete data that you no longer need"),
  IDEMPOTENCY_KEYS(ErrorKind.KEYS_FULL, "idempotency keys", "Wait until keys expire"),
  WORKFLOWS(
      ErrorKind.WORKFLOWS_FULL,
      "the state of workflows",
      "Clients get status 429 for these handlers. Wait until workflows expire, delete the state of"
          + " finished ones with 'cluster services state SERVICE --clear-finished'"),
  SEND_OUTPUTS(
      ErrorKind.SEND_OUTPUTS_FULL,
      "the outputs of the last minute's /send calls",
      "Send fewer calls with large outputs");

  private final ErrorKind errorKind;
  private final String subject;
  private final String remedy;

  SharedLimit(ErrorKind errorKind, String subject, String remedy) {
    this.errorKind = errorKind;
    this.subject = subject;
    this.remedy = remedy;
  }

  /** Returns the limit at which a call waits; empty if no such limit has ended its last attempt. */
  public static Optional<SharedLimit> blocking(Invocation call) {
    return Stream.of(values()).filter(limit -> limit.blocks(call)).findFirst();
  }

  /** Returns whether this limit has ended the last attempt of a call. */
  boolean blocks(Invocation call) {
    return call.status() == Status.READY && ErrorKinds.of(call.state()) == errorKind;
  }

  /** Returns the kind of the error that a call stores when this limit refuses it. */
  ErrorKind errorKind() {
    return errorKind;
  }

  /** Returns the words that complete "the limit for ...". */
  public String subject() {
    return subject;
  }

  /** Returns a sentence that says how to get room without a larger heap. It has no full stop. */
  public String remedy() {
    return remedy;
  }
}
