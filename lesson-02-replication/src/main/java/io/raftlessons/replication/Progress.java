package io.raftlessons.replication;

import java.util.ArrayDeque;

/**
 * What a leader knows about one follower: nextIndex and matchIndex (Figure 2), and the messages
 * that the follower has not answered yet.
 *
 * <p>The leader begins by probing: it sends one message at a time until it finds the index up to
 * which the logs agree. Then it replicates: it sends messages without waiting for the answers, up
 * to the limits of {@link ReplicationConfig}.
 */
public final class Progress {
  /** How a leader sends to a follower. */
  public enum State {
    PROBE,
    REPLICATE,
    /** The follower needs entries that are no longer in the log, so it gets a snapshot (§7). */
    SNAPSHOT
  }

  /** After this many losses in a row, chance no longer explains them. */
  private static final int MANY_LOSSES = 3;

  private record Sent(long lastIndex, int bytes) {}

  private State state = State.PROBE;
  private long nextIndex;
  private long matchIndex;

  /** Whether a probe was sent and is still unanswered. */
  private boolean probeSent;

  private boolean loading;

  /** The unanswered messages with entries, oldest first. Empty while probing. */
  private final ArrayDeque<Sent> inflight = new ArrayDeque<>();

  private long inflightBytes;
  private long readRound;
  private long appliedIndex;

  /**
   * How often data was lost since the follower last received some. At most {@link #MANY_LOSSES}.
   */
  private int losses;

  /** When the first and the last of these losses were noticed, in nanoseconds of the raft loop. */
  private long firstLossAt;

  private long lastLossAt;

  Progress(long nextIndex) {
    this.nextIndex = nextIndex;
  }

  public State state() {
    return state;
  }

  /** Returns the index of the next entry to send. */
  public long nextIndex() {
    return nextIndex;
  }

  /**
   * Returns the highest index up to which the follower's log on disk is known to equal the leader's
   * log.
   */
  public long matchIndex() {
    return matchIndex;
  }

  /** Returns whether the limits allow another message with entries now. */
  boolean mayPipeline(ReplicationConfig bounds) {
    return inflight.size() < bounds.maxInflightMessages()
        && inflightBytes < bounds.maxInflightBytes();
  }

  boolean probeSent() {
    return probeSent;
  }

  /**
   * Notes that a probe was sent. Until the answer arrives, the leader sends only heartbeats, which
   * work as probes too.
   */
  void sentProbe() {
    probeSent = true;
  }

  /** Returns whether entries for this follower are being read from the log store. */
  boolean loading() {
    return loading;
  }

  void loading(boolean on) {
    loading = on;
  }

  /** Notes that entries up to {@code lastIndex} were sent without waiting for an answer. */
  void sent(long lastIndex, int bytes) {
    nextIndex = lastIndex + 1;
    inflight.addLast(new Sent(lastIndex, bytes));
    inflightBytes += bytes;
  }

  /**
   * Notes that the follower has all entries up to {@code index} on disk. Late or duplicate answers
   * never lower an index.
   */
  void acknowledged(long index) {
    while (!inflight.isEmpty() && inflight.peekFirst().lastIndex() <= index) {
      inflightBytes -= inflight.removeFirst().bytes();
    }
    // Figure 2, Leaders: if successful, update nextIndex and matchIndex
    matchIndex = Math.max(matchIndex, index);
    if (state == State.PROBE && index >= nextIndex - 1) {
      state = State.REPLICATE;
      probeSent = false;
    }
    nextIndex = Math.max(nextIndex, matchIndex + 1);
  }

  /**
   * Notes that entries or chunks of a snapshot were lost: the follower has answered a later message
   * without having received them. Data that is only slow causes no such answer.
   *
   * @param now the time in nanoseconds of the raft loop
   */
  public void dataLost(long now) {
    if (losses == 0) {
      firstLossAt = now;
    }
    losses = Math.min(losses + 1, MANY_LOSSES);
    lastLossAt = now;
  }

  /** Notes that the follower has received entries or chunks of a snapshot that it lacked. */
  public void dataArrived() {
    losses = 0;
  }

  /**
   * Returns whether all data for the follower was lost again and again for this many nanoseconds.
   */
  boolean isStalledFor(long nanos) {
    return losses == MANY_LOSSES && lastLossAt - firstLossAt >= nanos;
  }

  /** Notes that the follower needs a snapshot. */
  void snapshot() {
    state = State.SNAPSHOT;
    resetInflight();
  }

  /**
   * Notes that the sending of a snapshot has ended.
   *
   * @param installed the last index that the follower has on disk; 0 if unknown
   */
  void snapshotEnded(long installed) {
    if (state == State.SNAPSHOT) {
      state = State.PROBE;
    }
    matchIndex = Math.max(matchIndex, installed);
    nextIndex = Math.max(nextIndex, matchIndex + 1);
  }

  private void resetInflight() {
    probeSent = false;
    inflight.clear();
    inflightBytes = 0;
  }

  /**
   * Handles a refused AppendEntries message: the follower does not have the leader's entry at
   * {@code prevIndex}. The logs may agree up to {@code hint}. A refusal is ignored if it cannot be
   * the answer to a message that is still unanswered.
   *
   * @return whether the refusal was used
   */
  boolean rejected(long prevIndex, long hint) {
    if (state == State.SNAPSHOT) {
      return false;
    }
    if (prevIndex <= matchIndex || prevIndex >= nextIndex) {
      return false;
    }
    if (state == State.PROBE && prevIndex != nextIndex - 1) {
      return false;
    }
    state = State.PROBE;
    resetInflight();
    // Figure 2, Leaders: if the logs do not match, decrement nextIndex and retry
    nextIndex = Math.max(matchIndex, Math.min(hint, prevIndex - 1)) + 1;
    return true;
  }

  /** Returns the newest read round that the follower has answered. */
  public long readRound() {
    return readRound;
  }

  /**
   * Notes that the follower answered a message of this read round. A refusal counts as an answer
   * too if only the logs did not match.
   */
  void answeredRound(long round) {
    readRound = Math.max(readRound, round);
  }

  /**
   * Returns up to which index the follower's state machine has applied the log, according to its
   * latest answer; 0 if that answer did not say. The index falls if the follower restarts.
   */
  public long appliedIndex() {
    return appliedIndex;
  }

  void appliedIndex(long index) {
    appliedIndex = index;
  }

  void describe(StringBuilder text) {
    text.append(state).append(" next ").append(nextIndex).append(" match ").append(matchIndex);
    if (readRound > 0) {
      text.append(" round ").append(readRound);
    }
  }
}
