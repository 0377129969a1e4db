package io.raftlessons.snapshots;

import static java.nio.file.StandardOpenOption.SYNC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.membership.ReadLevel;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.PortableFiles;
import io.raftlessons.runtime.PrivateFiles;
import io.raftlessons.wire.SnapshotMeta;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link RaftBuilder#openFromBackup}. docs/embed/backups.md shows parts of this class. */
@Timeout(120)
class OpenFromBackupTest {
  /** The content of a snapshot of a {@link RaftBuilderTest.Count} that has reached 7. */
  private static final byte[] SEVEN = {7};

  private static final SnapshotMeta META = BackupImportTest.metaOf(SEVEN, 5_000_000_000L);

  private final Path root;
  @AutoClose private final TcpGroup group;

  OpenFromBackupTest(@TempDir Path root) {
    this.root = root;
    group = new TcpGroup(root.resolve("new"));
  }

  private static void saveBackup(Raft raft, Path backup, Duration timeout) throws IOException {
    // Without this read, a server that lags or is cut off would save a stale state.
    raft.read(ReadLevel.LINEARIZABLE, () -> true, timeout).join();
    PrivateFiles.createDirectory(backup);
    try (SnapshotSource source = raft.openSnapshot(raft.snapshot().join().getId()).join();
        OutputStream content =
            Files.newOutputStream(PrivateFiles.createFile(backup.resolve("content")), SYNC)) {
      source.stream().transferTo(content);
      // The meta comes last, so that an interrupted backup has none.
      Files.write(
          PrivateFiles.createFile(backup.resolve("meta")), source.meta().toByteArray(), SYNC);
    }
    PortableFiles.syncDirectory(backup);
    PortableFiles.syncDirectory(backup.toAbsolutePath().getParent());
  }

  private static Raft foundGroup(
      RaftBuilder builder, Path directory, StateMachine machine, Path backup) throws IOException {
    SnapshotMeta meta = SnapshotMeta.parseFrom(Files.readAllBytes(backup.resolve("meta")));
    try (InputStream content = Files.newInputStream(backup.resolve("content"))) {
      return builder.openFromBackup(directory, machine, meta, content);
    }
  }

  private static TcpGroup.Start from(SnapshotMeta meta, byte[] content) {
    return (builder, directory, machine) ->
        builder.openFromBackup(directory, machine, meta, new ByteArrayInputStream(content));
  }

  @Test
  @Tag("slow")
  void backupOfRecoveredGroupFoundsGroupThatGrowsAndRestarts() throws IOException {
    Path backup = root.resolve("backup");
    try (TcpGroup old = new TcpGroup(root.resolve("old"))) {
      old.create("s1");
      old.write(2);
      old.stop("s1");
      old.builder("s1").recover(old.directory("s1"), old.voters("s1"));
      old.start("s1");
      old.write(1);
      saveBackup(old.leader(), backup, TcpGroup.SOON);
    }

    group.start(
        "s1", (builder, directory, machine) -> foundGroup(builder, directory, machine, backup));
    group.add("s2");
    group.add("s3");
    group.write(1);
    group.close();
    List<String> ids = List.of("s1", "s2", "s3");
    for (String id : ids) {
      group.start(id);
    }

    assertThat(ids).map(group::count).containsOnly(4);
  }

  @Test
  @Tag("slow")
  void membersOfFirstConfigurationStartWithTheBackupOrEmpty() throws IOException {
    for (String id : List.of("s1", "s2")) {
      group.start(
          id,
          (builder, directory, machine) ->
              from(META, SEVEN)
                  .with(builder.bootstrap(group.voters("s1", "s2", "s3")), directory, machine));
    }
    group.start("s3");

    assertThat(List.of("s1", "s2", "s3")).map(group::count).containsOnly(7);
  }

  @Test
  void restoreNamesTheCallThatAcceptsAnOldGroupsBackup() throws IOException {
    group.create("young");
    assertThatThrownBy(
            group.leader().restore(META, new ByteArrayInputStream(SEVEN), Duration.ZERO)::join)
        .hasMessageContainingAll("nothing was restored", "RaftBuilder.openFromBackup");
    group.stop("young");

    group.start("s1", from(META, SEVEN));

    assertThat(group.leader().apply(new byte[0]).join().index()).isGreaterThan(META.getIndex());
    assertThat(group.count("s1")).isEqualTo(8);
  }

  /** Follows step 3 of "Compare two sides" in docs/embed/members.md. */
  @Test
  void stateOfMemberCanBeReadWithoutItsGroup() throws IOException {
    group.start(
        "s1",
        (builder, directory, machine) ->
            from(META, SEVEN)
                .with(builder.bootstrap(group.voters("s1", "s2")), directory, machine));
    group.stop("s1");
    RaftBuilder offline = Raft.builder(RaftConfig.defaults("s1"));
    RaftBuilderTest.Count machine = new RaftBuilderTest.Count();

    offline.recover(group.directory("s1"), group.voters("s1"));

    try (Raft raft = offline.open(group.directory("s1"), machine)) {
      int count = raft.read(ReadLevel.LINEARIZABLE, () -> machine.count, TcpGroup.SOON).join();
      assertThat(count).isEqualTo(7);
    }
  }

  @Test
  void metaWithOnlySizeAndChecksumIsEnough() throws IOException {
    group.start("s1", from(META.toBuilder().clearIndex().clearTerm().build(), SEVEN));
    assertThat(group.count("s1")).isEqualTo(7);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void damagedBackupIsRefusedAndNoEmptyGroupTakesItsPlace(int length) throws IOException {
    assertThatThrownBy(() -> group.start("s1", from(META, new byte[length])))
        .hasMessageContaining("does not match its meta");
    assertThatThrownBy(() -> group.create("s1")).hasMessageContaining("Call openFromBackup again");

    group.start("s1", from(META, SEVEN));

    assertThat(group.count("s1")).isEqualTo(7);
  }

  @Test
  void importThatVersion019HasLeftUnfinishedBlocksEachOpen() throws IOException {
    Files.createDirectories(group.directory("s1"));
    Files.createFile(group.directory("s1").resolve("unfinished-import"));
    for (int start = 0; start < 2; start++) {
      assertThatThrownBy(() -> group.create("s1")).hasMessageContaining("has not finished");
    }

    group.start("s1", from(META, SEVEN));
    group.stop("s1");

    group.start("s1");
    assertThat(group.count("s1")).isEqualTo(7);
  }

  @Test
  void directoryOfGroupThatHasRunIsRefusedAndKeepsItsWrites() throws IOException {
    group.start("s1", from(META, SEVEN));
    group.write(1);
    group.stop("s1");

    assertThatThrownBy(() -> group.start("s1", from(META, SEVEN)))
        .hasMessageContaining("already has the state of a group");

    group.start("s1");
    assertThat(group.count("s1")).isEqualTo(8);
  }

  @Test
  @Tag("slow")
  void backupRightAfterARestartHasAllWritesAndOverwritesNoOtherBackup() throws IOException {
    Path backup = root.resolve("backup");
    group.create("old");
    group.write(1);
    group.leader().snapshot().join();
    group.write(2);
    group.stop("old");
    Raft restarted = group.start("old");
    saveBackup(restarted, backup, TcpGroup.SOON);
    group.write(1);
    assertThatThrownBy(() -> saveBackup(restarted, backup, TcpGroup.SOON))
        .isInstanceOf(IOException.class);

    group.start(
        "s1", (builder, directory, machine) -> foundGroup(builder, directory, machine, backup));
    assertThat(group.count("s1")).isEqualTo(3);
  }

  @Test
  @Tag("slow")
  void serverWithoutAQuorumOrWithoutDataSavesNoBackup() throws IOException {
    Path backup = root.resolve("backup");
    group.create("s1", "s2");
    Raft leader = group.leader();
    group.stop(leader.id().equals("s1") ? "s2" : "s1");

    for (Raft raft : List.of(leader, group.start("empty"))) {
      assertThatThrownBy(() -> saveBackup(raft, backup, Duration.ofMillis(100)))
          .hasCauseInstanceOf(TimeoutException.class);
    }
    assertThat(backup).doesNotExist();
  }
}
