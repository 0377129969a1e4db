package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Lets this process and another one compete for the lock of a directory. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows does not let a program copy a lock")
@Tag("slow")
class ProcessLockTest {
  private static final String IN_USE = "is in use by another process";

  @TempDir Path directory;
  @TempDir Path copy;
  private Process other;

  @BeforeEach
  void startOtherProcess() throws IOException {
    other =
        new ChildJvm("-XX:TieredStopAtLevel=1")
            .running(OtherProcess.class, directory.toString(), copy.toString())
            .redirectErrorStream(true)
            .start();
  }

  @AfterEach
  void killOtherProcess() throws InterruptedException {
    other.destroyForcibly().waitFor();
  }

  @Test
  void storesStayLockedWhenTheirProcessCopiesThemAndTheCopyIsFree() throws Exception {
    assertThat(ask("open stores")).isEqualTo("done");
    assertThat(ask("copy")).isEqualTo("done");
    for (StoreLock.Query<AutoCloseable> store : stores(directory)) {
      assertThatIOException().isThrownBy(store::run).withMessageContaining(IN_USE);
    }
    for (StoreLock.Query<AutoCloseable> store : stores(copy)) {
      store.run().close();
    }
    killOtherProcess();
    for (StoreLock.Query<AutoCloseable> store : stores(directory)) {
      store.run().close();
    }
  }

  @Test
  void processThatIgnoresTheOwnerRefusesAndIsRefused() throws Exception {
    try (FileChannel plain = openLockFile()) {
      assertThat(plain.tryLock()).isNotNull();
      assertThat(ask("lock")).contains(IN_USE);
    }
    assertThat(ask("lock")).isEqualTo("done");
    assertThat(plainLockSucceeds()).isFalse();
    assertThat(ask("copy")).isEqualTo("done");
    await("the renewal of the lock").until(() -> !plainLockSucceeds());
    assertThat(ask("close")).isEqualTo("done");
    assertThat(plainLockSucceeds()).isTrue();
  }

  @Test
  void restoredCopyIsFreeWhileItsFormerOwnerRuns() throws Exception {
    for (String command : List.of("lock", "copy", "close")) {
      assertThat(ask(command)).isEqualTo("done");
    }
    Files.delete(directory.resolve("lock"));
    copy(copy, directory);
    lock(directory).close();
  }

  /** Locks the whole file without reading its owner, and returns whether that has succeeded. */
  private boolean plainLockSucceeds() throws IOException {
    try (FileChannel plain = openLockFile()) {
      return plain.tryLock() != null;
    }
  }

  private FileChannel openLockFile() throws IOException {
    return FileChannel.open(
        directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  private String ask(String command) throws IOException {
    other.outputWriter().append(command).append('\n').flush();
    return other
        .inputReader()
        .lines()
        .filter(line -> line.startsWith(OtherProcess.ANSWER))
        .findFirst()
        .orElseThrow()
        .substring(OtherProcess.ANSWER.length());
  }

  private static Closeable lock(Path directory) throws IOException {
    return new RealDisk(directory).lock("lock");
  }

  private static List<StoreLock.Query<AutoCloseable>> stores(Path directory) {
    return List.of(
        () -> DataDirectory.open(new RealDisk(directory), "", 1, "n1"),
        () -> new FileStableStore(new RealDisk(directory), ""),
        () -> new MapDbStableStore(directory.resolve("vote.mapdb")));
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  /** Runs the commands on its input, and answers each with "done" or with the error. */
  static final class OtherProcess {
    static final String ANSWER = "answer: ";

    public static void main(String[] paths) throws Exception {
      Path directory = Path.of(paths[0]);
      List<AutoCloseable> open = new ArrayList<>();
      var commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String command = commands.readLine(); command != null; command = commands.readLine()) {
        try {
          switch (command) {
            case "lock" -> open.add(lock(directory));
            case "close" -> open.remove(0).close();
            case "copy" -> copy(directory, Path.of(paths[1]));
            case "open stores" -> {
              for (StoreLock.Query<AutoCloseable> store : stores(directory)) {
                open.add(store.run());
              }
            }
            default -> throw new IllegalArgumentException(command);
          }
          System.out.println(ANSWER + "done");
        } catch (IOException e) {
          System.out.println(ANSWER + e.getMessage());
        }
      }
    }
  }
}
