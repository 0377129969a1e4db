package io.raftlessons.cluster.log;

import java.util.ArrayDeque;

/**
 * The batches of records that are on their way to one copy. The window decides whether another
 * batch may follow them.
 *
 * <p>On a fast network, one batch is in flight. Under load, each batch then has more records, and
 * there are fewer messages and syncs. On a long link, a record would wait up to a round trip for
 * the batch before it, so the window grows with the round trip.
 */
final class BatchWindow {
  /** The window has one batch for each such part of a round trip. A sync takes about as long. */
  private static final long NANOS_PER_BATCH = 2_000_000;

  private static final int LARGEST_SIZE = 16;

  /**
   * @param end the LSN after the batch's last record
   */
  private record Batch(long end, long bytes) {}

  /** The batches without an acknowledgement, oldest first. */
  private final ArrayDeque<Batch> inFlight = new ArrayDeque<>();

  /** The total size of {@link #inFlight}. */
  private long bytes;

  /** When the newest batch was sent. */
  private long sentAt;

  /**
   * The time of the quickest answer, in nanoseconds; -1 before the first answer. A heartbeat needs
   * no sync, so this is the round trip of the network.
   */
  private long roundTrip = -1;

  void measured(long nanos) {
    roundTrip = roundTrip < 0 ? nanos : Math.min(roundTrip, nanos);
  }

  void sent(long end, long batchBytes, long now) {
    inFlight.add(new Batch(end, batchBytes));
    bytes += batchBytes;
    sentAt = now;
  }

  /** Forgets the batches that are acknowledged, and those that must be sent again. */
  void keepBetween(long acknowledged, long next) {
    while (!inFlight.isEmpty() && inFlight.getFirst().end() <= acknowledged) {
      bytes -= inFlight.removeFirst().bytes();
    }
    while (!inFlight.isEmpty() && inFlight.getLast().end() > next) {
      bytes -= inFlight.removeLast().bytes();
    }
  }

  /** Returns whether the link is so long that several batches may be in flight. */
  boolean pipelines() {
    return size() > 1;
  }

  /**
   * Returns whether another batch may be sent now.
   *
   * @param maxBytes no batch follows this many bytes in flight
   */
  boolean hasRoom(long now, long maxBytes) {
    if (inFlight.isEmpty()) {
      return true;
    }
    if (!pipelines() || bytes >= maxBytes) {
      return false;
    }
    // Many clients fill the window at the start of a round trip. As many batches again are spread
    // over the rest of the round trip, or all later records would wait for its end.
    return inFlight.size() < size()
        || (inFlight.size() < 2 * size() && now - sentAt >= roundTrip / size());
  }

  private long size() {
    return Math.min(LARGEST_SIZE, roundTrip / NANOS_PER_BATCH);
  }
}
