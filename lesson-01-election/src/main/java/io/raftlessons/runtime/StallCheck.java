package io.raftlessons.runtime;

/**
 * Tells a stream that stalls from a slow one. The receiver reports at intervals how many bytes have
 * arrived, and the sender replies to each report. So the number rises even on a very thin link, and
 * stands still only if a packet is lost again and again. Only the network thread uses an instance.
 *
 * <p>This class counts reports and checks instead of measuring time, so that a pause of either
 * process does not look like a stall.
 */
final class StallCheck {
  /** A receiver may send one report after a pause before it reads the bytes that have arrived. */
  private static final int SUSPICIOUS_REPORTS = 2;

  /** The number of bytes in the latest report. */
  private long receivedBytes;

  /** How many reports have repeated {@link #receivedBytes}. */
  private int equalReports;

  /** How many checks have passed since {@link #receivedBytes} rose. */
  private int checks;

  /** Notes a report with the number of bytes that have arrived. */
  void reported(long bytes) {
    if (bytes == receivedBytes) {
      equalReports++;
    } else {
      receivedBytes = bytes;
      moved();
    }
  }

  /** Notes that further bytes have arrived. */
  void moved() {
    equalReports = 0;
    checks = 0;
  }

  /** Returns whether the latest report has shown further bytes. */
  boolean moves() {
    return receivedBytes > 0 && equalReports == 0;
  }

  /** Returns whether the receiver has reported several times that no further byte has arrived. */
  boolean standsStill() {
    return equalReports >= SUSPICIOUS_REPORTS;
  }

  /** Counts a check, and returns whether the stream has stood still for more than {@code limit}. */
  boolean hasStalled(int limit) {
    return ++checks > limit && standsStill();
  }
}
