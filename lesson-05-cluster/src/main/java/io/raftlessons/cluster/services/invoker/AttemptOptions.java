package io.raftlessons.cluster.services.invoker;

import io.raftlessons.cluster.config.MemoryBudget;
import io.raftlessons.cluster.services.machine.Limits;
import io.raftlessons.cluster.services.wire.Handler;
import java.time.Duration;

/**
 * The times that an attempt waits, and what limits the attempts.
 *
 * @param inactivity after this time without a message in either direction, the request ends, and a
 *     service that still waits must suspend. A closure postpones a suspension for a waiting call at
 *     most this long
 * @param abort after this further time without a message, the stream is cut
 * @param collect how long messages that need no answer wait for others, to share a log record
 * @param silence after this time without an answer, the call's description says so. A stream that
 *     is still open this long after the last message is cut
 * @param longestMessage the longest message of a service, in bytes. The call of a service that
 *     sends a longer one ends
 * @param maxAttempts the most attempts that run at the same time in one deployment
 * @param partBytes the most bytes of an input or of messages in one command of the log
 * @param memoryBytes the limit of the {@link AttemptQueue} of a node
 * @param maxStreams the most attempts that a node runs at the same time in all deployments
 */
public record AttemptOptions(
    Duration inactivity,
    Duration abort,
    Duration collect,
    Duration silence,
    int longestMessage,
    int maxAttempts,
    int partBytes,
    long memoryBytes,
    int maxStreams) {
  public static final AttemptOptions DEFAULTS =
      new AttemptOptions(
          Duration.ofMinutes(1),
          Duration.ofMinutes(10),
          Duration.ofMillis(200),
          Duration.ofSeconds(10),
          MemoryBudget.OF_THIS_PROCESS.longestMessage(),
          1_000,
          Limits.PART_BYTES,
          MemoryBudget.OF_THIS_PROCESS.attempts(),
          Integer.MAX_VALUE);

  /** 100 years. Users write the largest number for "never", which overflows in nanoseconds. */
  private static final long LONGEST_TIMEOUT_MILLIS = Duration.ofDays(36_500).toMillis();

  public AttemptOptions withMaxAttempts(int max) {
    return new AttemptOptions(
        inactivity,
        abort,
        collect,
        silence,
        longestMessage,
        max,
        partBytes,
        memoryBytes,
        maxStreams);
  }

  public AttemptOptions withPartBytes(int bytes) {
    return new AttemptOptions(
        inactivity,
        abort,
        collect,
        silence,
        longestMessage,
        maxAttempts,
        bytes,
        memoryBytes,
        maxStreams);
  }

  public AttemptOptions withMemoryBytes(long bytes) {
    return new AttemptOptions(
        inactivity,
        abort,
        collect,
        silence,
        longestMessage,
        maxAttempts,
        partBytes,
        bytes,
        maxStreams);
  }

  /** Returns the most attempts of one deployment that both limits allow. */
  public int reachableAttempts() {
    return Math.min(maxAttempts, StreamShares.mostOfOne(maxStreams));
  }

  public AttemptOptions withMaxStreams(int max) {
    return new AttemptOptions(
        inactivity,
        abort,
        collect,
        silence,
        longestMessage,
        maxAttempts,
        partBytes,
        memoryBytes,
        max);
  }

  /** Returns these options with the times of the handler, if its manifest has any. */
  AttemptOptions of(Handler handler) {
    return new AttemptOptions(
        timeout(handler.getInactivityTimeout(), inactivity),
        timeout(handler.getAbortTimeout(), abort),
        collect,
        silence,
        longestMessage,
        maxAttempts,
        partBytes,
        memoryBytes,
        maxStreams);
  }

  private static Duration timeout(long millis, Duration usual) {
    return millis == 0 ? usual : Duration.ofMillis(Math.min(millis, LONGEST_TIMEOUT_MILLIS));
  }
}
