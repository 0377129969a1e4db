package io.raftlessons.replication;

import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Keeps the newest entries in memory, in front of a store that is slow to read (HashiCorp's
 * LogCache). A server of this project does not need it, because it reads its newest entries from
 * {@link RaftLog}. It is meant for a store that other code reads too.
 *
 * <p>Not thread-safe, like the store.
 */
public final class LogCache implements LogStore {
  private final int capacity;
  private final LogStore store;

  /** The cached entries by index: the end of the log, without a gap. */
  private final NavigableMap<Long, Entry> cached = new TreeMap<>();

  /**
   * @param capacity the number of entries to keep, at least 1
   * @param store is closed together with the cache
   */
  public LogCache(int capacity, LogStore store) {
    if (capacity < 1) {
      throw new IllegalArgumentException("capacity is " + capacity + ", but must be at least 1");
    }
    this.capacity = capacity;
    this.store = store;
  }

  @Override
  public long firstIndex() throws IOException {
    return store.firstIndex();
  }

  @Override
  public long lastIndex() throws IOException {
    return store.lastIndex();
  }

  @Override
  public List<Entry> read(long from, long maxBytes) throws IOException {
    if (!cached.containsKey(from)) {
      return store.read(from, maxBytes);
    }
    EntryCollector found = new EntryCollector(from, maxBytes);
    for (Entry entry : cached.tailMap(from, true).values()) {
      found.offer(entry);
      if (found.full()) {
        break;
      }
    }
    return found.entries();
  }

  @Override
  public void write(long from, List<Entry> entries) throws IOException {
    cached.tailMap(from, true).clear(); // also if the write fails: the store's content is unknown
    store.write(from, entries);
    entries.forEach(entry -> cached.put(entry.getIndex(), entry));
    while (cached.size() > capacity) {
      cached.pollFirstEntry();
    }
  }

  @Override
  public Optional<CommandRun> commandRunAt(long index) throws IOException {
    return store.commandRunAt(index);
  }

  @Override
  public void sync() throws IOException {
    try {
      store.sync();
    } catch (Throwable e) {
      cached.clear(); // from now on every call must fail, also a read of cached entries
      throw e;
    }
  }

  @Override
  public void deletePrefix(long index) throws IOException {
    cached.headMap(index, true).clear();
    store.deletePrefix(index);
  }

  @Override
  public int maxEntryBytes() {
    return store.maxEntryBytes();
  }

  @Override
  public void close() throws IOException {
    cached.clear();
    store.close();
  }
}
