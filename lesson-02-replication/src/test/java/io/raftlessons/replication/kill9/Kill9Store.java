package io.raftlessons.replication.kill9;

import io.raftlessons.replication.MapDbLogStore;
import io.raftlessons.replication.SegmentedLogStore;
import io.raftlessons.runtime.FileStableStore;
import io.raftlessons.runtime.MapDbStableStore;
import io.raftlessons.runtime.RealDisk;
import io.raftlessons.runtime.ThreadEventLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.LongToIntFunction;

/** The stores that can be tested, by name. To test another store, add a line here. */
enum Kill9Store {
  SEGMENTED("segmented", Kill9Store::segmented),
  /** Gets small and large records in turn, so that only some segments are filled with zeros. */
  SEGMENTED_WAVES("segmented-waves", at -> segmented(at, Kill9Store::bytesInWaves)),
  MAPDB("mapdb", at -> new LogSubject(new MapDbLogStore(at.resolve("log.mapdb")))),
  FILE_STABLE(
      "file-stable", at -> new StableSubject(new FileStableStore(new RealDisk(at), "stable"))),
  MAPDB_STABLE(
      "mapdb-stable",
      at -> new StableSubject(new MapDbStableStore(at.resolve("hard-state.mapdb")))),
  /** Acknowledges records one append before it writes them. The test must detect that. */
  FORGETFUL("forgetful", at -> new Forgetful(segmented(at)));

  static final int SEGMENT_BYTES = 1 << 20;
  static final int LARGE_RECORD_BYTES = 200 << 10;

  interface Opener {
    Subject open(Path directory) throws IOException;
  }

  private final String label;
  private final Opener opener;

  Kill9Store(String label, Opener opener) {
    this.label = label;
    this.opener = opener;
  }

  static Kill9Store named(String label) {
    return Arrays.stream(values())
        .filter(store -> store.label.equals(label))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("unknown store '" + label + "'; see Kill9Store"));
  }

  String label() {
    return label;
  }

  Subject open(Path directory) throws IOException {
    return opener.open(directory);
  }

  /** Returns the size of a record: 60 small ones are followed by 21 large ones, again and again. */
  private static int bytesInWaves(long index) {
    return index % 81 < 60 ? LogSubject.BYTES : LARGE_RECORD_BYTES;
  }

  private static Subject segmented(Path directory) throws IOException {
    return segmented(directory, index -> LogSubject.BYTES);
  }

  private static Subject segmented(Path directory, LongToIntFunction bytesAtIndex)
      throws IOException {
    ThreadEventLoop preallocation = new ThreadEventLoop("preallocation");
    SegmentedLogStore.Options small =
        new SegmentedLogStore.Options("log", SEGMENT_BYTES, 1 << 18, 1 << 18);
    LogSubject log =
        new LogSubject(
            SegmentedLogStore.open(new RealDisk(directory), preallocation, small), bytesAtIndex);
    return new Subject() {
      @Override
      public void append(long from, int count) throws IOException {
        log.append(from, count);
      }

      @Override
      public long check() throws IOException {
        return log.check();
      }

      @Override
      public void close() throws IOException {
        log.close();
        preallocation.close();
      }
    };
  }

  private static final class Forgetful implements Subject {
    private final Subject store;
    private long from;
    private int count;

    Forgetful(Subject store) {
      this.store = store;
    }

    @Override
    public void append(long newFrom, int newCount) throws IOException {
      if (count > 0) {
        store.append(from, count);
      }
      from = newFrom;
      count = newCount;
    }

    @Override
    public long check() throws IOException {
      return store.check();
    }

    @Override
    public void close() throws IOException {
      store.close();
    }
  }
}
