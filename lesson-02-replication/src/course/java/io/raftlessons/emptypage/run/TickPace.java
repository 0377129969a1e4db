package io.raftlessons.emptypage.run;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Chooses the length of Raft's ticks from the measured round trips, which must be well below the
 * election timeout (section 5.6 of the paper). All servers use the same length, because a leader
 * with longer ticks than its followers would send its heartbeats too late. Not thread-safe.
 */
final class TickPace {
  static final int TICK_MILLIS = 10;

  /** The limit of the slowdown. With it, an election takes less time than a request may wait. */
  static final int MAX_SLOWDOWN = 5;

  /** The time for which a slow round trip counts. */
  static final Duration MEMORY = Duration.ofSeconds(10);

  /** The ticks that a round trip may take: half of the shortest election timeout. */
  private static final int ROUND_TRIP_TICKS = 7;

  /** The slowdown from which the student is warned. A JVM that warms up can cause a lower one. */
  private static final int WARNING_SLOWDOWN = 4;

  private final LongSupplier nanos;

  /** The time at which each slowdown was last needed, within {@link #MEMORY}. */
  private final TreeMap<Integer, Long> neededAt = new TreeMap<>();

  private boolean warned;

  TickPace(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Returns the length of a tick, as a multiple of {@link #TICK_MILLIS}. */
  int slowdown() {
    return neededAt.isEmpty() ? 1 : neededAt.lastKey();
  }

  /** Adapts the slowdown to a round trip. Returns a warning for the first very slow one. */
  Optional<String> measured(long millis) {
    long now = nanos.getAsLong();
    int needed = (int) Math.min(MAX_SLOWDOWN, 1 + millis / (ROUND_TRIP_TICKS * TICK_MILLIS));
    neededAt.values().removeIf(time -> now - time > MEMORY.toNanos());
    neededAt.put(needed, now);
    if (warned || needed < WARNING_SLOWDOWN) {
      return Optional.empty();
    }
    warned = true;
    return Optional.of(
        String.format(
            Locale.ROOT,
            """
        This machine is busy, or its disk is slow: a round trip between two servers took %d ms.
        While that lasts, a tick takes up to %d ms instead of %d. Such delays can cause elections
        even in a right Raft. Close other programs if the leader changes often.""",
            millis,
            MAX_SLOWDOWN * TICK_MILLIS,
            TICK_MILLIS));
  }
}
