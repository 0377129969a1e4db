package io.raftlessons.snapshots;

import io.raftlessons.replication.RaftLog;
import io.raftlessons.wire.Entry;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Computes how many entries at the end of the log fit into a given size. Only entries that were
 * appended since the start of the server are counted. Older ones count as empty.
 */
final class LogReach {
  /** The precision of the result, in bytes. */
  private static final long STEP = 1 << 20;

  /** Limits the memory for marks. So the result never covers more than 64 GiB of entries. */
  private static final int MOST_MARKS = 1 << 16;

  /**
   * Notes that {@link #sum} was {@code bytes} before the entry after {@code index} was appended.
   */
  private record Mark(long index, long bytes) {}

  private final ArrayDeque<Mark> marks = new ArrayDeque<>();

  /** The size of all entries that were ever appended, in bytes. Truncated entries are included. */
  private long sum;

  private long start;

  void appended(List<Entry> entries) {
    for (Entry entry : entries) {
      if (marks.isEmpty() || sum - marks.getLast().bytes() >= STEP) {
        marks.add(new Mark(entry.getIndex() - 1, sum));
        if (marks.size() > MOST_MARKS) {
          passFirst();
        }
      }
      sum += entry.getSerializedSize();
    }
    sum += RaftLog.WRITE_OVERHEAD_BYTES;
  }

  void truncated(long from) {
    while (!marks.isEmpty() && marks.getLast().index() >= from) {
      marks.removeLast();
    }
    start = Math.min(start, from - 1);
  }

  /**
   * Returns the lowest index after which the log has at most {@code maxBytes} of entries. The real
   * size may be up to 1 MiB smaller. Returns 0 if all entries since the start of the server fit.
   */
  long startOfLast(long maxBytes) {
    while (!marks.isEmpty() && sum - marks.getFirst().bytes() > maxBytes) {
      passFirst();
    }
    return start;
  }

  private void passFirst() {
    long passed = marks.removeFirst().index();
    start = marks.isEmpty() ? passed : marks.getFirst().index();
  }
}
