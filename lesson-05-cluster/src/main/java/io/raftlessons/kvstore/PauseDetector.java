package io.raftlessons.kvstore;

import java.util.function.LongSupplier;

/**
 * Notices that this process was frozen for longer than a call may take. Its callers may have
 * retried at another server, and their idempotency keys may have expired. The calls that have
 * waited in its sockets would then be executed a second time. A deadline cannot stop those calls,
 * because their time of arrival is unknown.
 */
final class PauseDetector {
  /** The time in which the HTTP server reads the calls that have waited in its sockets. */
  private static final int RECOVERY_MILLIS = 2_000;

  private final LongSupplier millis;
  private long lastTickMillis;
  private long recoveredAtMillis = Long.MIN_VALUE;

  PauseDetector(LongSupplier millis) {
    this.millis = millis;
    lastTickMillis = millis.getAsLong();
  }

  void tick() {
    long now = millis.getAsLong();
    if (isTickOverdue(now)) {
      recoveredAtMillis = now + RECOVERY_MILLIS;
    }
    lastTickMillis = now;
  }

  /** Returns whether a long pause has just ended. */
  boolean wasJustPaused() {
    long now = millis.getAsLong();
    // After a pause, the main loop runs the waiting calls before its first tick.
    return isTickOverdue(now) || now < recoveredAtMillis;
  }

  private boolean isTickOverdue(long now) {
    return now - lastTickMillis > Sessions.LONGEST_CALL_MILLIS;
  }
}
