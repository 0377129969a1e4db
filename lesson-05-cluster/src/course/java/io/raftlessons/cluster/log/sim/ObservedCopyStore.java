package io.raftlessons.cluster.log.sim;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.log.wire.CopyChange;
import io.raftlessons.replication.LogStore;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/** The log below a node's copy store. Reports each change when it has become durable. */
final class ObservedCopyStore implements LogStore {
  private final LogStore store;
  private final Deque<Entry> unreported;
  private final EventLoop loop;
  private final Consumer<CopyChange> synced;

  /**
   * Reports the changes that were written before the last crash and have survived it.
   *
   * @param unreported the entries that were written to this disk and not reported yet. The caller
   *     keeps them from one start of the node to the next
   * @param loop a loop of the node that never waits for the disk. A call of the simulated disk
   *     returns before its time is over, so only a later task knows that no crash came first
   */
  ObservedCopyStore(
      LogStore store, Deque<Entry> unreported, EventLoop loop, Consumer<CopyChange> synced)
      throws IOException {
    this.store = store;
    this.unreported = unreported;
    this.loop = loop;
    this.synced = synced;
    long survived = store.lastIndex();
    loop.execute(
        () -> {
          reportUpTo(survived);
          unreported.clear();
        });
  }

  private void reportUpTo(long index) {
    while (!unreported.isEmpty() && unreported.element().getIndex() <= index) {
      try {
        synced.accept(CopyChange.parseFrom(unreported.remove().getData()));
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException("the node has written an entry that is not a change", e);
      }
    }
  }

  @Override
  public void write(long from, List<Entry> entries) throws IOException {
    unreported.addAll(entries);
    store.write(from, entries);
  }

  @Override
  public void sync() throws IOException {
    store.sync();
    long last = store.lastIndex();
    loop.execute(() -> reportUpTo(last));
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
    return store.read(from, maxBytes);
  }

  @Override
  public void deletePrefix(long index) throws IOException {
    store.deletePrefix(index);
  }

  @Override
  public int maxEntryBytes() {
    return store.maxEntryBytes();
  }

  @Override
  public void close() throws IOException {
    store.close();
  }
}
