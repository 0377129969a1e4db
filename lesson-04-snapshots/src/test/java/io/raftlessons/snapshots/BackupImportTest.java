package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.runtime.FileStableStore;
import io.raftlessons.sim.SimDisk;
import io.raftlessons.sim.SimDisk.CrashMode;
import io.raftlessons.sim.SimDisk.CrashPoint;
import io.raftlessons.sim.TestDisk;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.SnapshotMeta;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Crashes the machine at every call to the disk while a backup is imported. */
class BackupImportTest {
  private static final byte[] CONTENT = {1, 2, 3, 4, 5, 6, 7, 8, 9};
  private static final Configuration FIRST = Configurations.ofVoters(List.of("s1"));

  /** A simulated disk. Time advances only when the disk is used. */
  private static final class Machine {
    final TestDisk device;
    final SimDisk disk;

    Machine(long seed) {
      device = TestDisk.withoutPastCrashes(new Random(seed));
      disk = device.disk;
    }

    /** Opens the stores in a new process. An import writes no log. */
    Stores open() throws IOException {
      disk.releaseLocks();
      var inSmallWrites = new FileSnapshotStore.Options("state", 2, 4, 4);
      return new Stores(
          new InmemLogStore(),
          new FileStableStore(disk, "state"),
          FileSnapshotStore.open(disk, () -> 1, inSmallWrites));
    }

    /** Returns whether the import makes so many calls to the disk that it crashes. */
    boolean crashesInImport(int calls, CrashPoint point, CrashMode mode) throws IOException {
      Stores directory = open();
      disk.crashAt(disk.operations() + calls, point);
      try {
        importInto(directory, CONTENT);
        return false;
      } catch (SimDisk.Crash crash) {
        device.crash(mode);
        return true;
      }
    }
  }

  static SnapshotMeta metaOf(byte[] content, long index) {
    SnapshotChecksum checksum = new SnapshotChecksum();
    checksum.update(ByteBuffer.wrap(content));
    return SnapshotMeta.newBuilder()
        .setIndex(index)
        .setTerm(9)
        .setSize(content.length)
        .setChecksum(checksum.value())
        .build();
  }

  private static void importInto(Stores directory, byte[] content) throws IOException {
    new BackupImport(metaOf(content, 100), new ByteArrayInputStream(content))
        .into(directory, FIRST);
  }

  private static void assertHasWholeBackup(Stores directory) throws IOException {
    BackupImport.requireNoneUnfinished(directory, directory.stable().load());
    List<SnapshotMeta> snapshots = directory.snapshots().list();
    assertThat(snapshots).hasSize(1);
    assertThat(directory.stable().load().getGroup())
        .isEqualTo(SnapshotBootstrap.groupId(snapshots.get(0)));
    try (SnapshotSource source = directory.snapshots().open(snapshots.get(0).getId())) {
      assertThat(source.stream().readAllBytes()).isEqualTo(CONTENT);
    }
  }

  @Test
  void importThatCrashedAnywhereCanBeRepeated() throws IOException {
    int crashes = 0;
    for (CrashPoint point : CrashPoint.values()) {
      for (CrashMode mode : CrashMode.values()) {
        for (int call = 1; ; call++) {
          Machine machine = new Machine(call);
          if (!machine.crashesInImport(call, point, mode)) {
            break;
          }
          crashes++;
          importInto(machine.open(), CONTENT);
          machine.device.crash(mode);
          assertHasWholeBackup(machine.open());
        }
      }
    }
    assertThat(crashes).isGreaterThan(50);
  }

  @Test
  void crashInTheMiddleOfTheContentKeepsTheDirectoryFromOpening() throws IOException {
    for (CrashMode mode : CrashMode.values()) {
      Machine machine = new Machine(1);
      assertThat(machine.crashesInImport(18, CrashPoint.values()[0], mode)).isTrue();

      Stores directory = machine.open();

      assertThat(directory.hasState()).isFalse();
      assertThatThrownBy(
              () -> BackupImport.requireNoneUnfinished(directory, directory.stable().load()))
          .hasMessageContaining("has not finished");
    }
  }

  @Test
  void importOfVersion015CanBeRepeatedAndGetsNoGroupId() throws IOException {
    Machine machine = new Machine(1);
    SnapshotMeta released =
        metaOf(CONTENT, 100).toBuilder()
            .setId("9-100-imported")
            .setConfiguration(FIRST)
            .setConfigurationIndex(100)
            .build();
    try (SnapshotSink sink = machine.open().snapshots().create(released)) {
      sink.write(CONTENT);
      sink.publish();
    }

    importInto(machine.open(), CONTENT);

    assertThat(machine.open().snapshots().list()).containsExactly(released);
    assertThat(machine.open().stable().load().getGroup()).isZero();
  }

  @Test
  void backupsGetTheSameGroupIdIfTheyEndWithTheSameEntry() {
    SnapshotMeta backup = metaOf(CONTENT, 100).toBuilder().setTime(5_000).build();
    SnapshotMeta ofOtherReplica = metaOf(new byte[] {1}, 100).toBuilder().setTime(5_000).build();
    SnapshotMeta ofOtherGroup = ofOtherReplica.toBuilder().setTime(5_001).build();

    assertThat(SnapshotBootstrap.groupId(backup))
        .isEqualTo(SnapshotBootstrap.groupId(ofOtherReplica))
        .isNotEqualTo(SnapshotBootstrap.groupId(ofOtherGroup));
  }

  @Test
  void anotherBackupDoesNotReplaceAnImportedOne() throws IOException {
    Machine machine = new Machine(1);
    importInto(machine.open(), CONTENT);

    assertThatThrownBy(() -> importInto(machine.open(), new byte[] {1}))
        .hasMessageContaining("already has the state");

    assertHasWholeBackup(machine.open());
  }
}
