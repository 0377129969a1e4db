package io.raftlessons.snapshots;

import io.raftlessons.wire.SnapshotMeta;

/**
 * A snapshot that is being sent to a follower, one chunk at a time.
 *
 * <p>The size of the chunks depends on the speed of the link. An answer should arrive within half
 * an election timeout. So a chunk does not delay the heartbeats on the same link for longer.
 */
final class Outgoing {
  private enum State {
    /** A question or a chunk was sent, and its answer has not arrived yet. */
    ASKED,
    /** The follower waits for the next chunk. */
    DUE,
    /** The next chunk is being read from the store. */
    LOADING,
    /** The follower could not store the snapshot. Nothing is sent until the pause is over. */
    PAUSED
  }

  private static final int SMALLEST_CHUNK = 1 << 10;
  private static final int FIRST_CHUNK = 16 << 10;

  /** How many times the pause after a failure can double. */
  private static final int MOST_DOUBLINGS = 3;

  /** The longest pause that a long failed attempt can cause: 10 minutes, in nanoseconds. */
  private static final long LONGEST_PAUSE = 600_000_000_000L;

  private final long patienceNanos;
  private SnapshotMeta meta;
  private long offset;
  private State state = State.ASKED;

  /** When the follower is asked again, if it has not answered before. */
  private long askAgainAt;

  /** Whether the last message to the follower was a chunk. If so, {@link #chunkSentAt} is set. */
  private boolean chunkIsLast;

  private long chunkSentAt;
  private int chunkBytes = FIRST_CHUNK;
  private int failures;

  /**
   * Whether a chunk was sent in this attempt. If so, {@link #begunAt} is the time of the first one.
   */
  private boolean begun;

  private long begunAt;

  /**
   * @param patienceNanos how long the leader waits for an answer before it asks the follower again
   */
  Outgoing(SnapshotMeta meta, long patienceNanos) {
    this.meta = meta;
    this.patienceNanos = patienceNanos;
  }

  SnapshotMeta meta() {
    return meta;
  }

  long offset() {
    return offset;
  }

  /** Returns the largest size of the next chunk, in bytes. */
  int chunkBytes() {
    return chunkBytes;
  }

  /** Notes that a message was sent. It was the chunk that had been loaded, or else a question. */
  void asked(long now) {
    chunkIsLast = state == State.LOADING;
    if (chunkIsLast) {
      chunkSentAt = now;
      if (!begun) {
        begun = true;
        begunAt = now;
      }
    }
    state = State.ASKED;
    askAgainAt = now + patienceNanos;
  }

  /**
   * Starts again from the beginning of the snapshot after a pause, because this server cannot read
   * it.
   */
  void beginAnew(long now) {
    offset = 0;
    state = State.ASKED;
    askAgainAt = now + nextPause(now);
  }

  /** Stops sending for a while, because the follower cannot store the snapshot. */
  void pause(long now) {
    offset = 0;
    state = State.PAUSED;
    askAgainAt = now + nextPause(now);
  }

  /**
   * Returns the next pause. It doubles with each failure, up to eight times the patience. It is
   * also at least as long as the failed attempt, so that at most half of the time is spent on
   * failing attempts.
   */
  private long nextPause(long now) {
    long attempt = begun ? Math.min(now - begunAt, LONGEST_PAUSE) : 0;
    long pause = patienceNanos << Math.min(failures, MOST_DOUBLINGS);
    failures++;
    begun = false;
    return Math.max(pause, attempt);
  }

  boolean isPaused() {
    return state == State.PAUSED;
  }

  /** Returns how often the follower or this server has failed since the follower fell behind. */
  int failures() {
    return failures;
  }

  /**
   * Replaces this snapshot by a newer one, which is sent from its beginning. Its first chunk is
   * read without delay, because the store may soon delete this one too.
   */
  void replaceBy(SnapshotMeta newer) {
    meta = newer;
    offset = 0;
    state = State.DUE;
  }

  /**
   * Notes that the follower has all bytes before {@code next}. Late and duplicate answers have no
   * effect.
   */
  void answered(long next, long now) {
    if (state != State.ASKED || next > meta.getSize()) {
      return;
    }
    if (chunkIsLast && next == offset && next < meta.getSize()) {
      return; // this answers an earlier question, and the chunk is still on its way
    }
    if (next > offset) {
      fitChunk(next - offset, now - chunkSentAt);
    }
    offset = next;
    if (next < meta.getSize()) {
      state = State.DUE;
    } else {
      askAgainAt =
          now + patienceNanos; // the follower has the whole snapshot and is about to restore it
    }
  }

  private void fitChunk(long bytes, long nanos) {
    if (nanos > patienceNanos / 2) {
      chunkBytes = (int) Math.max(SMALLEST_CHUNK, Math.min(bytes, chunkBytes) / 2);
    } else if (nanos < patienceNanos / 4) {
      chunkBytes = Math.min(2 * chunkBytes, SnapshotConfig.MAX_CHUNK_BYTES);
    }
  }

  boolean isDue() {
    return state == State.DUE;
  }

  void loading() {
    state = State.LOADING;
  }

  boolean isLoading(SnapshotMeta loaded, long at) {
    return state == State.LOADING && offset == at && meta.equals(loaded);
  }

  boolean isToBeAskedAgain(long now) {
    return (state == State.ASKED || state == State.PAUSED) && now - askAgainAt >= 0;
  }

  /**
   * Returns when this object has to do something next.
   *
   * @param mayLoadAt the earliest time at which a chunk may be read
   */
  long wakeAt(long mayLoadAt) {
    return switch (state) {
      case ASKED, PAUSED -> askAgainAt;
      case DUE -> mayLoadAt;
      case LOADING -> Long.MAX_VALUE;
    };
  }
}
