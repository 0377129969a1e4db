package io.raftlessons.replication.kill9;

import com.google.protobuf.ByteString;
import io.raftlessons.replication.LogStore;
import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongToIntFunction;

/** A log. Each record is an entry, by default with 256 bytes of data. */
final class LogSubject implements Subject {
  static final int BYTES = 256;

  private final LogStore store;
  private final LongToIntFunction bytesAtIndex;

  LogSubject(LogStore store) {
    this(store, index -> BYTES);
  }

  LogSubject(LogStore store, LongToIntFunction bytesAtIndex) {
    this.store = store;
    this.bytesAtIndex = bytesAtIndex;
  }

  private Entry entry(long index) {
    byte[] data = new byte[bytesAtIndex.applyAsInt(index)];
    new SplittableRandom(index).nextBytes(data);
    return Entry.newBuilder().setIndex(index).setTerm(1).setData(ByteString.copyFrom(data)).build();
  }

  @Override
  public void append(long from, int count) throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      entries.add(entry(from + i));
    }
    store.write(from, entries);
    store.sync();
  }

  @Override
  public long check() throws IOException {
    long last = store.lastIndex();
    if (last != 0 && store.firstIndex() != 1) {
      throw new IOException("the log begins at index " + store.firstIndex());
    }
    long next = 1;
    while (next <= last) {
      for (Entry found : store.read(next, 1 << 20)) {
        if (!found.equals(entry(next))) {
          throw new IOException("entry " + next + " differs from what was written");
        }
        next++;
      }
    }
    return last;
  }

  @Override
  public void close() throws IOException {
    store.close();
  }
}
