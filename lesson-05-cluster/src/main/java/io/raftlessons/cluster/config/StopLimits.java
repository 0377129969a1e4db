package io.raftlessons.cluster.config;

import com.google.common.collect.Comparators;
import java.time.Duration;

/**
 * The time limits of a node's stop, and of everything that waits for a stop or for a handover. A
 * test compares the files in {@code deploy} with these limits.
 */
public record StopLimits(Duration electionTimeout) {
  /** How long running handlers may take to finish their steps. */
  public static final Duration HANDLERS = Duration.ofSeconds(10);

  /** How many election timeouts a leader waits for its successor to open a segment. */
  public static final int TAKE_OVER_TIMEOUTS = 5;

  /** How long the ingress waits for its last requests. */
  public static final Duration INGRESS = Duration.ofSeconds(5);

  /** Time for the last lines of the output, and for the end of the JVM. */
  private static final Duration EXIT = Duration.ofSeconds(2);

  /** The largest {@code stop-timeout}. It covers the largest election timeout. */
  public static final Duration LONGEST = Duration.ofMinutes(10);

  /** Time to close the other ports and the files, if all earlier steps use their whole limits. */
  private static final Duration CLOSE = Duration.ofSeconds(5);

  public static StopLimits of(ClusterConfig config) {
    return new StopLimits(config.get(Settings.ELECTION_TIMEOUT));
  }

  /** Returns the time for the handlers, for storing their results, and for the next leaders. */
  public Duration handOver() {
    return HANDLERS.plus(electionTimeout.multipliedBy(1 + TAKE_OVER_TIMEOUTS));
  }

  /** Returns the time for a transfer of the Raft group's leadership, including the election. */
  public Duration transfer() {
    return electionTimeout.multipliedBy(2);
  }

  /** Returns how long a caller waits for another node's handover, including the round trip. */
  public Duration remoteHandOver() {
    return handOver().plus(electionTimeout);
  }

  /** Returns the time in whole seconds within which the process ends after a request to stop. */
  public Duration total() {
    Duration sum = handOver().plus(transfer()).plus(INGRESS).plus(CLOSE).plus(EXIT);
    return Duration.ofSeconds(sum.plusMillis(999).toSeconds());
  }

  /**
   * Returns the time after which a node gives up its stop. A longer {@code stop-timeout} extends
   * that time. A shorter one does not reduce it, because the launcher kills the node then.
   */
  public static Duration giveUpAfter(ClusterConfig config) {
    return Comparators.max(of(config).total(), config.get(Settings.STOP_TIMEOUT)).minus(EXIT);
  }
}
