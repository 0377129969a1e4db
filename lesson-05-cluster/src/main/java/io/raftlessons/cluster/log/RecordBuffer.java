package io.raftlessons.cluster.log;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;

/** The newest records of a segment, in the memory of its writer. */
final class RecordBuffer {
  /** The records from {@link #first} on, after {@link #dropped} free positions. */
  private final ArrayList<ByteString> records = new ArrayList<>();

  private int dropped;

  /** The LSN of the oldest record in memory. */
  private long first;

  private long bytes;

  RecordBuffer(long base, List<ByteString> records) {
    first = base;
    records.forEach(this::add);
  }

  long first() {
    return first;
  }

  long tail() {
    return first + records.size() - dropped;
  }

  long bytes() {
    return bytes;
  }

  /** Returns the size of the records from {@code from} (inclusive) to {@code end} (exclusive). */
  long bytes(long from, long end) {
    long size = 0;
    for (int i = position(from); i < position(Math.min(end, tail())); i++) {
      size += records.get(i).size();
    }
    return size;
  }

  void add(ByteString record) {
    records.add(record);
    bytes += record.size();
  }

  /** Drops the oldest record. */
  void dropFirst() {
    bytes -= records.get(dropped).size();
    records.set(dropped, ByteString.EMPTY);
    dropped++;
    first++;
    if (dropped > 1_000 && dropped > records.size() / 2) {
      records.subList(0, dropped).clear();
      dropped = 0;
    }
  }

  /**
   * Returns records in order, at least one if there is one.
   *
   * @param from the first LSN
   * @param end the LSN after the last record; at most {@link #tail}
   * @param maxBytes the size of all records together, if there is more than one
   */
  List<ByteString> from(long from, long end, int maxBytes) {
    int begin = position(from);
    int next = begin;
    int size = 0;
    while (next < position(end)) {
      size += records.get(next).size();
      if (size > maxBytes && next > begin) {
        break;
      }
      next++;
    }
    return List.copyOf(records.subList(begin, next));
  }

  private int position(long lsn) {
    return (int) (lsn - first) + dropped;
  }
}
