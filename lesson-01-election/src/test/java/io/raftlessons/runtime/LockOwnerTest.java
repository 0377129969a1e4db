package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Uses an owner that has lost its lock and never renews it: a shell that has the file open. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows does not drop locks")
class LockOwnerTest {
  @TempDir Path directory;
  private Path file;
  private Process owner;
  private String line;

  @BeforeEach
  void startOwner() throws IOException {
    file = Files.createFile(directory.resolve("lock"));
    owner =
        new ProcessBuilder("sh", "-c", "exec 3< \"$0\"; echo open; read end", file.toString())
            .start();
    assertThat(owner.inputReader().readLine()).isEqualTo("open");
    line = LockOwner.line(owner.toHandle(), file);
    Files.writeString(file, line);
  }

  @AfterEach
  void killOwner() throws InterruptedException {
    owner.destroyForcibly().waitFor();
  }

  @Test
  void ownerWithoutALockIsRespectedUntilItEnds() throws Exception {
    assertThatIOException()
        .isThrownBy(() -> lockAndRelease(file))
        .withMessageContainingAll("in use by another process", "(process " + owner.pid() + ")");
    killOwner();
    lockAndRelease(file);
  }

  @Test
  void copyOfTheFileHasNoOwner() throws IOException {
    lockAndRelease(Files.copy(file, directory.resolve("copy")));
  }

  /** After a crash or a reboot, any process may have the id that the file names. */
  @Test
  void processWithAReusedIdIsNoOwner() throws IOException {
    Path other = directory.resolve("other");
    for (long id : List.of(owner.pid(), ProcessHandle.current().pid(), 1L, 1L << 40)) {
      Files.writeString(other, id + " 2020-01-01T00:00:00Z (dev=1,ino=2)\n");
      lockAndRelease(other);
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux lists threads in /proc")
  void threadOfThisProcessWithAReusedIdIsNoOwner() throws IOException {
    Path thread = Path.of("/proc/thread-self").toRealPath().getFileName();
    lockAndRelease(Files.writeString(file, thread + " 2020-01-01T00:00:00Z (dev=1,ino=2)\n"));
  }

  @Test
  void damagedFileHasNoOwner() throws IOException {
    lockAndRelease(Files.write(file, new byte[] {0, -1, 0, 10}));
  }

  /** Checks the comparison that systems without {@code /proc} use. */
  @Test
  void lineDescribesOnlyItsRunningProcessAndItsOwnFile() throws Exception {
    Path copy = Files.copy(file, directory.resolve("copy"));
    assertThat(LockOwner.isDescribedBy(line, owner.pid(), file)).isTrue();
    assertThat(LockOwner.isDescribedBy(line.replace(" 2", " 1"), owner.pid(), file)).isFalse();
    assertThat(LockOwner.isDescribedBy(line, owner.pid(), copy)).isFalse();
    killOwner();
    assertThat(LockOwner.isDescribedBy(line, owner.pid(), file)).isFalse();
  }

  /** Fails unless the file can be locked, and names this process while it is locked. */
  private static void lockAndRelease(Path file) throws IOException {
    Closeable lock = ProcessLock.take(file);
    try (lock) {
      assertThat(file).content().startsWith(ProcessHandle.current().pid() + " ");
    }
  }
}
