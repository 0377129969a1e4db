package io.raftlessons.snapshots;

import io.raftlessons.wire.SnapshotMeta;

/**
 * A snapshot that is being sent to a follower. On a long link, several chunks are on their way at a
 * time; see {@link ChunkWindow}.
 *
 * <p>A timer never repeats a chunk. The timer sends a question, which travels behind the chunks.
 * Only the answer to that question shows that chunks were lost.
 */
final class Outgoing {
  private enum State {
    /** A question or a chunk was sent, and its answer has not arrived yet. */
    ASKED,
    /** The next chunk may be sent. */
    DUE,
    /** The next chunk is being read from the store. */
    LOADING,
    /** The follower could not store the snapshot. Nothing is sent until the pause is over. */
    PAUSED
  }

  /** How many times the pause after a failure can double. */
  private static final int MOST_DOUBLINGS = 3;

  /** The longest pause that a long failed attempt can cause: 10 minutes, in nanoseconds. */
  private static final long LONGEST_PAUSE = 600_000_000_000L;

  private final long patienceNanos;
  private final ChunkWindow window;
  private SnapshotMeta meta;

  /** How many bytes the follower is known to have. */
  private long confirmed;

  /** The position of the next chunk. The bytes from {@link #confirmed} to here are on their way. */
  private long offset;

  private State state = State.ASKED;

  /** When the follower is asked again, if it has not answered before. */
  private long askAgainAt;

  /** Whether the last message was a question, and the follower has made no progress after it. */
  private boolean questionIsOpen;

  private int failures;

  /** How often this server could not read the snapshot {@link #meta}. */
  private int failedReads;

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
    window = new ChunkWindow(patienceNanos);
  }

  SnapshotMeta meta() {
    return meta;
  }

  /** Returns the position of the next chunk to send, in bytes. */
  long offset() {
    return offset;
  }

  /** Returns how many bytes the follower is known to have. */
  long confirmed() {
    return confirmed;
  }

  /** Returns the largest size of the next chunk, in bytes. */
  int chunkBytes() {
    return window.chunkBytes();
  }

  /** Notes how many unanswered chunks the follower accepts. */
  void offered(int chunks) {
    window.offered(chunks);
  }

  /** Notes that a question was sent. */
  void asked(long now) {
    window.asked(now);
    questionIsOpen = true;
    state = State.ASKED;
    askAgainAt = now + patienceNanos;
  }

  /** Notes that the chunk that had been loaded was sent. */
  void sent(int bytes, long now) {
    if (!begun) {
      begun = true;
      begunAt = now;
    }
    window.sent(offset, bytes, now);
    offset += bytes;
    questionIsOpen = false;
    proceed(now);
  }

  /** Makes the next chunk due if there is one and the window has room, and otherwise waits. */
  private void proceed(long now) {
    state = offset < meta.getSize() && window.hasRoom() ? State.DUE : State.ASKED;
    askAgainAt = now + patienceNanos;
  }

  /** Gives up the chunks that are on their way, and continues at a position. */
  private void continueAt(long next) {
    window.clear();
    confirmed = next;
    offset = next;
  }

  /**
   * Starts again from the beginning of the snapshot after a pause, because this server cannot read
   * it.
   */
  void beginAnew(long now) {
    failedReads++;
    continueAt(0);
    questionIsOpen = true;
    state = State.ASKED;
    askAgainAt = now + nextPause(now);
  }

  /** Stops sending for a while, because the follower cannot store the snapshot. */
  void pause(long now) {
    continueAt(0);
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

  int failedReads() {
    return failedReads;
  }

  /**
   * Replaces this snapshot by a newer one, which is sent from its beginning. Its first chunk is
   * read without delay, because the store may soon delete this one too.
   */
  void replaceBy(SnapshotMeta newer) {
    if (!newer.equals(meta)) {
      failedReads = 0;
    }
    meta = newer;
    continueAt(0);
    state = State.DUE;
  }

  /**
   * Notes that the follower has all bytes before {@code next}. Late and duplicate answers have no
   * effect.
   */
  void answered(long next, long now) {
    boolean expected = state == State.ASKED || !window.isEmpty();
    if (!expected || next > meta.getSize()) {
      return;
    }
    boolean restarted = next == 0 && confirmed > 0;
    if (next <= confirmed && !questionIsOpen && !restarted) {
      return; // this answers an earlier question, and the chunks are still on their way
    }
    questionIsOpen = false;
    if (window.answered(next, now)) {
      confirmed = next;
      if (state == State.LOADING) {
        return;
      }
    } else {
      continueAt(next);
    }
    proceed(now);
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
