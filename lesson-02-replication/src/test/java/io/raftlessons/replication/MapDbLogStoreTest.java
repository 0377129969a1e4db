package io.raftlessons.replication;

import static io.raftlessons.replication.TestEntries.all;
import static io.raftlessons.replication.TestEntries.entries;
import static io.raftlessons.replication.TestEntries.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.runtime.CommitFaults;
import io.raftlessons.runtime.MapDbStableStore;
import io.raftlessons.runtime.RepairAdvice;
import io.raftlessons.sim.SimDisk;
import io.raftlessons.sim.SimDisk.CrashMode;
import io.raftlessons.sim.TestDisk;
import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mapdb.DB;
import org.mapdb.DBMaker;
import org.mapdb.Serializer;

class MapDbLogStoreTest implements WholeEntryContract {
  @TempDir Path directory;
  private Path file;

  @BeforeEach
  void nameFile() {
    file = directory.resolve("log.mapdb");
  }

  @Override
  public LogStore create() throws IOException {
    return new MapDbLogStore(file);
  }

  @Override
  public boolean syncsWhenClosed() {
    return true;
  }

  @Override
  public LogStore between(LogStore store, Random random) throws IOException {
    store.close();
    return create();
  }

  /** Runs with the slow tests, because each reopening syncs a real file. */
  @Override
  @Tag("slow")
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  public void storeBehavesLikeAList(long seed) throws IOException {
    WholeEntryContract.super.storeBehavesLikeAList(seed);
  }

  @Test
  void reopenedStoreHasTheSyncedEntries() throws IOException {
    for (int i = 0; i < 5; i++) {
      try (LogStore store = create()) {
        assertThat(all(store)).isEqualTo(entries(1, 10L * i, 1));
        store.write(10L * i + 1, entries(10L * i + 1, 10L * i + 10, 1));
        store.sync();
      }
    }
  }

  /** Version 0.4.0 wrote the files, with the checksums of lz4 1.3.0. */
  @Test
  void filesOfAReleaseOpenAndCanBeChanged() throws IOException {
    Path archive = Path.of("src/test/resources/released/mapdb-0.4.0.zip");
    try (FileSystem released = FileSystems.newFileSystem(archive)) {
      for (String name : List.of("log.mapdb", "vote.mapdb")) {
        Files.copy(released.getPath(name), directory.resolve(name));
        Files.writeString(directory.resolve(name + ".wal.0"), "left by a killed process");
      }
    }
    try (MapDbStableStore vote = new MapDbStableStore(directory.resolve("vote.mapdb"));
        LogStore log = create()) {
      assertThat(vote.load().getCurrentTerm()).isEqualTo(7);
      assertThat(vote.load().getVotedFor()).isEqualTo("n2");
      assertThat(all(log))
          .hasSize(100)
          .allMatch(entry -> entry.getData().toStringUtf8().equals("command " + entry.getIndex()));
      log.write(101, entries(101, 110, 7));
      log.sync();
    }
    try (LogStore log = create()) {
      assertThat(all(log)).hasSize(110);
    }
  }

  @Test
  void copyOfAnOpenStoresFilesHasOnlyTheSyncedEntries() throws IOException {
    try (LogStore store = create()) {
      store.write(1, entries(1, 20, 1));
      store.sync();
      store.write(11, entries(11, 30, 2));
      Path copies = Files.createDirectory(directory.resolve("copies"));
      try (var files = Files.newDirectoryStream(directory, "log*")) {
        for (Path each : files) {
          Files.copy(each, copies.resolve(each.getFileName()));
        }
      }
      try (LogStore copy = new MapDbLogStore(copies.resolve(file.getFileName()))) {
        assertThat(all(copy)).isEqualTo(entries(1, 20, 1));
      }
    }
  }

  @Test
  @Tag("slow")
  void logSurvivesEveryFaultOfEveryChange() throws IOException {
    CommitFaults.checkEveryChange(
        (disk, commitNext) -> {
          try (LogStore store = new MapDbLogStore(disk, "log")) {
            long term = store.lastIndex() / 20;
            assertThat(all(store)).isEqualTo(entries(1, 20 * term, term));
            if (commitNext) {
              store.write(1, entries(1, 20 * (term + 1), term + 1));
              store.sync();
            }
            return term;
          }
        });
  }

  @Test
  void largeTransactionLeavesMemoryWithoutASync() throws IOException {
    TestDisk test = new TestDisk(1);
    LogStore store = new MapDbLogStore(test.disk, "log");
    store.write(1, entries(1, 1499, 1));
    store.write(1500, List.of(entry(1500, 1, 4 << 20)));
    test.crash(CrashMode.DROP_ALL);
    new MapDbLogStore(test.disk, "log").deletePrefix(1498);
    test.crash(CrashMode.DROP_ALL);
    assertThat(all(new MapDbLogStore(test.disk, "log")))
        .extracting(Entry::getIndex)
        .containsExactly(1499L, 1500L);
  }

  @Test
  void crashWhileALongLogIsEmptiedLeavesItsStart() throws IOException {
    TestDisk test = new TestDisk(1);
    LogStore store = new MapDbLogStore(test.disk, "log");
    store.write(1, entries(1, 1500, 1));
    store.sync();
    test.disk.crashAt(test.disk.operations() + 2);
    assertThatThrownBy(() -> store.deletePrefix(1500)).isInstanceOf(SimDisk.Crash.class);
    test.crash(CrashMode.KEEP_ALL);
    assertThat(new MapDbLogStore(test.disk, "log").firstIndex()).isEqualTo(1);
  }

  @Test
  void largeEntryCanBeRead() throws IOException {
    List<Entry> large = List.of(entry(1, 1, 4 << 20), entry(2, 1, 0), entry(3, 1, 100_000));
    try (LogStore store = create()) {
      store.write(1, large);
      store.sync();
    }
    try (LogStore store = create()) {
      assertThat(store.read(1, Long.MAX_VALUE)).isEqualTo(large);
    }
  }

  @Test
  void everyFlippedBitIsDetectedByARead() throws IOException {
    fill();
    byte[] good = stored(3);
    for (int at = 0; at < good.length; at++) {
      byte[] bad = good.clone();
      bad[at] ^= (byte) (1 << at % 8);
      tamper(map -> map.put(3L, bad));
      try (LogStore store = create()) {
        assertThat(store.read(1, 1)).containsExactly(entry(1, 1, 40));
        assertThatIOException()
            .isThrownBy(() -> store.read(3, 100))
            .withMessageContaining(file + " is damaged: entry 3 is not what was written");
      }
    }
  }

  @Test
  void damagedOrMisplacedEntryIsRefused() throws IOException {
    fill();
    tamper(map -> map.put(3L, new byte[3]));
    assertThatReadFails(3, "checksum is wrong");
    byte[] fourth = stored(4);
    tamper(map -> map.put(3L, fourth));
    assertThatReadFails(3, "entry 4 is in its place");
  }

  private void assertThatReadFails(long index, String message) throws IOException {
    try (LogStore store = create()) {
      assertThatIOException()
          .isThrownBy(() -> store.read(index, 100))
          .withMessageContaining(message)
          .withMessageContaining(RepairAdvice.TEXT);
    }
  }

  @Test
  void missingEntryIsRefused() throws IOException {
    fill();
    tamper(map -> map.remove(3L));
    assertThatIOException()
        .isThrownBy(this::create)
        .withMessageContaining(file + " is damaged: entry 3 is missing");
  }

  @Test
  void fileThatIsNotADatabaseIsRefused() throws IOException {
    Files.writeString(file, "this is no database".repeat(1000));
    assertThatIOException().isThrownBy(this::create).withMessageContaining(file.toString());
  }

  @Test
  void fileOfAnotherStoreIsRefusedAndNotChanged() throws IOException {
    new MapDbStableStore(file).close();
    assertThatIOException()
        .isThrownBy(this::create)
        .withMessageContaining(file + " holds a hard state and not a log");
    new MapDbStableStore(file).close();
  }

  @Test
  void storeInUseCannotBeOpened() throws IOException {
    try (LogStore store = create()) {
      store.write(1, entries(1, 3, 1));
      assertThatIOException().isThrownBy(this::create).withMessageContaining(file.toString());
      store.sync();
      assertThat(all(store)).isEqualTo(entries(1, 3, 1));
    }
  }

  @Test
  void closedStoreCannotBeUsed() throws IOException {
    LogStore store = create();
    store.write(1, entries(1, 3, 1));
    store.close();
    store.close();
    assertThatIOException().isThrownBy(store::lastIndex).withMessageContaining("closed");
    assertThatIOException().isThrownBy(store::firstIndex).withMessageContaining("closed");
    assertThatIOException().isThrownBy(() -> store.read(1, 1)).withMessageContaining("closed");
    assertThatIOException()
        .isThrownBy(() -> store.write(4, entries(4, 4, 1)))
        .withMessageContaining("closed");
    assertThatIOException().isThrownBy(store::sync).withMessageContaining("closed");
    assertThatIOException().isThrownBy(() -> store.deletePrefix(1)).withMessageContaining("closed");
  }

  private void fill() throws IOException {
    try (LogStore store = create()) {
      store.write(1, entries(1, 5, 1));
    }
  }

  private byte[] stored(long index) {
    List<byte[]> found = new ArrayList<>();
    tamper(map -> found.add(map.get(index)));
    return found.get(0);
  }

  /** Changes the file without the store's knowledge. */
  private void tamper(Consumer<NavigableMap<Long, byte[]>> change) {
    try (DB db = DBMaker.fileDB(file.toFile()).transactionEnable().make()) {
      change.accept(db.treeMap("entries", Serializer.LONG, Serializer.BYTE_ARRAY).open());
      db.commit();
    }
  }
}
