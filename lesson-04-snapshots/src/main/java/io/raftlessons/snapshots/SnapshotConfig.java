package io.raftlessons.snapshots;

import io.raftlessons.runtime.Transport;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * When snapshots are taken, and how fast they are sent.
 *
 * <p>The {@link #defaults} adapt to the sizes of log and state, as {@link Adaptive} describes. A
 * value that you set here is obeyed exactly. To set one value and let the others adapt, use {@link
 * #withThreshold}, {@link #withInterval} or {@link #withTrailing}.
 *
 * @param threshold how many entries must have been applied since the last snapshot before the next
 *     one is taken, at least 1 (HashiCorp: SnapshotThreshold)
 * @param interval how often the server checks the threshold. Each pause is random, between one and
 *     two intervals, so that the servers do not all take snapshots at the same time
 *     (SnapshotInterval)
 * @param trailing how many entries before the end of a snapshot stay in the log, at least 0
 *     (TrailingLogs). The log also reaches back to the oldest snapshot in the store
 * @param maxChunkBytes how many bytes of a snapshot one message contains, at least 1
 * @param maxBytesPerSecond how many bytes of snapshots a leader sends in a second, to all followers
 *     together, at least 1
 * @param adaptive the settings from which the server deviates when entries or state are large. Null
 *     means none, because a JSON library passes null for a field that a file lacks
 */
public record SnapshotConfig(
    long threshold,
    Duration interval,
    long trailing,
    int maxChunkBytes,
    long maxBytesPerSecond,
    Set<Adaptive> adaptive) {
  /**
   * A setting that can follow bytes (section 5.1.2 of Ongaro's thesis). The size of the newest
   * snapshot stands for the size of the state.
   */
  public enum Adaptive {
    /**
     * A snapshot is also due when the entries after the newest one have twice its size and at least
     * 32 MiB. A snapshot of more than 1 MiB is never replaced before the entries have twice its
     * size, whatever their number.
     */
    THRESHOLD,

    /** The server also checks between two intervals, when the entries have that size. */
    INTERVAL,

    /** The trailing entries take at most the size of the snapshot, or 32 MiB if that is more. */
    TRAILING
  }

  /**
   * The upper limit of {@link #maxChunkBytes}, so that a message with a chunk fits into the limit
   * of the transport.
   */
  public static final int MAX_CHUNK_BYTES = 256 << 10;

  private static final Duration LONGEST = Duration.ofDays(10_000);

  private static final SnapshotConfig DEFAULTS =
      new SnapshotConfig(
          8192,
          Duration.ofSeconds(120),
          10_240,
          MAX_CHUNK_BYTES,
          64L << 20,
          EnumSet.allOf(Adaptive.class));

  public SnapshotConfig {
    requireValid(threshold, interval, trailing);
    require(
        maxChunkBytes >= 1 && maxChunkBytes <= MAX_CHUNK_BYTES,
        "maxChunkBytes is " + maxChunkBytes + ", and must be from 1 to " + MAX_CHUNK_BYTES);
    require(
        maxBytesPerSecond >= 1,
        "maxBytesPerSecond is " + maxBytesPerSecond + ", and must be at least 1");
    adaptive =
        Collections.unmodifiableSet(copyOf(adaptive == null ? Collections.emptySet() : adaptive));
  }

  /** Creates settings of which none adapts. */
  public SnapshotConfig(
      long threshold, Duration interval, long trailing, int maxChunkBytes, long maxBytesPerSecond) {
    this(
        threshold,
        interval,
        trailing,
        maxChunkBytes,
        maxBytesPerSecond,
        EnumSet.noneOf(Adaptive.class));
  }

  /**
   * Returns the default settings. They have HashiCorp's values where HashiCorp has the same
   * setting, and all of {@link Adaptive} adapt.
   */
  public static SnapshotConfig defaults() {
    return DEFAULTS;
  }

  /** Returns these settings with a threshold that does not adapt. */
  public SnapshotConfig withThreshold(long entries) {
    return new SnapshotConfig(
        entries, interval, trailing, maxChunkBytes, maxBytesPerSecond, without(Adaptive.THRESHOLD));
  }

  /** Returns these settings with an interval that does not adapt. */
  public SnapshotConfig withInterval(Duration pause) {
    return new SnapshotConfig(
        threshold, pause, trailing, maxChunkBytes, maxBytesPerSecond, without(Adaptive.INTERVAL));
  }

  /** Returns these settings with a number of trailing entries that does not adapt. */
  public SnapshotConfig withTrailing(long entries) {
    return new SnapshotConfig(
        threshold, interval, entries, maxChunkBytes, maxBytesPerSecond, without(Adaptive.TRAILING));
  }

  private Set<Adaptive> without(Adaptive fixed) {
    Set<Adaptive> rest = copyOf(adaptive);
    rest.remove(fixed);
    return rest;
  }

  private static Set<Adaptive> copyOf(Set<Adaptive> settings) {
    return settings.isEmpty() ? EnumSet.noneOf(Adaptive.class) : EnumSet.copyOf(settings);
  }

  /**
   * Returns these settings, with a smaller chunk size if a chunk and the meta of its snapshot would
   * not fit into one message.
   */
  SnapshotConfig fitTo(Transport transport) {
    int chunk = Math.min(maxChunkBytes, transport.demands().maxMessageBytes() / 2);
    return new SnapshotConfig(threshold, interval, trailing, chunk, maxBytesPerSecond, adaptive);
  }

  static void requireValid(long threshold, Duration interval, long trailing) {
    require(threshold >= 1, "threshold is " + threshold + ", and must be at least 1");
    require(
        interval.compareTo(Duration.ZERO) > 0 && interval.compareTo(LONGEST) <= 0,
        "interval is " + interval + ", and must be more than 0 and at most " + LONGEST);
    require(trailing >= 0, "trailing is " + trailing + ", and must be at least 0");
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new IllegalArgumentException(problem);
    }
  }
}
