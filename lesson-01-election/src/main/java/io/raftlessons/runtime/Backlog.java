package io.raftlessons.runtime;

import java.util.ArrayDeque;

/**
 * Measures whether the frames of one stream wait on their way. The sender cannot see that by
 * itself, because the buffers of the sockets hold megabytes. So it puts a numbered mark on some
 * frames, and the receiver confirms each mark when its frame has arrived.
 *
 * <p>A long link looks like a backlog while it carries data. That error costs a few small messages.
 * Waiting for a measured round trip instead would delay the first heartbeat on every thin link.
 *
 * <p>Only the network thread may call the methods, except for {@link #exists}. All times are in
 * nanoseconds of one clock.
 */
final class Backlog {
  /** Fewer bytes delay no heartbeat: they take 10 ms at 3.2 Mbit/s. */
  static final int MIN_BYTES = 4 << 10;

  /** A fast link carries many frames, so marks keep this distance in time or in bytes. */
  static final long SPACING_NANOS = ControlLane.BACKLOG_NANOS / 4;

  static final int SPACING_BYTES = 32 << 10;

  /** Limits the memory for a receiver that confirms nothing. */
  static final int MAX_UNCONFIRMED = 4096;

  private static final long NONE = Long.MIN_VALUE;

  /** When each unconfirmed mark was sent, oldest first. The last one is {@link #lastMark}. */
  private final ArrayDeque<Long> unconfirmed = new ArrayDeque<>();

  /** The first element of {@link #unconfirmed}, for other threads; {@link #NONE} if it is empty. */
  private volatile long oldest = NONE;

  private long lastMark;
  private long lastMarkAt;

  /** The bytes that were sent after the last mark. */
  private long unmarkedBytes;

  /** Notes that a frame is being sent. Returns the mark for that frame, or 0 if it needs none. */
  long sent(int bytes, long now) {
    unmarkedBytes += bytes;
    boolean markedRecently = lastMark > 0 && now - lastMarkAt < SPACING_NANOS;
    if (unmarkedBytes < (markedRecently ? SPACING_BYTES : MIN_BYTES)
        || unconfirmed.size() == MAX_UNCONFIRMED) {
      return 0;
    }
    return mark(now);
  }

  /** Returns the mark for a frame that needs one, whatever its size. */
  long mark(long now) {
    unmarkedBytes = 0;
    lastMarkAt = now;
    unconfirmed.addLast(now);
    oldest = unconfirmed.getFirst();
    return ++lastMark;
  }

  /** Notes that all frames up to the one with this mark have arrived. */
  void confirmed(long mark) {
    while (!unconfirmed.isEmpty() && lastMark - unconfirmed.size() < mark) {
      unconfirmed.removeFirst();
    }
    oldest = unconfirmed.isEmpty() ? NONE : unconfirmed.getFirst();
  }

  /** Returns whether all marks are confirmed. */
  boolean isEmpty() {
    return unconfirmed.isEmpty();
  }

  /**
   * Returns whether a mark has been unconfirmed for more than {@link ControlLane#BACKLOG_NANOS}.
   */
  boolean exists(long now) {
    return isOlderThan(ControlLane.BACKLOG_NANOS, now);
  }

  /** Returns whether a mark has been unconfirmed for more than this time. */
  boolean isOlderThan(long nanos, long now) {
    long since = oldest;
    return since != NONE && now - since > nanos;
  }
}
