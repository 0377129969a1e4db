package io.raftlessons.cluster.ingress;

import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.config.ValueType;
import io.raftlessons.cluster.text.DurationText;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Reads and writes the headers that say how long the cluster keeps an idempotency key. */
final class RetentionHeaders {
  private static final String WANTED = "x-idempotency-retention";
  private static final String EXPIRES = "idempotency-expires";
  private static final ValueType<Duration> TYPE = Settings.IDEMPOTENCY_RETENTION.type();

  private RetentionHeaders() {}

  /**
   * Returns the retention that the client wants for the key of its call, in milliseconds; 0 if it
   * names none.
   *
   * @param limit the retention that the key has without the header
   * @throws HttpError if the header is no time, or a time above the limit
   */
  static long wantedMillis(Exchange exchange, Duration limit) {
    Optional<String> text = exchange.singleHeader(WANTED);
    if (text.isEmpty()) {
      return 0;
    }
    return TYPE.read(text.get())
        .filter(wanted -> wanted.compareTo(limit) <= 0)
        .orElseThrow(
            () ->
                HttpError.badRequest(
                    "%s is '%s', but must be a time from 1s to %s, because this handler keeps its keys no longer. The call was not done. Change or omit the header, or ask an operator for a longer retention"
                        .formatted(WANTED, text.get(), DurationText.format(limit))))
        .toMillis();
  }

  /**
   * Tells the client when its key expires, in the format of RFC 3339.
   *
   * @param logTimeMillis 0 if the answer has no such header
   */
  static void setExpiry(Exchange exchange, long logTimeMillis) {
    if (logTimeMillis > 0) {
      exchange.setHeader(
          EXPIRES, Instant.ofEpochMilli(logTimeMillis).toString().replace("Z", "+00:00"));
    }
  }
}
