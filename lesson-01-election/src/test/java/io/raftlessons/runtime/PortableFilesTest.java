package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A ZIP file stands in for Windows: it has no permission bits, and cannot open a directory. */
class PortableFilesTest {
  @TempDir Path directory;

  @Test
  void fileSystemWithoutPosixCreatesRenamesAndSyncs() throws IOException {
    try (FileSystem zip = newZip()) {
      Path folder = Files.createDirectory(zip.getPath("folder"));
      PortableFiles.setPermissionsIfPosix(folder, "rwx------");
      PortableFiles.createFile(folder.resolve("new"), "rw-r--r--");
      PortableFiles.rename(folder.resolve("new"), folder.resolve("final"));
      PortableFiles.syncDirectory(folder);
      assertThat(PortableFiles.hasReadBitForOthers(folder.resolve("final"))).isFalse();
      assertThat(folder.resolve("final")).exists();
    }
  }

  @Test
  void secretIsRefusedIfFileSystemCannotHideIt() throws IOException {
    try (FileSystem zip = newZip()) {
      assertThatThrownBy(() -> PortableFiles.createFile(zip.getPath("key"), "rw-------"))
          .hasMessage("key: this file system cannot hide a file from other users");
    }
  }

  @Test
  void syncOnPosixOpensTheDirectory() {
    assertThatThrownBy(() -> PortableFiles.syncDirectory(directory.resolve("missing")))
        .isInstanceOf(NoSuchFileException.class);
  }

  @Test
  void renameIsRetriedUntilTheFileIsFree() throws IOException {
    Queue<IOException> failures =
        new ArrayDeque<>(List.of(new AccessDeniedException("a"), new FileSystemException("a")));
    PortableFiles.retryWhileInUse(failingWith(failures), 2);
    assertThat(failures).isEmpty();
  }

  @Test
  void renameFailsIfTheFileStaysInUse() {
    Queue<IOException> failures =
        new ArrayDeque<>(Collections.nCopies(3, new AccessDeniedException("a")));
    assertThatThrownBy(() -> PortableFiles.retryWhileInUse(failingWith(failures), 2))
        .isInstanceOf(AccessDeniedException.class);
  }

  @Test
  void renameOfMissingFileIsNotRetried() {
    Queue<IOException> failures = new ArrayDeque<>(List.of(new NoSuchFileException("a")));
    assertThatThrownBy(() -> PortableFiles.retryWhileInUse(failingWith(failures), 2))
        .isInstanceOf(NoSuchFileException.class);
  }

  private StoreLock.Query<Path> failingWith(Queue<IOException> failures) {
    return () -> {
      if (!failures.isEmpty()) {
        throw failures.remove();
      }
      return directory;
    };
  }

  private FileSystem newZip() throws IOException {
    return FileSystems.newFileSystem(directory.resolve("files.zip"), Map.of("create", "true"));
  }
}
