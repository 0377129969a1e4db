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
  private long lastCheckMillis;
  private long recoveredAtMillis = Long.MIN_VALUE;

  PauseDetector(LongSupplier millis) {
    this.millis = millis;
    lastCheckMillis = millis.getAsLong();
  }

  void tick() {
    long now = millis.getAsLong();
    if (now - lastCheckMillis > Sessions.LONGEST_CALL_MILLIS) {
      recoveredAtMillis = now + RECOVERY_MILLIS;
    }
    lastCheckMillis = now;
  }

  /** Returns whether a long pause has just ended. */
  boolean wasJustPaused() {
    tick(); // after a pause, the main loop runs the waiting calls before its first tick
    return lastCheckMillis < recoveredAtMillis;
  }
}
