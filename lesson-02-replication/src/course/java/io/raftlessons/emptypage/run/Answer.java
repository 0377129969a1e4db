package io.raftlessons.emptypage.run;

import io.raftlessons.emptypage.store.Store.Request;
import java.util.Locale;
import java.util.Optional;

/** The HTTP status and the text with which the store answers a request. */
public record Answer(int status, String text) {
  private static final String CHECK = "Check that most voters run, and that ./lab raft passes";

  /** The advice after an unknown outcome. Any other retry could apply a write twice. */
  static final String RETRY =
      "Retry a write only with the same Idempotency-Key, or the same client and number. ";

  public static final Answer OK = new Answer(200, "ok");
  public static final Answer NOT_DONE =
      new Answer(
          503,
          "not done: this call was not applied, and never will be. If it has an"
              + " Idempotency-Key, retry with the same key: another call with that key may have been"
              + " applied. "
              + CHECK);
  public static final Answer UNKNOWN =
      new Answer(
          503,
          "unknown: the command was not confirmed in time, but may still be applied. "
              + RETRY
              + CHECK);
  public static final Answer NO_OUTCOME =
      new Answer(
          503,
          "unknown: MyIngress has reported no outcome within the timeout, and the command may still"
              + " be applied. "
              + RETRY
              + "Run ./lab raft 7");
  public static final Answer KEY_IN_USE =
      new Answer(422, "this Idempotency-Key belongs to another request. Use a new key");

  static Answer noValue(String key) {
    return new Answer(404, key + " has no value");
  }

  /** Returns the answer to a request after which the key has a value. */
  public static Answer done(Request request, String value) {
    if (request.method().equals("PUT")) {
      return OK;
    }
    return value.isEmpty() ? noValue(request.key()) : new Answer(200, value);
  }

  public static Answer outdated(Request request) {
    return new Answer(
        409,
        String.format(
                Locale.ROOT,
                "client %d has already used a higher number than %d. ",
                request.client(),
                request.number())
            + "This request may have been applied earlier. Give only a new request the next number");
  }

  /** Returns the outcome of a call to the store; empty if the call was rejected. */
  Optional<String> outcome() {
    return switch (status) {
      case 200, 404 -> Optional.of("done");
      case 503 -> Optional.of(equals(NOT_DONE) ? "not-done" : "unknown");
      default -> Optional.empty();
    };
  }
}
