package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class RotatingLogTest {
  @TempDir Path directory;

  private Path file() {
    return directory.resolve("node-1.log");
  }

  private List<String> lines(String name) throws IOException {
    return Files.readAllLines(directory.resolve(name));
  }

  @Test
  void fullFileIsRenamedAndTheOldestIsDeleted() throws IOException {
    try (RotatingLog log = new RotatingLog(file(), 12, 2)) {
      for (int i = 1; i <= 7; i++) {
        log.line("line " + i);
      }
    }
    assertThat(lines("node-1.log")).containsExactly("line 7");
    assertThat(lines("node-1.log.1")).containsExactly("line 6");
    assertThat(lines("node-1.log.2")).containsExactly("line 5");
    try (Stream<Path> files = Files.list(directory)) {
      assertThat(files).hasSize(3);
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "files have no modes")
  void otherAccountsCannotReadAnOldOrANewFile() throws IOException {
    Files.createFile(file());
    Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-r--r--"));
    try (RotatingLog log = new RotatingLog(file(), 12, 2)) {
      log.line("line 1");
      log.line("line 2");
    }
    for (String name : List.of("node-1.log", "node-1.log.1")) {
      assertThat(Files.getPosixFilePermissions(directory.resolve(name)))
          .doesNotContain(PosixFilePermission.OTHERS_READ);
    }
  }

  @Test
  void noFileIsLargerThanAllowed() throws IOException {
    try (RotatingLog log = new RotatingLog(file(), 100, 3)) {
      for (int i = 0; i < 1000; i++) {
        log.line("x".repeat(i % 50));
      }
    }
    try (Stream<Path> files = Files.list(directory)) {
      assertThat(files).hasSize(4).allSatisfy(f -> assertThat(Files.size(f)).isBetween(1L, 100L));
    }
  }

  @Test
  void existingFileIsContinuedUpToTheSizeLimit() throws IOException {
    Files.writeString(file(), "0123456789\n");
    try (RotatingLog log = new RotatingLog(file(), 16, 1)) {
      log.line("abc");
      log.line("next");
    }
    assertThat(lines("node-1.log.1")).containsExactly("0123456789", "abc");
    assertThat(lines("node-1.log")).containsExactly("next");
  }

  @Test
  void tooLongLineIsSplit() throws IOException {
    byte[] text = "abcdefgh\r\nij\n\nlast".getBytes(StandardCharsets.UTF_8);
    BoundedLines lines = new BoundedLines(new ByteArrayInputStream(text), 5);
    List<String> read = new ArrayList<>();
    for (String line = lines.next(); line != null; line = lines.next()) {
      read.add(line);
    }
    assertThat(read).containsExactly("abcde", "fgh", "ij", "", "last");
  }
}
