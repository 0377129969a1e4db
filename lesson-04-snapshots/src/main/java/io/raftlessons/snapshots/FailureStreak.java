package io.raftlessons.snapshots;

import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts how often an operation has failed since its last success. Only the failures 1, 2, 4, 8 and
 * so on are logged. The statistics always show the latest one.
 *
 * <p>Only one loop may change this object; {@link #describe} and {@link #total} may be called on
 * any thread.
 */
final class FailureStreak {
  private static final Logger LOG = LoggerFactory.getLogger(FailureStreak.class);
  private static final String NONE = "none";

  private final String work;
  private int length;
  private volatile String description = NONE;

  /** The number of all failures, also of those before the last success. */
  private final AtomicLong total = new AtomicLong();

  /**
   * @param work the operation, in words that can follow "cannot" in a log message
   */
  FailureStreak(String work) {
    this.work = work;
  }

  void failed(Throwable cause) {
    length++;
    total.incrementAndGet();
    description = length + " in a row, the latest: " + cause;
    if (Integer.bitCount(length) == 1) {
      LOG.warn("cannot {}; failures in a row: {}", work, length, cause);
    }
  }

  void succeeded() {
    if (length > 0) {
      LOG.info("can {} again, after {} failures", work, length);
      length = 0;
      description = NONE;
    }
  }

  /** Returns how many failures there were since the last success. */
  int length() {
    return length;
  }

  long total() {
    return total.get();
  }

  /** Returns the number of failures in a row and the latest cause, or "none". */
  String describe() {
    return description;
  }
}
