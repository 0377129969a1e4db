package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.idempotency.Refusals;
import io.raftlessons.cluster.services.machine.wire.InvocationState.Status;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A limit that all services share, and at which an accepted call is retried until there is room.
 * The journals are not among these limits, because {@link RoomTickets} queues their calls.
 */
public enum SharedLimit {
  OBJECT_STATE(
      VirtualObjects.STATE_FULL,
      "the state of all objects",
      "Delete state that you no longer need"),
  DATA(
      VirtualObjects.CLUSTER_FULL,
      "the data of the cluster",
      "Delete data that you no longer need"),
  IDEMPOTENCY_KEYS(Refusals.KEYS_FULL, "idempotency keys", "Wait until keys expire"),
  FINISHED_WORKFLOWS(
      Refusals.WORKFLOWS_FULL,
      "the state of finished workflows",
      "Wait until workflows expire, or delete state that you no longer need"),
  SEND_OUTPUTS(
      CallAdmission.PINNED_FULL,
      "the outputs of the last minute's /send calls",
      "Send fewer calls with large outputs");

  /** The beginning of the error that a refused call stores. No other field names the limit. */
  private final String error;

  private final String subject;
  private final String remedy;

  SharedLimit(String error, String subject, String remedy) {
    this.error = error;
    this.subject = subject;
    this.remedy = remedy;
  }

  /** Returns the limit at which a call waits; empty if no such limit has ended its last attempt. */
  public static Optional<SharedLimit> blocking(Invocation call) {
    // The cluster's refusals are exempt from the retry policy, unlike an error that a handler
    // throws.
    if (call.state().getExemptFailures() == 0 || call.status() != Status.READY) {
      return Optional.empty();
    }
    String lastError = call.state().getLastError();
    return Stream.of(values()).filter(limit -> lastError.startsWith(limit.error)).findFirst();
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
