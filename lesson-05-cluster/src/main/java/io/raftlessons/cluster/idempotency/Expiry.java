package io.raftlessons.cluster.idempotency;

import java.time.Duration;

/**
 * Says when a key expires. A key has either a retention of its own, or that of the cluster, which
 * an operator can change while the key exists.
 *
 * @param time in milliseconds of log time: the end of a fixed retention, or else the beginning of
 *     the cluster's retention
 */
public record Expiry(long time, boolean isFixed) {
  /** The expiry of a key whose call has not ended. */
  public static final Expiry NEVER = at(Long.MAX_VALUE >> 1);

  /** The retention of a call that gets the answer of a known key, and is refused otherwise. */
  public static final long KNOWN_KEY_ONLY = -1;

  /**
   * Limits how much longer a key stays if all clocks are years ahead. All replicas must use the
   * same value.
   */
  private static final long LONGEST_LAG_MILLIS = Duration.ofDays(30).toMillis();

  /**
   * Returns the log time at which the retention of a new key begins. A log time that lags makes up
   * for the lag later, and at once if all nodes restart. That must not use up the retention.
   *
   * @param quorumTime 0 if the record has none
   */
  public static long start(long logTime, long quorumTime) {
    return Math.max(logTime, Math.min(quorumTime, logTime + LONGEST_LAG_MILLIS));
  }

  /** Returns the expiry of a key with a retention of its own, which ends at this log time. */
  public static Expiry at(long time) {
    return new Expiry(time, true);
  }

  /** Returns the expiry of a key whose retention is the cluster's and begins at this log time. */
  public static Expiry since(long time) {
    return new Expiry(time, false);
  }

  /** Returns the log time from which the key is forgotten, if the cluster has this retention. */
  public long end(long retentionMillis) {
    return isFixed ? time : time + retentionMillis;
  }

  long pack() {
    return time << 1 | (isFixed ? 1 : 0);
  }

  static Expiry unpack(long packed) {
    return new Expiry(packed >> 1, (packed & 1) == 1);
  }
}
