package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.wire.HardState;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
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
        .allSatisfy(entry -> assertThat(modeOf(entry)).as("%s", entry).endsWith("---"));
  }

  @Test
  void existingEntriesLoseOnlyThePermissionsOfOthers() throws IOException {
    startServerIn(directory);
    Files.createFile(directory.resolve("state/never-opened"));
    List<Path> ours = entries();
    Path foreign = Files.createFile(directory.resolve("notes.txt"));
    for (Path entry : entries()) {
      setMode(entry, "rwxr-xr-x");
    }
    Files.setAttribute(directory.resolve("state"), "unix:mode", 02755);

    startServerIn(directory);

    assertThat(ours).allSatisfy(entry -> assertThat(modeOf(entry)).isEqualTo("rwxr-x---"));
    assertThat((int) Files.getAttribute(directory.resolve("state"), "unix:mode") & 07777)
        .isEqualTo(02750);
    assertThat(modeOf(foreign)).isEqualTo("rwxr-xr-x");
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
