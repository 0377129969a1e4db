package io.raftlessons.emptypage.ingress.check;

import io.raftlessons.emptypage.check.Words;
import io.raftlessons.emptypage.ingress.Ingress.Call;
import io.raftlessons.emptypage.ingress.check.IngressPlan.NewCall;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A call that an ingress has received, and what the checker knows about it. */
final class IngressCall {
  enum Outcome {
    DONE("done"),
    NOT_DONE("not done"),
    UNKNOWN("unknown");

    final String words;

    Outcome(String words) {
      this.words = words;
    }
  }

  /** What a caller wants to happen once: one call, or all calls with one idempotency key. */
  static final class Operation {
    final List<IngressCall> calls = new ArrayList<>();

    /** The position in the history of the key at which the first call has arrived. */
    final int firstVersion;

    /** The request with which a write has taken effect; null until then. */
    @Nullable Request executed;

    /** The store's answer to that request. */
    String answer = "";

    Operation(int firstVersion) {
      this.firstVersion = firstVersion;
    }
  }

  final Call call;
  final NewCall step;
  final Operation operation;
  final int arrivalTick;

  /** The number of attempts to each server. */
  final int[] attempts;

  /** The number of earlier calls in the run. */
  private final int position;

  /** The number of attempts that have had no reply. */
  int unanswered;

  /** Null while the call is open. A restart of its node makes the outcome unknown. */
  @Nullable Outcome outcome;

  /** The outcome that the state of the group demands; null if each true outcome will do. */
  @Nullable Outcome demanded;

  IngressCall(Call call, NewCall step, Operation operation, int position, int now, int servers) {
    this.call = call;
    this.step = step;
    this.operation = operation;
    this.position = position;
    arrivalTick = now;
    attempts = new int[servers];
  }

  boolean isRead() {
    return call.method().equals("GET");
  }

  boolean hasIdempotencyKey() {
    return !call.idempotencyKey().isEmpty();
  }

  int ticksLeft(int now) {
    return arrivalTick + call.timeout() - now;
  }

  /** Returns whether a request has the method, the key and the value of this call. */
  boolean matches(Request request) {
    return request.method().equals(call.method())
        && request.key().equals(call.key())
        && request.value().equals(call.value());
  }

  /** Returns the name in a story: "call A". A number would be mistaken for the call's id. */
  String name() {
    return "call " + (char) ('A' + position % 26) + (position < 26 ? "" : "" + (position / 26 + 1));
  }

  String ingress() {
    return "The ingress of " + Words.server(step.node());
  }
}
