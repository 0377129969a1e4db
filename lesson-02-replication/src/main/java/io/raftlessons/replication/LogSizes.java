package io.raftlessons.replication;

import java.util.Map;
import java.util.TreeMap;

/** Stores the sizes of the entries of a {@link RaftLog} approximately, in little memory. */
final class LogSizes {
  /** The least distance between two marks, in bytes. */
  private static final long STEP = 64 << 10;

  /**
   * For some indexes, the size of all entries up to there. One mark is at or before the boundary.
   */
  private final TreeMap<Long, Long> marks = new TreeMap<>();

  /** The size of the entries after the last mark; less than {@link #STEP}. */
  private long unmarked;

  /** Forgets all entries. The next one follows {@code index}. */
  void startAt(long index) {
    marks.clear();
    marks.put(index, 0L);
    unmarked = 0;
  }

  /** Adds entries of this size, which end at {@code lastIndex}. */
  void append(long lastIndex, long bytes) {
    unmarked += bytes;
    if (unmarked >= STEP) {
      marks.put(lastIndex, marks.lastEntry().getValue() + unmarked);
      unmarked = 0;
    }
  }

  /** Forgets the entries from {@code from} on. */
  void truncate(long from) {
    marks.tailMap(Math.max(from, marks.firstKey() + 1), true).clear();
    unmarked = 0;
  }

  /** Forgets the entries up to {@code index}. */
  void forgetUpTo(long index) {
    marks.headMap(markAt(index).getKey(), false).clear();
  }

  /** Returns the size of the entries after {@code after} up to and including {@code last}. */
  long between(long after, long last) {
    return markAt(last).getValue() - markAt(after).getValue();
  }

  private Map.Entry<Long, Long> markAt(long index) {
    Map.Entry<Long, Long> mark = marks.floorEntry(index);
    return mark == null ? marks.firstEntry() : mark;
  }

  /**
   * Returns the lowest index after which the entries up to {@code last} fit into {@code maxBytes};
   * 0 if all entries fit.
   */
  long startOfLast(long last, long maxBytes) {
    long end = markAt(last).getValue();
    long start = last;
    for (Map.Entry<Long, Long> mark : marks.headMap(last, true).descendingMap().entrySet()) {
      if (end - mark.getValue() > maxBytes) {
        return start;
      }
      start = mark.getKey();
    }
    return 0;
  }
}
