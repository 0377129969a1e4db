package io.raftlessons.cluster.archive;

import java.util.function.LongSupplier;

/** Postpones a node's first use of the destination. The archive's loop owns the state. */
final class StartDelay {
  /**
   * Number of checks that are skipped first, because creating an S3 client takes a second of
   * processor time, which the node needs for its start.
   */
  static final int LOOKS_BEFORE_START = 5;

  /** Number of further checks that {@link #yieldTo} may skip. */
  static final int LOOKS_WHILE_BUSY = 25;

  /**
   * Number of checks in a row without progress after which the node counts as idle. A shorter pause
   * is common between the start, the registration of a service and the first calls.
   */
  static final int LOOKS_UNTIL_IDLE = 5;

  /** Returns a number that changes while the node serves calls. */
  private LongSupplier progress = () -> 0;

  /** The value of {@link #progress} at the last check. */
  private long lastProgress;

  /** Number of checks since {@link #lastProgress} changed. */
  private long idleLooks;

  /** Number of checks so far. */
  private int looks;

  /** See {@link Archive#yieldTo}. */
  void yieldTo(LongSupplier newProgress) {
    progress = newProgress;
  }

  /** Counts a check, and returns whether the node may use the destination. */
  boolean endsWithThisCheck() {
    long before = lastProgress;
    lastProgress = progress.getAsLong();
    idleLooks = lastProgress == before ? idleLooks + 1 : 0;
    looks++;
    boolean hasYielded = looks > LOOKS_BEFORE_START + LOOKS_WHILE_BUSY;
    return looks > LOOKS_BEFORE_START && (idleLooks >= LOOKS_UNTIL_IDLE || hasYielded);
  }
}
