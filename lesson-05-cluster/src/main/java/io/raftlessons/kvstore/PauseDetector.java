package io.raftlessons.kvstore;

import java.util.function.LongSupplier;

/**
 * Notices that this process was frozen for longer than a call may take. Its callers may have
 * retried at another node, and their idempotency keys may have expired. The calls that have waited
 * here would then be executed a second time.
 */
final class PauseDetector {
  /** The time in which the HTTP server reads the calls that have waited in its sockets. */
  private static final int RECOVERY_MILLIS = 2_000;

  private final LongSupplier millis;
  private long lastCheckMillis;
  private long recoveredAtMillis = Long.MIN_VALUE;

  PauseDetector(LongSupplier millis) {
    this.millis = millis;
    lastCheckMillis = millis.getAsLong();
  }

  /** Returns whether a long pause has just ended. The caller must ask in every tick. */
  boolean wasJustPaused() {
    long now = millis.getAsLong();
    if (now - lastCheckMillis > Sessions.LONGEST_CALL_MILLIS) {
      recoveredAtMillis = now + RECOVERY_MILLIS;
    }
    lastCheckMillis = now;
    return now < recoveredAtMillis;
  }
}
