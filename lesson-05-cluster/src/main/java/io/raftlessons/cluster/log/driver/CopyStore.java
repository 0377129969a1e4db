package io.raftlessons.cluster.log.driver;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.log.wire.Append;
import io.raftlessons.cluster.log.wire.CopyChange;
import io.raftlessons.replication.LogStore;
import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * All copies of a node, in one log on its disk. So one sync covers the changes of all partitions.
 * The methods block, and only one loop may use a copy store.
 */
final class CopyStore {
  private static final long READ_BYTES = 1 << 20;

  private final LogStore store;

  /** Where a copy is in the copy store. */
  private static final class Location {
    /** The newest entry that describes the whole copy, without its records. */
    long description;

    final RecordIndex records = new RecordIndex();

    long firstEntry() {
      return Math.min(description, records.firstEntry());
    }
  }

  private final Map<String, Location> locations = new TreeMap<>();

  private long last;

  /**
   * @param store only this copy store may use it
   */
  CopyStore(LogStore store) {
    this.store = store;
  }

  /**
   * Reads everything about the copies that still matters: first the newest {@code TrimCopy} of each
   * copy, and then the other changes, oldest first. Call this before any other method.
   */
  void open(Consumer<CopyChange> reader) throws IOException {
    last = store.lastIndex();
    Map<String, CopyChange> trimmed = new LinkedHashMap<>();
    readAll(
        (change, index) -> {
          if (change.hasTrim()) {
            trimmed.put(change.getSegment(), change);
          }
        });
    trimmed.values().forEach(reader);
    readAll(
        (change, index) -> {
          note(index, change);
          if (!change.hasTrim()) {
            reader.accept(change);
          }
        });
  }

  private void readAll(ObjLongConsumer<CopyChange> reader) throws IOException {
    long index = Math.max(1, store.firstIndex());
    while (index <= last) {
      for (Entry entry : store.read(index, READ_BYTES)) {
        reader.accept(parse(entry), entry.getIndex());
        index++;
      }
    }
  }

  private static CopyChange parse(Entry entry) throws IOException {
    try {
      return CopyChange.parseFrom(entry.getData());
    } catch (InvalidProtocolBufferException e) {
      throw new IOException("entry " + entry.getIndex() + " of the copy store is damaged", e);
    }
  }

  private void note(long index, CopyChange change) {
    String segment = change.getSegment();
    switch (change.getKindCase()) {
      case BEGIN -> locationOf(segment).description = index;
      case APPEND -> {
        Append append = change.getAppend();
        long end = append.getFirst() + append.getRecordsCount();
        locationOf(segment).records.add(index, append.getFirst(), end);
      }
      case TRIM -> {
        Location location = locationOf(segment);
        location.description = index;
        location.records.trim(change.getTrim().getFirst());
      }
      case DELETE -> locations.remove(segment);
      case SEAL, KIND_NOT_SET -> {}
    }
  }

  private Location locationOf(String segment) {
    return locations.computeIfAbsent(segment, s -> new Location());
  }

  /** Writes changes. When this method returns, they survive a crash. */
  void write(List<CopyChange> changes) throws IOException {
    List<Entry> entries = new ArrayList<>(changes.size());
    for (CopyChange change : changes) {
      entries.add(
          Entry.newBuilder()
              .setIndex(last + entries.size() + 1)
              .setTerm(1)
              .setData(change.toByteString())
              .build());
    }
    store.write(last + 1, entries);
    store.sync();
    for (CopyChange change : changes) {
      note(++last, change);
    }
    if (changes.stream().anyMatch(change -> change.hasDelete() || change.hasTrim())) {
      // The store must keep an entry, so that it knows its last index.
      store.deletePrefix(
          locations.values().stream().mapToLong(Location::firstEntry).min().orElse(last) - 1);
    }
  }

  /**
   * Reads the records of a copy from {@code first} (inclusive) to {@code end} (exclusive).
   *
   * @return at least the first record, and more as long as they have at most {@code maxBytes};
   *     empty if the copy does not have the first one
   */
  List<ByteString> read(String segment, long first, long end, int maxBytes) throws IOException {
    List<ByteString> found = new ArrayList<>();
    Location location = locations.get(segment);
    int bytes = 0;
    while (location != null && first + found.size() < end) {
      OptionalLong entry = location.records.entryOf(first + found.size());
      if (entry.isEmpty()) {
        break;
      }
      Append append = parse(store.read(entry.getAsLong(), 1).get(0)).getAppend();
      for (int i = 0; i < append.getRecordsCount(); i++) {
        long lsn = append.getFirst() + i;
        if (lsn >= first + found.size() && lsn < end) {
          ByteString record = append.getRecords(i);
          bytes += record.size();
          if (bytes > maxBytes && !found.isEmpty()) {
            return found;
          }
          found.add(record);
        }
      }
    }
    return found;
  }
}
