package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.sim.SimDisk.CrashMode;
import io.raftlessons.sim.TestDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mapdb.Atomic;
import org.mapdb.DB;

class MapDbFileTest {
  @TempDir Path directory;
  private Path path;

  @BeforeEach
  void namePath() {
    path = directory.resolve("numbers.mapdb");
  }

  private MapDbFile open() throws IOException {
    return new MapDbFile(path, "number", 1);
  }

  private static Atomic.Long number(MapDbFile file) throws IOException {
    return file.part(db -> db.atomicLong("number").createOrOpen());
  }

  @Test
  void closeDropsUncommittedChangesAndCommitAndCloseKeepsThem() throws IOException {
    MapDbFile file = open();
    Atomic.Long number = number(file);
    file.write(() -> number.set(1));
    file.commit();
    file.write(() -> number.set(2));
    file.close();

    MapDbFile again = open();
    Atomic.Long found = number(again);
    assertThat(again.read(found::get)).isEqualTo(1);
    again.write(() -> found.set(3));
    again.commitAndClose();
    again.commitAndClose();

    try (MapDbFile last = open()) {
      assertThat(last.read(number(last)::get)).isEqualTo(3);
    }
  }

  @Test
  void databaseOnADiskIsLockedAndKeepsOnlyCommittedChanges() throws IOException {
    TestDisk test = new TestDisk(1);
    try (DB db = MapDbVolume.open(test.disk, "db")) {
      assertThatIOException()
          .isThrownBy(() -> MapDbVolume.open(test.disk, "db"))
          .withMessageContaining("in use");
      Atomic.Long number = db.atomicLong("number", 1).create();
      db.commit();
      number.set(2);
    }
    assertThat(MapDbVolume.open(test.disk, "db").atomicLong("number").open().getAndSet(3))
        .isEqualTo(1);
    test.crash(CrashMode.KEEP_ALL);
    assertThat(MapDbVolume.open(test.disk, "db").atomicLong("number").open().get()).isEqualTo(1);
  }

  @Test
  void commitAfterAFailedSyncIsRefused() throws IOException {
    TestDisk test = new TestDisk(1);
    try (DB db = MapDbVolume.open(test.disk, "db")) {
      db.atomicLong("number", 1).create();
      test.faults.syncErrorProbability = 1;
      assertThatThrownBy(db::commit).hasMessageContaining("input/output error");
      test.faults.syncErrorProbability = 0;
      assertThatThrownBy(db::commit).hasMessageContaining("failed earlier");
    }
  }

  @Test
  void closeWaitsForARunningWrite() throws IOException {
    MapDbFile file = open();
    Atomic.Long number = number(file);
    AtomicReference<CompletableFuture<Void>> closed = new AtomicReference<>();
    file.write(
        () -> {
          closed.set(BusyStore.close(file::commitAndClose));
          number.set(1);
        });
    closed.get().join();
    assertThatIOException().isThrownBy(file::commit).withMessageContaining("closed");
    try (MapDbFile again = open()) {
      assertThat(again.read(number(again)::get)).isEqualTo(1);
    }
  }

  @Test
  void interruptedThreadCanUseTheFile() throws IOException {
    Thread.currentThread().interrupt();
    try (MapDbFile file = open()) {
      Atomic.Long number = number(file);
      file.write(() -> number.set(1));
      file.commit();
      assertThat(file.read(number::get)).isEqualTo(1);
    } finally {
      assertThat(Thread.interrupted()).as("still interrupted").isTrue();
    }
  }

  @Test
  void fileCannotBeUsedAfterAFailedWrite() throws IOException {
    MapDbFile file = open();
    Atomic.Long number = number(file);
    assertThatIOException()
        .isThrownBy(
            () ->
                file.write(
                    () -> {
                      number.set(7);
                      throw new IllegalAccessError("as MapDB does");
                    }))
        .withMessageContaining("cannot write " + path)
        .withMessageContaining("as MapDB does");
    for (int i = 0; i < 2; i++) {
      assertThatIOException()
          .isThrownBy(file::commit)
          .withMessageContaining("failed earlier and is not used any more");
      assertThatIOException().isThrownBy(() -> file.read(number::get));
    }
    file.commitAndClose();
    try (MapDbFile again = open()) {
      assertThat(again.read(number(again)::get)).as("uncommitted change").isZero();
    }
  }
}
