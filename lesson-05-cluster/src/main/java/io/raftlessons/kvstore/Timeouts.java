package io.raftlessons.kvstore;

import java.time.Duration;

/** The time limits of an HTTP request, which depend on the length of a tick. */
record Timeouts(Duration tick) {
  /** The shortest timeout that an ingress must accept. It also leaves time for an election. */
  static final int MIN_TICKS = 100;

  private static final Duration USUAL_TIMEOUT = Duration.ofSeconds(5);

  /** Returns the number of ticks after which a call or a change of the voters times out. */
  int ticks() {
    return Math.max(MIN_TICKS, (int) USUAL_TIMEOUT.dividedBy(tick));
  }

  /** Returns how long an HTTP thread waits for the main loop, whose ticks may come late. */
  Duration longestWait() {
    return tick.multipliedBy(2L * ticks());
  }
}
