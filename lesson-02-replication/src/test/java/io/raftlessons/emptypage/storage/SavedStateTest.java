package io.raftlessons.emptypage.storage;

import static io.raftlessons.emptypage.RaftServer.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.compiler.MutantLoader;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.testrun.TestRun;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.snapshotfile.PlainSnapshotFile;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.MapDbVolume;
import io.raftlessons.sim.SimDisk;
import io.raftlessons.sim.TestDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mapdb.DB;

@Tag("slow")
class SavedStateTest {
  private record Both(Snapshot snapshot, Saved saved) {}

  private static final Both FIRST = both(0, 0, 0, NOBODY);
  private static final Both OLD = both(1, 1, 1, 0, "1:b", "1:c", "1:d");
  private static final Both COMPACTED = both(3, 1, 1, 0, "1:d");

  private final PowerCuts cuts = new PowerCuts("The snapshot and the log do not fit", 3);

  @Test
  void crashDuringTheFirstStartLeavesANewServer() throws IOException {
    cuts.afterEachOperation(
        disk -> {}, disk -> run(disk), disk -> assertThat(run(disk)).isEqualTo(FIRST));
  }

  @Test
  void crashDuringCompactionKeepsTheLaterEntries() throws IOException {
    cuts.afterEachOperation(
        disk -> run(disk, OLD),
        disk -> run(disk, COMPACTED),
        disk -> assertThat(run(disk)).isIn(OLD, COMPACTED));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 9})
  void installedSnapshotNeverMeetsAConflictingLogOrAnOlderTerm(int index) throws IOException {
    Both onlyTerm = both(1, 1, 2, NOBODY, "1:b", "1:c", "1:d");
    Both installed = both(index, 2, 2, NOBODY);
    cuts.afterEachOperation(
        disk -> run(disk, OLD),
        disk -> run(disk, installed),
        disk -> assertThat(run(disk)).isIn(OLD, onlyTerm, installed));
  }

  @Test
  void powerCutAfterAKillBeforeTheSyncOfTheDirectoryLosesNothing() throws IOException {
    TestDisk other = new TestDisk(1);
    run(other.disk, COMPACTED);
    Both appended = both(3, 1, 1, 0, "1:d", "1:e");
    cuts.afterEachOperation(
        disk -> run(disk, OLD),
        disk -> {
          // The database opens first, so that its own syncs do not make the rename durable.
          Storage storage = new PlainStorage(MapDbVolume.open(disk, "raft.db"));
          try (Disk.File file = disk.open("unfinished")) {
            file.writeAt(0, ByteBuffer.wrap(other.content("snapshot")));
            file.sync();
          }
          disk.rename("unfinished", "snapshot");
          new SavedState(storage, new PlainSnapshotFile(disk))
              .save(appended.saved(), appended.snapshot());
        },
        disk -> assertThat(run(disk)).isIn(OLD, COMPACTED, appended));
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft.db", "snapshot"})
  void damagedOrMissingFileStopsEveryStart(String name) throws IOException {
    SimDisk disk = new TestDisk(1).disk;
    run(disk, OLD);
    assertThat(run(disk)).isEqualTo(OLD);
    try (Disk.File file = disk.open(name)) {
      file.truncate(file.size() / 2);
    }
    assertThatIOException().isThrownBy(() -> run(disk)).withMessageContaining("damaged");
    disk.delete(name);
    assertThatIOException().isThrownBy(() -> run(disk)).withMessageContaining("missing");
    assertThatIOException().isThrownBy(() -> run(disk)).withMessageContaining("missing");
  }

  @ParameterizedTest(name = "{1}")
  @CsvFileSource(resources = "/emptypage/saved-state-bugs.txt", delimiterString = " | ")
  void bugInSavedStateFailsItsTest(String test, String find, String replace) throws IOException {
    String source =
        Files.readString(OwnClass.STORAGE.solutionFile().resolveSibling("SavedState.java"));
    assertThat(source).containsOnlyOnce(find);
    try (MutantCompiler compiler = new MutantCompiler()) {
      var classes =
          compiler.compile(
              Map.of("SavedState.java", source.replace(find, replace)), IllegalStateException::new);
      ClassLoader loader = new MutantLoader(classes, getClass().getClassLoader());
      assertThat(TestRun.of("emptypage.storage.SavedStateTest#" + test, loader).grade().why())
          .containsAnyOf("do not fit", "to raise a throwable");
    }
  }

  /** Starts a server, saves the states, and returns the state with which the server stops. */
  private static Both run(Disk disk, Both... saves) throws IOException {
    try (DB db = MapDbVolume.open(disk, "raft.db")) {
      SavedState state = new SavedState(new PlainStorage(db), new PlainSnapshotFile(disk));
      for (Both next : saves) {
        state.save(next.saved(), next.snapshot());
      }
      return new Both(state.snapshot(), state.saved());
    }
  }

  private static Both both(int index, int snapshotTerm, int term, int vote, String... log) {
    Snapshot snapshot =
        new Snapshot(index, snapshotTerm, Set.of(0, 1, 2 + index % 4), "雪\n".repeat(index));
    return new Both(snapshot, StorageTest.state(term, vote, log).saved());
  }
}
