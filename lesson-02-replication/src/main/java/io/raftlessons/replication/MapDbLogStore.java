package io.raftlessons.replication;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.MapDbFile;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.runtime.RepairAdvice;
import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.mapdb.BTreeMap;
import org.mapdb.Serializer;

/**
 * A log in a {@link MapDbFile}: a tree from index to entry, in which a sync is a commit. This is
 * the shortest log store, so read it first. The cluster uses {@link SegmentedLogStore}, which is
 * faster.
 *
 * <p>Each entry has its own checksum, because MapDB has none for records. Opening the store checks
 * that no index is missing. Reading checks the entries that it returns.
 */
public final class MapDbLogStore implements LogStore {
  private static final String CONTENT = "log";
  private static final int FORMAT = 1;
  private static final String ENTRIES = "entries";

  /**
   * A transaction stays in memory, so the store commits at this size without waiting for a sync.
   */
  private static final int TRANSACTION_BYTES = 4 << 20;

  /** The estimated size of the tree node that MapDB rewrites for each added or removed entry. */
  private static final int NODE_BYTES = 512;

  private static final int DELETIONS_PER_COMMIT = 1000;

  private final MapDbFile file;
  private final BTreeMap<Long, byte[]> entries;
  private long first;
  private long last;

  /** The estimated size of the open transaction. */
  private long uncommittedBytes;

  /**
   * Opens the log; creates it if the file does not exist.
   *
   * @param path the file. Its directory must exist
   * @throws IOException if the file cannot be opened, is damaged, is not such a log, or is in use
   */
  public MapDbLogStore(Path path) throws IOException {
    this(new MapDbFile(path, CONTENT, FORMAT));
  }

  /** Opens the log in a file on a disk, like {@link #MapDbLogStore(Path)}. */
  public MapDbLogStore(Disk disk, String name) throws IOException {
    this(new MapDbFile(disk, name, CONTENT, FORMAT));
  }

  private MapDbLogStore(MapDbFile file) throws IOException {
    this.file = file;
    try {
      entries =
          file.part(
              db ->
                  db.treeMap(ENTRIES, Serializer.LONG, Serializer.BYTE_ARRAY)
                      .valuesOutsideNodesEnable()
                      .createOrOpen());
      demandNoHole();
    } catch (IOException e) {
      file.closeAfter(e);
      throw e;
    }
  }

  private void demandNoHole() throws IOException {
    List<Long> indexes = file.read(() -> List.copyOf(entries.getKeys()));
    for (long index : indexes) {
      if (last != 0 && index != last + 1) {
        throw damaged(last + 1, "is missing, but there is one with index " + index);
      }
      first = first == 0 ? index : first;
      last = index;
    }
  }

  @Override
  public long firstIndex() throws IOException {
    file.demandUsable();
    return first;
  }

  @Override
  public long lastIndex() throws IOException {
    file.demandUsable();
    return last;
  }

  @Override
  public List<Entry> read(long from, long maxBytes) throws IOException {
    file.demandUsable();
    LogStoreChecks.readable(from, first, last);
    EntryCollector collected = new EntryCollector(from, maxBytes);
    while (!collected.full() && collected.next() <= last) {
      collected.offer(entry(collected.next()));
    }
    return collected.entries();
  }

  private Entry entry(long index) throws IOException {
    byte @Nullable [] bytes = file.read(() -> entries.get(index));
    if (bytes == null) {
      throw damaged(index, "is missing");
    }
    if (bytes.length < Integer.BYTES || ByteBuffer.wrap(bytes).getInt() != crc(bytes)) {
      throw damaged(index, "is not what was written: its checksum is wrong");
    }
    try {
      Entry entry = Entry.parser().parseFrom(bytes, Integer.BYTES, bytes.length - Integer.BYTES);
      if (entry.getIndex() != index) {
        throw damaged(index, "is missing, and entry " + entry.getIndex() + " is in its place");
      }
      return entry;
    } catch (InvalidProtocolBufferException e) {
      throw damaged(index, "cannot be parsed: " + Reasons.of(e));
    }
  }

  private static byte[] framed(Entry entry) {
    byte[] bytes = new byte[Integer.BYTES + entry.getSerializedSize()];
    ByteBuffer.wrap(bytes).position(Integer.BYTES).put(entry.toByteArray());
    ByteBuffer.wrap(bytes).putInt(crc(bytes));
    return bytes;
  }

  private static int crc(byte[] framed) {
    CRC32C crc = new CRC32C();
    crc.update(framed, Integer.BYTES, framed.length - Integer.BYTES);
    return (int) crc.getValue();
  }

  private IOException damaged(long index, String reason) {
    return new IOException(
        file + " is damaged: entry " + index + " " + reason + ". " + RepairAdvice.TEXT);
  }

  @Override
  public void write(long from, List<Entry> added) throws IOException {
    file.demandUsable();
    LogStoreChecks.writable(from, added, first, last);
    file.write(
        () -> {
          remove(from, last);
          for (Entry entry : added) {
            entries.put(entry.getIndex(), framed(entry));
            uncommittedBytes += NODE_BYTES + entry.getSerializedSize();
          }
        });
    holds(last == 0 ? from : first, from + added.size() - 1);
    if (uncommittedBytes >= TRANSACTION_BYTES) {
      sync();
    }
  }

  @Override
  public void sync() throws IOException {
    file.commit();
    uncommittedBytes = 0;
  }

  /**
   * {@inheritDoc} This store deletes all of them durably, in several commits if they are many. It
   * also syncs all earlier writes.
   */
  @Override
  public void deletePrefix(long index) throws IOException {
    file.demandUsable();
    // A log that a snapshot replaces shrinks from its end. If a crash left only entries after the
    // snapshot, the server could not see that they conflict with the snapshot.
    while (index >= last && last - first > DELETIONS_PER_COMMIT) {
      write(last - DELETIONS_PER_COMMIT, List.of());
      sync();
    }
    while (last != 0 && first <= index) {
      long gone = Math.min(Math.min(index, last), first + DELETIONS_PER_COMMIT);
      file.write(() -> remove(first, gone));
      holds(gone + 1, last);
      sync();
    }
  }

  private void remove(long from, long to) {
    for (long index = from; index <= to; index++) {
      entries.remove(index);
      uncommittedBytes += NODE_BYTES;
    }
  }

  private void holds(long newFirst, long newLast) {
    boolean nothing = newLast < newFirst;
    first = nothing ? 0 : newFirst;
    last = nothing ? 0 : newLast;
  }

  /** Syncs what was written and closes the file. */
  @Override
  public void close() throws IOException {
    file.commitAndClose();
  }
}
