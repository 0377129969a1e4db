package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.wire.HardState;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no permission bits")
class PrivateFilesTest {
  @TempDir Path directory;

  @Test
  void newDataDirectoryIsOnlyForItsOwnerAndItsNewParentIsAsUsual() throws IOException {
    Path data = directory.resolve("parent/data");
    startServerIn(data);
    assertThat(modeOf(data)).isEqualTo("rwx------");
    assertThat(modeOf(data.getParent()))
        .isEqualTo(modeOf(Files.createDirectory(directory.resolve("usual"))));
  }

  @Test
  void newEntriesOfGivenDirectoryAreHiddenAndItStaysAsItIs() throws IOException {
    setMode(directory, "rwxrwxrwx");
    startServerIn(directory);
    assertThat(modeOf(directory)).isEqualTo("rwxrwxrwx");
    assertThat(entries())
        .hasSize(5)
        .allSatisfy(entry -> assertThat(modeOf(entry)).as("%s", entry).endsWith("------"));
  }

  @Test
  void existingEntriesKeepOnlyThePermissionsOfTheirOwner() throws IOException {
    startServerIn(directory);
    Files.createFile(directory.resolve("state/never-opened"));
    List<Path> ours = entries();
    Path foreign = Files.createFile(directory.resolve("notes.txt"));
    for (Path entry : entries()) {
      setMode(entry, "rwxr-xr-x");
    }

    startServerIn(directory);

    assertThat(ours).allSatisfy(entry -> assertThat(modeOf(entry)).isEqualTo("rwx------"));
    assertThat(modeOf(foreign)).isEqualTo("rwxr-xr-x");
  }

  @Test
  void groupOfSetgidDirectoryGetsAllNewEntries() throws IOException {
    Files.setAttribute(directory, "unix:mode", 02775);

    startServerIn(directory.resolve("data"));
    PrivateFiles.createFile(PrivateFiles.createDirectory(directory.resolve("a")).resolve("b"));
    PrivateFiles.createSubdirectory(directory.resolve("c/d"));
    new MapDbStableStore(directory.resolve("stable.db")).close();

    assertThat(entries()).allSatisfy(ExpectedModes::assertShared);
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux reveals the umask")
  void existingEntriesFollowTheSetgidBitOfTheDataDirectoryAndKeepTheirInodes() throws IOException {
    startServerIn(directory);
    Path file = PrivateFiles.createFile(directory.resolve("state/never-opened"));
    Object inode = Files.getAttribute(file, "unix:ino");

    Files.setAttribute(directory, "unix:mode", 02750);
    startServerIn(directory);
    assertThat(entries()).allSatisfy(ExpectedModes::assertShared);

    Files.setAttribute(directory, "unix:mode", 0750);
    startServerIn(directory);
    assertThat(entries()).allSatisfy(ExpectedModes::assertPrivate);
    assertThat(Files.getAttribute(file, "unix:ino")).isEqualTo(inode);
  }

  @Test
  @EnabledIfSystemProperty(named = "user.name", matches = "root", disabledReason = "needs chgrp")
  void existingEntriesMoveToTheGroupOfTheSetgidDirectory() throws IOException {
    startServerIn(directory);
    Files.setAttribute(directory, "unix:gid", 5000);
    Files.setAttribute(directory, "unix:mode", 02755);

    startServerIn(directory);

    assertThat(entries())
        .allSatisfy(entry -> assertThat(Files.getAttribute(entry, "unix:gid")).isEqualTo(5000));
  }

  @Test
  void entriesOfClosedDirectoryAreDeniedAndNotMissing() throws Throwable {
    startServerIn(directory);
    Disk disk = new RealDisk(directory);
    List<ThrowingCallable> calls =
        List.of(
            () -> disk.exists("state/hard-state"),
            () -> disk.list("state"),
            () -> disk.listDirectories("state"),
            () -> disk.open("state/hard-state"),
            () -> new RealDisk(directory.resolve("state/below")));
    ClosedDirectory.check(
        directory.resolve("state"),
        () ->
            assertThat(calls)
                .allSatisfy(
                    call ->
                        assertThatThrownBy(call)
                            .isInstanceOf(AccessDeniedException.class)
                            .hasMessageEndingWith("permission denied")));
  }

  @Test
  void targetsOfLinksKeepTheirPermissions(@TempDir Path elsewhere) throws IOException {
    Path file = Files.createFile(elsewhere.resolve("file"));
    setMode(file, "rw-r--r--");
    setMode(elsewhere, "rwxr-xr-x");
    Files.createSymbolicLink(directory.resolve("to-directory"), elsewhere);
    Files.createSymbolicLink(directory.resolve("to-file"), file);

    PrivateFiles.hide(directory);
    new RealDisk(directory).createDirectories("to-directory");

    assertThat(modeOf(elsewhere)).isEqualTo("rwxr-xr-x");
    assertThat(modeOf(file)).isEqualTo("rw-r--r--");
  }

  @Test
  void storeInSingleFileIsOnlyForItsOwner() throws IOException {
    setMode(directory, "rwxr-xr-x");
    new MapDbStableStore(directory.resolve("stable.db")).close();
    assertThat(modeOf(directory.resolve("stable.db"))).isEqualTo("rw-------");
    assertThat(modeOf(directory.resolve("stable.db.redo"))).isEqualTo("rw-------");
    assertThat(modeOf(directory)).isEqualTo("rwxr-xr-x");
  }

  @Test
  void newDirectoryAndFileAreOnlyForTheirOwnerAndReplaceNothing() throws IOException {
    Path backup = PrivateFiles.createDirectory(directory.resolve("backup"));
    Path content = PrivateFiles.createFile(backup.resolve("content"));
    assertThat(modeOf(backup)).isEqualTo("rwx------");
    assertThat(modeOf(content)).isEqualTo("rw-------");
    assertThatThrownBy(() -> PrivateFiles.createDirectory(backup))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThatThrownBy(() -> PrivateFiles.createFile(content))
        .isInstanceOf(FileAlreadyExistsException.class);
  }

  @Test
  void fileSystemWithoutModesFailsNothing() throws IOException {
    try (FileSystem zip =
        FileSystems.newFileSystem(directory.resolve("a.zip"), Map.of("create", "true"))) {
      Path data = PrivateFiles.createDirectories(zip.getPath("/parent/data"));
      Path file = PrivateFiles.createFile(data.resolve("file"));
      PrivateFiles.hide(data);
      assertThat(file).exists();
    }
  }

  private static void startServerIn(Path data) throws IOException {
    try (DataDirectory opened = DataDirectory.open(new RealDisk(data), "", 1, "s1")) {
      FileStableStore stable = new FileStableStore(opened.disk(), "state");
      if (stable.load().getCurrentTerm() == 0) {
        stable.save(HardState.newBuilder().setCurrentTerm(1).build());
      }
      stable.close();
    }
  }

  private List<Path> entries() throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.skip(1).toList();
    }
  }

  private static String modeOf(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  private static void setMode(Path path, String mode) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
  }
}
