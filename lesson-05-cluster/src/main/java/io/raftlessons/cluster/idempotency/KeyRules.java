package io.raftlessons.cluster.idempotency;

import java.time.Duration;

/**
 * Says what the partitions do with the retention that a client wants for its key.
 *
 * @param retention the retention of the keys that have none of their own
 * @param version06 whether all members run version 0.6 or later. Until then, a client cannot
 *     lengthen the retention
 * @param version07 whether all members run version 0.7 or later. Only then may a call have the
 *     retention {@link #KNOWN_KEY_ONLY}
 */
public record KeyRules(Duration retention, boolean version06, boolean version07) {
  /** The retention of a call that gets the answer of a known key, and is refused otherwise. */
  public static final long KNOWN_KEY_ONLY = -1;
}
