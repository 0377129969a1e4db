package io.raftlessons.emptypage.run;

import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * The headers of a call in lesson 5.
 *
 * @param idempotencyKey the caller's name for the operation, or "" if the caller has given none
 * @param lostAnswers the number of the store's answers that the node drops, as a network could. If
 *     it is present, the call has the shortest timeout
 */
public record CallOptions(String idempotencyKey, OptionalInt lostAnswers) {
  static final String KEY_HEADER = "Idempotency-Key";
  static final String LOSS_HEADER = "Lose-Answers";
  public static final CallOptions NONE = new CallOptions("", OptionalInt.empty());

  Map<String, String> headers() {
    Map<String, String> headers = new TreeMap<>();
    if (!idempotencyKey.isEmpty()) {
      headers.put(KEY_HEADER, idempotencyKey);
    }
    lostAnswers.ifPresent(count -> headers.put(LOSS_HEADER, Integer.toString(count)));
    return headers;
  }
}
