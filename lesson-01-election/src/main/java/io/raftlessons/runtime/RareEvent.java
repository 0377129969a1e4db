package io.raftlessons.runtime;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Limits how often a repeated problem is logged: once a minute. Thread-safe. */
final class RareEvent {
  private static final long INTERVAL = TimeUnit.MINUTES.toNanos(1);

  /** When the next event may be logged, in nanoseconds of {@link System#nanoTime}. */
  private final AtomicLong nextAt = new AtomicLong(System.nanoTime());

  /** Returns whether to log the problem now. */
  boolean isDue() {
    long now = System.nanoTime();
    long next = nextAt.get();
    return now - next >= 0 && nextAt.compareAndSet(next, now + INTERVAL);
  }
}
