package io.raftlessons.cluster.log;

import io.raftlessons.wire.Stored;

/** What the writer of a segment knows about the copy on one node. */
final class CopyProgress {
  private static final long NEVER = Long.MIN_VALUE / 2;

  /** The id of the disk that the answers come from; 0 before the first answer. */
  long disk;

  /** The first LSN that the copy does not have on disk, as far as the writer knows. */
  long acknowledged;

  /** The LSN of the next record to send. */
  long next;

  /** The first LSN that was not committed when the last message was sent. */
  long commit;

  boolean sealed;

  /** When the writer sent the newest message that the copy has answered as open. */
  long openAt = NEVER;

  /** When the last message was sent. */
  long sentAt = NEVER;

  /** When {@link #acknowledged} rose last, or when the first unanswered records were sent. */
  long progressAt;

  /** When the writer last went back to an earlier record, because the copy had a gap. */
  private long rewoundAt = NEVER;

  /** Whether the copy has received all records that were sent, and its disk has not synced them. */
  boolean waitsForDisk;

  final BatchWindow window = new BatchWindow();

  /** When {@link #acknowledged} rose last. */
  long storedAt = NEVER;

  /** Whether the first answer, which needs a sync, took longer than an election timeout. */
  boolean beganLate;

  /** Whether the node has ever been silent for an election timeout after its first answer. */
  boolean hadOutage;

  /** The {@link LogStep#runningTime} of the last answer. */
  private long answeredAt = NEVER;

  /** The running time after which the node counts as silent, unless it answers again. */
  private long silentAfter = NEVER;

  /** How long the node has answered in time, minus how long it has not; never negative. */
  private long steadyNanos;

  CopyProgress(long base, long now) {
    acknowledged = base;
    next = base;
    progressAt = now;
  }

  /** Forgets what another disk of this node has acknowledged. */
  void onNewDisk(long disk, long base) {
    this.disk = disk;
    acknowledged = base;
    next = base;
    sealed = false;
    openAt = NEVER;
  }

  /**
   * Notes an answer. An answer is late if it took longer than an election timeout, or if the answer
   * before it is older than that. A late answer costs only the time since the previous answer, so a
   * node with an occasional pause still becomes steady.
   */
  void answered(long now, long runningTime, long sentAt, LogConfig config) {
    long roundTrip = now - sentAt;
    window.measured(roundTrip);
    long interval = runningTime - answeredAt;
    if (answeredAt == NEVER) {
      beganLate = roundTrip > config.electionTimeoutNanos();
    } else if (Math.max(roundTrip, interval) <= config.electionTimeoutNanos()) {
      steadyNanos += interval;
    } else {
      hadOutage |= interval > config.electionTimeoutNanos();
      // Without the upper limit, an hour of answers would excuse an outage of an hour.
      steadyNanos =
          Math.max(0, Math.min(steadyNanos, AbstractSequencer.TAKE_OVER_NANOS) - interval);
    }
    answeredAt = runningTime;
    silentAfter = runningTime + config.electionTimeoutNanos();
  }

  /** Handles the answer of an open copy. Acknowledgements only rise, so late answers do no harm. */
  void onOpenAnswer(Stored answer, long now) {
    openAt = Math.max(openAt, answer.getSentAt());
    if (answer.getTail() > acknowledged) {
      acknowledged = answer.getTail();
      progressAt = now;
      storedAt = now;
    }
    next = Math.max(next, acknowledged);
    if (answer.getGap()) {
      rewind(acknowledged, answer, now); // SQ-2
    }
    waitsForDisk = answer.getUnsynced() > 0 && answer.getTail() + answer.getUnsynced() >= next;
  }

  /**
   * Goes back to an earlier record. All messages that follow a lost one report the same gap, so
   * only an answer to a message that was sent after the last rewind counts.
   */
  void rewind(long lsn, Stored answer, long now) {
    if (answer.getSentAt() > rewoundAt) {
      next = lsn;
      rewoundAt = now;
    }
  }

  void sent(int records, long now) {
    if (acknowledged == next) {
      progressAt = now;
    }
    next += records;
    sentAt = now;
  }

  void sendSoon() {
    sentAt = NEVER;
  }

  boolean isOpen() {
    return openAt > NEVER && !sealed;
  }

  /** Returns whether the node still answers, and has answered in time for {@code nanos}. */
  boolean answersSteadily(long runningTime, long nanos) {
    return steadyNanos >= nanos && runningTime <= silentAfter;
  }
}
