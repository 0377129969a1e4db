package io.raftlessons.cluster.log.driver;

import java.util.Arrays;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Finds the entry of the copy store that contains a record of one copy. The logs can be as large as
 * the state, so the index uses arrays, with about 9 bytes of heap for each entry.
 */
final class RecordIndex {
  private static final int BLOCK_ENTRIES = 128;

  /** Entries whose records follow each other without a gap. */
  private static final class Block {
    final long firstLsn;
    final long firstEntry;

    /** For each entry, its index minus {@link #firstEntry}. */
    final int[] entries = new int[BLOCK_ENTRIES];

    /** For each entry, the LSN after its last record minus {@link #firstLsn}. */
    final int[] ends = new int[BLOCK_ENTRIES];

    int size;

    Block(long firstLsn, long firstEntry) {
      this.firstLsn = firstLsn;
      this.firstEntry = firstEntry;
    }

    long end() {
      return firstLsn + ends[size - 1];
    }

    boolean accepts(long entry, long first, long end) {
      return size < BLOCK_ENTRIES
          && first == end()
          && Math.max(entry - firstEntry, end - firstLsn) <= Integer.MAX_VALUE;
    }

    /** Returns the position of the first entry that ends after this LSN, which is below the end. */
    int positionOf(long lsn) {
      int found = Arrays.binarySearch(ends, 0, size, (int) Math.max(0, lsn - firstLsn));
      return found >= 0 ? found + 1 : -found - 1;
    }

    long entryAt(int position) {
      return firstEntry + entries[position];
    }
  }

  /** The blocks by their first LSN. Each has a record at or after {@link #trimmed}. */
  private final TreeMap<Long, Block> blocks = new TreeMap<>();

  /** The LSN below which the records are no longer needed. */
  private long trimmed;

  /** Notes an entry with the records from {@code first} (inclusive) to {@code end} (exclusive). */
  void add(long entry, long first, long end) {
    if (end <= Math.max(first, trimmed)) {
      return;
    }
    Block block = blocks.isEmpty() ? null : blocks.lastEntry().getValue();
    if (block == null || !block.accepts(entry, first, end)) {
      block = new Block(first, entry);
      blocks.put(first, block);
    }
    block.entries[block.size] = (int) (entry - block.firstEntry);
    block.ends[block.size++] = (int) (end - block.firstLsn);
  }

  /** Forgets the entries whose records are all below this LSN. */
  void trim(long lsn) {
    trimmed = Math.max(trimmed, lsn);
    blocks.values().removeIf(block -> block.end() <= lsn);
  }

  /** Returns the entry that contains a record; empty if there is none. */
  OptionalLong entryOf(long lsn) {
    Map.Entry<Long, Block> floor = blocks.floorEntry(lsn);
    if (floor == null || lsn >= floor.getValue().end()) {
      return OptionalLong.empty();
    }
    Block block = floor.getValue();
    int position = block.positionOf(lsn);
    return position < block.positionOf(trimmed)
        ? OptionalLong.empty()
        : OptionalLong.of(block.entryAt(position));
  }

  /** Returns the oldest entry that is still needed; {@code Long.MAX_VALUE} if there is none. */
  long firstEntry() {
    if (blocks.isEmpty()) {
      return Long.MAX_VALUE;
    }
    Block block = blocks.firstEntry().getValue();
    return block.entryAt(block.positionOf(trimmed));
  }
}
