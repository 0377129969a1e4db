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

  /** When {@link #acknowledged} rose last, or the unanswered records were sent again. */
  long progressAt;

  private long answeredAt = NEVER;

  /** Since when the node has answered without a long pause. */
  private long answeringSince;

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

  /** Notes an answer. A slow node does not count as one that answers, as it would delay the log. */
  void answered(long now, long sentAt, LogConfig config) {
    if (now - answeredAt > config.electionTimeoutNanos() || now - sentAt > config.graceNanos()) {
      answeringSince = now;
    }
    answeredAt = now;
  }

  /** Handles the answer of an open copy. Acknowledgements only rise, so late answers do no harm. */
  void onOpenAnswer(Stored answer, long now) {
    openAt = Math.max(openAt, answer.getSentAt());
    if (answer.getTail() > acknowledged) {
      acknowledged = answer.getTail();
      progressAt = now;
    }
    next = answer.getGap() ? acknowledged : Math.max(next, acknowledged);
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

  boolean answersSteadily(long now, long nanos) {
    return now - answeringSince >= nanos && now - answeredAt < Math.min(nanos, 1_000_000_000);
  }
}
