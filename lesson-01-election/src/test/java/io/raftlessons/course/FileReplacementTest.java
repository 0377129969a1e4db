package io.raftlessons.course;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.runtime.ChildJvm;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the tests need links and a POSIX shell")
class FileReplacementTest {
  private static final String WORK = "a week of work";

  @TempDir Path directory;
  private Path file;
  private Path link;

  /** Replaces the given file by a megabyte of text. */
  static final class LargeWrite {
    public static void main(String[] args) throws IOException {
      Path file = Path.of(args[0]);
      TextFile.read(file).write(file, "x".repeat(1 << 20));
    }
  }

  @BeforeEach
  void writeStudentsFile() throws IOException {
    file = Files.writeString(directory.resolve("MyRaft.java"), WORK);
    link = directory.resolve("link");
  }

  @Test
  void writeWithoutRoomLeavesTheOldContentAndNoDraft() throws Exception {
    ProcessBuilder java = new ChildJvm().running(LargeWrite.class, file.toString());
    java.command().addAll(0, List.of("sh", "-c", "ulimit -f 256; exec \"$@\"", "sh"));
    Process process = java.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);

    assertThat(process.waitFor()).as(output).isEqualTo(1);
    assertThat(file).hasSize(WORK.length()).hasContent(WORK);
    assertThat(output).contains("FileSystemException: " + file);
    assertThat(directory.toFile().list()).containsExactly("MyRaft.java");
  }

  @Test
  void fileIsOverwrittenIfTheRenameIsRefused() throws IOException {
    // Only root can mount a file. The system also refuses to rename a directory onto a file.
    Path draft = Files.createDirectory(directory.resolve("draft"));
    FileReplacement.renameOrOverwrite(draft, file, "new".getBytes(UTF_8));

    assertThat(file).hasContent("new");
  }

  @Test
  void fileIsOverwrittenIfASharedFolderRefusesToCopyItsAttributes() throws IOException {
    Object inode = Files.getAttribute(file, "fileKey");
    FileReplacement.writeThroughDraft(
        file,
        "new".getBytes(UTF_8),
        (from, to) -> {
          Files.copy(from, to);
          throw new FileSystemException(to.toString(), null, "Operation not permitted");
        });

    assertThat(file).hasContent("new");
    assertThat(Files.getAttribute(file, "fileKey")).isEqualTo(inode);
    assertThat(directory.toFile().list()).containsExactly("MyRaft.java");
  }

  @Test
  void symbolicLinkAndPermissionsStay() throws IOException {
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxrw----"));
    TextFile.writeString(Files.createSymbolicLink(link, file.getFileName()), "new");

    assertThat(link).isSymbolicLink();
    assertThat(file).hasContent("new");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rwxrw----");
  }

  @Test
  void symbolicLinkToADeletedFileCreatesThatFile() throws IOException {
    Files.delete(file);
    TextFile.writeString(Files.createSymbolicLink(link, file.getFileName()), "new");

    assertThat(file).hasContent("new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"short", "much longer than the old content"})
  void hardLinkGetsTheNewContent(String text) throws IOException {
    Files.createLink(link, file);
    TextFile.writeString(file, text);

    assertThat(link).hasContent(text);
    assertThat(directory.toFile().list()).containsExactlyInAnyOrder("MyRaft.java", "link");
  }
}
