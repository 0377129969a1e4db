package io.raftlessons.emptypage.snapshotfile;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlessons.course.lab.OwnClassTests;
import io.raftlessons.course.steps.InStep;
import io.raftlessons.course.testrun.Failure;
import io.raftlessons.emptypage.storage.DiskErrors;
import io.raftlessons.emptypage.storage.PowerCuts;
import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.RealDisk;
import io.raftlessons.sim.ProbedDisk;
import io.raftlessons.sim.SimDisk;
import io.raftlessons.sim.SimDisk.CrashMode;
import io.raftlessons.sim.TestDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The tests of chapter 10. {@code ./lab snapshot-file} runs them on your class. */
@TestMethodOrder(OrderAnnotation.class)
class SnapshotFileTest {
  private static final String OLD = "the old state";
  private static final String NEW = "the new state, which is longer";

  private final TestDisk machine = new TestDisk(1);

  /** How often the latest write has run {@code shortenLog}. */
  private final AtomicInteger shortened = new AtomicInteger();

  @Test
  @Order(1)
  @InStep(
      number = 1,
      check = "A new server reads. Then it writes long and short snapshots, with restarts.",
      expected = "read returns nothing at first, and then the newest one. shortenLog runs once.")
  void realFileKeepsTheNewestSnapshot(@TempDir Path directory) throws IOException {
    Disk disk = new RealDisk(directory);
    disk.open("log").close();
    assertThatCode(() -> assertThat(read(disk)).isEmpty())
        .as("A new server cannot start")
        .doesNotThrowAnyException();
    for (String state : List.of(NEW, OLD, "", "\0\nÿ".repeat(100_000))) {
      write(disk, state);
      String harm = "A restart loses or changes a state of " + state.length() + " bytes";
      assertReads(open(disk), state, harm);
      assertThat(shortened).as("The log grows forever unless shortenLog runs once").hasValue(1);
    }
    assertThat(disk.list("")).as("The file of the log is deleted").contains("log");
    assertThat(disk.list("")).as("Old snapshots fill the disk").hasSizeLessThan(5);
  }

  @Test
  @Order(2)
  @InStep(
      number = 1,
      check = "One object of your class writes three snapshots. The last two are equal.",
      expected = "Each write runs shortenLog once, and read returns the newest snapshot.")
  void oneObjectWritesSeveralSnapshots() throws IOException {
    String harm = "No server can restart: a field keeps data of an earlier call";
    write(machine.disk, OLD);
    SnapshotFile file = open(machine.disk);
    assertReads(file, OLD, harm);
    for (String state : List.of(NEW, OLD, OLD)) {
      write(file, state);
      assertReads(open(machine.disk), state, harm);
      assertReads(file, state, "read() returns an older snapshot from a field");
      assertThat(shortened).as("The log grows forever unless shortenLog runs once").hasValue(1);
    }
  }

  @Test
  @Order(3)
  @InStep(
      number = 1,
      check = "A server writes ten snapshots.",
      expected = "Each write closes the files that it opens.")
  void writeClosesItsFiles() throws IOException {
    ProbedDisk disk = new ProbedDisk(machine.disk, machine.faults);
    SnapshotFile file = open(disk);
    for (int i = 0; i < 10; i++) {
      write(file, "state " + i);
    }
    assertThat(disk.openFiles())
        .as("The server runs out of file descriptors. Open files after 10 writes")
        .isLessThan(5);
  }

  @Test
  @Order(4)
  @InStep(
      number = 1,
      check = "shortenLog throws an exception.",
      expected = "write throws too (rule 3).")
  void failureOfShortenLogIsReported() throws IOException {
    SnapshotFile file = open(machine.disk);
    Runnable failing =
        () -> {
          throw new UncheckedIOException(new IOException("the log cannot be saved"));
        };
    assertThatCode(() -> file.write(new byte[1], failing))
        .withFailMessage(
            "The server relies on an unsaved log. If shortenLog throws, write() must too")
        .isInstanceOf(Exception.class);
  }

  @Test
  @Order(5)
  @InStep(
      number = 1,
      check = "The disk reports an error during a read.",
      expected = "read throws, or returns the snapshot (rule 4).")
  void failedReadIsReported() throws IOException {
    new DiskErrors("A disk error passes for a missing snapshot. read() must throw")
        .inEachOperation(
            disk -> {
              write(disk, OLD);
              return () -> assertThat(read(disk)).contains(OLD);
            });
  }

  @Test
  @Order(6)
  @InStep(
      number = 2,
      check = "One byte of the file changes, or the file loses its end.",
      expected = "read throws an IOException (rule 4).")
  void changedOrTruncatedFileIsReported() throws IOException {
    write(machine.disk, NEW);
    assertThat(machine.disk.list("")).as("No snapshot is in the disk's root").isNotEmpty();
    for (String name : machine.disk.list("")) {
      byte[] intact = machine.content(name);
      for (int i = 0; i < intact.length; i++) {
        byte[] changed = intact.clone();
        changed[i] ^= (byte) 0x80;
        assertReported(name, changed, "a changed byte at position " + i);
        assertReported(name, Arrays.copyOf(intact, i), "only its first " + i + " bytes");
      }
      overwrite(name, intact);
    }
  }

  @Test
  @Order(7)
  @InStep(
      number = 2,
      check = "One byte changes in a snapshot of 200,000 bytes.",
      expected = "read throws an IOException, because the checksum covers all bytes (rule 4).")
  void damageInALargeSnapshotIsReported() throws IOException {
    byte[] snapshot = new byte[200_000];
    new Random(1).nextBytes(snapshot);
    open(machine.disk).write(snapshot, () -> {});
    for (String name : machine.disk.list("")) {
      byte[] intact = machine.content(name);
      for (int i = 50_000; i < intact.length; i += 50_000) {
        byte[] changed = intact.clone();
        changed[i]++;
        assertReported(name, changed, "a changed byte at position " + i);
      }
      overwrite(name, intact);
    }
  }

  @Test
  @Order(8)
  @InStep(
      number = 3,
      check = "The power fails while a server replaces its snapshot.",
      expected = "read returns the old snapshot or the new one (rules 1 and 2).")
  void crashDuringAWriteLeavesTheOldSnapshotOrTheNewOne() throws IOException {
    new PowerCuts("A crash destroys the only snapshot", 50)
        .afterEachOperation(
            disk -> write(disk, OLD),
            disk -> write(disk, NEW),
            disk -> assertThat(read(disk)).get().isIn(OLD, NEW));
  }

  @Test
  @Order(9)
  @InStep(
      number = 3,
      check = "The power fails while a server replaces its snapshot.",
      expected = "If shortenLog has run, read returns the new snapshot (rules 2 and 3).")
  void logIsShortenedOnlyWhenTheSnapshotIsDurable() throws IOException {
    new PowerCuts("Entries are in neither the log nor the snapshot", 50)
        .afterEachOperation(
            disk -> write(disk, OLD),
            disk -> write(disk, NEW),
            disk -> {
              if (shortened.get() > 0) {
                assertThat(read(disk)).contains(NEW);
              }
            });
  }

  @Test
  @Order(10)
  @InStep(
      number = 3,
      check = "A new server writes its first snapshot. Then the power fails.",
      expected = "read returns that snapshot (rule 2).")
  void firstSnapshotSurvivesAPowerCut() throws IOException {
    write(machine.disk, NEW);
    machine.crash(CrashMode.DROP_ALL);
    assertReads(open(machine.disk), NEW, "A power cut loses the first snapshot of a server");
  }

  @Test
  @Order(11)
  @InStep(
      number = 3,
      check = "One object of your class writes two snapshots. Then the power fails.",
      expected = "read returns the second snapshot (rule 2).")
  void laterSnapshotOfOneObjectSurvivesAPowerCut() throws IOException {
    SnapshotFile file = open(machine.disk);
    write(file, OLD);
    write(file, NEW);
    machine.crash(CrashMode.DROP_ALL);
    assertReads(open(machine.disk), NEW, "A power cut loses the second snapshot of a server");
  }

  @Test
  @Order(12)
  @InStep(
      number = 3,
      check = "The power fails during a write. The server restarts, and writes fewer bytes.",
      expected = "The restart succeeds, and read then returns the short snapshot (rule 1).")
  void leftoversOfACrashDoNoHarm() throws IOException {
    new PowerCuts("An unfinished write spoils the restart or the next snapshot", 50)
        .afterEachOperation(
            disk -> {},
            disk -> write(disk, NEW),
            disk -> {
              assertThat(read(disk)).isIn(Optional.empty(), Optional.of(NEW));
              write(disk, "short");
              assertThat(read(disk)).contains("short");
            });
  }

  @Test
  @Order(13)
  @InStep(
      number = 3,
      check = "Ten times, a server is killed during a write, restarts, and writes again.",
      expected = "The files of the unfinished writes are reused or deleted (rule 1).")
  void leftoversOfManyCrashesDoNotFillTheDisk() throws IOException {
    boolean finished = false;
    for (int operation = 1; !finished; operation++) {
      for (int crash = 0; crash < 10; crash++) {
        finished = finishesWriteBefore(operation);
        SnapshotFile restarted = open(machine.disk);
        restarted.read();
        write(restarted, OLD);
      }
      List<String> files = machine.disk.list("");
      assertThat(files)
          .withFailMessage("Each crash leaves a file, so the disk fills up: %s", files)
          .hasSizeLessThan(5);
    }
  }

  @Test
  @Order(14)
  @InStep(
      number = 3,
      check = "The disk reports an error during a write.",
      expected = "write throws and keeps the log, unless the new snapshot is durable (rule 3).")
  void failedWriteIsReportedAndKeepsTheLog() throws IOException {
    new DiskErrors("The server relies on a snapshot although the write has failed")
        .inEachOperation(
            disk -> {
              SnapshotFile file = open(disk);
              write(file, OLD);
              return () -> write(file, NEW);
            },
            (disk, hasThrown) -> {
              if (!hasThrown) {
                assertReads(open(disk), NEW, "write() returns, but a power cut loses the snapshot");
              } else if (shortened.get() > 0) {
                assertReads(open(disk), NEW, "shortenLog runs, but a power cut loses the snapshot");
              } else {
                assertThat(read(disk)).get().isIn(OLD, NEW);
              }
            });
  }

  /**
   * Writes a snapshot, and kills the server before a disk operation unless the write ends first.
   */
  private boolean finishesWriteBefore(int operation) throws IOException {
    SnapshotFile file = open(machine.disk);
    file.read();
    machine.disk.crashAt(machine.disk.operations() + operation, SimDisk.CrashPoint.BEFORE);
    try {
      write(file, NEW);
      return true;
    } catch (SimDisk.Crash killed) {
      return false;
    } finally {
      machine.crash(CrashMode.KEEP_ALL);
    }
  }

  private static void assertReads(SnapshotFile file, String expected, String harm) {
    try {
      assertThat(read(file)).withFailMessage(harm).contains(expected);
    } catch (IOException | RuntimeException e) {
      throw new AssertionError(harm + ". read() throws\n" + new Failure(e).text(Map.of()), e);
    }
  }

  private void assertReported(String name, byte[] content, String damage) throws IOException {
    overwrite(name, content);
    Throwable thrown = catchThrowable(() -> read(machine.disk));
    String instead =
        thrown instanceof RuntimeException
            ? ", but throws\n" + new Failure(thrown).text(Map.of())
            : "";
    assertThat(thrown)
        .withFailMessage(
            "Damage is not reported, so a replica may start from a wrong state."
                + " read() must throw an IOException for a file with %s%s",
            damage, instead)
        .isInstanceOf(IOException.class);
  }

  private void overwrite(String name, byte[] content) throws IOException {
    try (Disk.File file = machine.disk.open(name)) {
      file.truncate(0);
      file.writeAt(0, ByteBuffer.wrap(content));
    }
  }

  private void write(Disk disk, String state) throws IOException {
    write(open(disk), state);
  }

  private void write(SnapshotFile file, String state) throws IOException {
    shortened.set(0);
    file.write(state.getBytes(ISO_8859_1), shortened::incrementAndGet);
  }

  private static Optional<String> read(Disk disk) throws IOException {
    return read(open(disk));
  }

  private static Optional<String> read(SnapshotFile file) throws IOException {
    return file.read().map(bytes -> new String(bytes, ISO_8859_1));
  }

  private static SnapshotFile open(Disk disk) throws IOException {
    return OwnClassTests.create(SnapshotFile.class, PlainSnapshotFile.class, disk);
  }
}
