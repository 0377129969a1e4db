package io.raftlessons.emptypage.snapshotfile;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.raftlessons.course.lab.OwnClassTests;
import io.raftlessons.emptypage.storage.PowerCuts;
import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.RealDisk;
import io.raftlessons.sim.TestDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tests of chapter 10. {@code ./lab snapshot-file} runs them on your class. */
class SnapshotFileTest {
  private static final String OLD = "the old state";
  private static final String NEW = "the new state, which is longer";

  private final TestDisk machine = new TestDisk(1);

  /** How often the latest write has run {@code shortenLog}. */
  private final AtomicInteger shortened = new AtomicInteger();

  @Test
  void realFileKeepsTheNewestSnapshot(@TempDir Path directory) throws IOException {
    Disk disk = new RealDisk(directory);
    disk.open("log").close();
    assertThatCode(() -> assertThat(read(disk)).isEmpty())
        .as("A new server cannot start")
        .doesNotThrowAnyException();
    for (String state : List.of(NEW, OLD, "", "\0\nÿ".repeat(100_000))) {
      write(disk, state);
      assertThat(read(disk))
          .withFailMessage("A restart loses or changes a state of %s bytes", state.length())
          .contains(state);
      assertThat(shortened).as("The log grows forever unless shortenLog runs once").hasValue(1);
    }
    assertThat(disk.list("")).as("The file of the log is deleted").contains("log");
    assertThat(disk.list("")).as("Old snapshots fill the disk").hasSizeLessThan(5);
  }

  @Test
  void crashDuringAWriteLeavesTheOldSnapshotOrTheNewOne() throws IOException {
    new PowerCuts("A crash destroys the only snapshot", 50)
        .afterEachOperation(
            disk -> write(disk, OLD),
            disk -> write(disk, NEW),
            disk -> assertThat(read(disk)).get().isIn(OLD, NEW));
  }

  @Test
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
  void failedSyncIsReportedAndKeepsTheLog() throws IOException {
    SnapshotFile file = open(machine.disk);
    machine.faults.syncErrorProbability = 1;
    assertThatCode(() -> file.write(new byte[1], shortened::incrementAndGet))
        .withFailMessage("The server relies on an unsynced snapshot. write() must throw")
        .isInstanceOf(IOException.class);
    assertThat(shortened).as("Entries are deleted although the write has failed").hasValue(0);
  }

  @Test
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

  private void assertReported(String name, byte[] content, String damage) throws IOException {
    overwrite(name, content);
    assertThatCode(() -> read(machine.disk))
        .withFailMessage(
            "Damage is not reported, so a replica may start from a wrong state."
                + " read() must throw an IOException for a file with %s",
            damage)
        .isInstanceOf(IOException.class);
  }

  private void overwrite(String name, byte[] content) throws IOException {
    try (Disk.File file = machine.disk.open(name)) {
      file.truncate(0);
      file.writeAt(0, ByteBuffer.wrap(content));
    }
  }

  private void write(Disk disk, String state) throws IOException {
    shortened.set(0);
    open(disk).write(state.getBytes(ISO_8859_1), shortened::incrementAndGet);
  }

  private static Optional<String> read(Disk disk) throws IOException {
    return open(disk).read().map(bytes -> new String(bytes, ISO_8859_1));
  }

  private static SnapshotFile open(Disk disk) throws IOException {
    return OwnClassTests.create(SnapshotFile.class, PlainSnapshotFile.class, disk);
  }
}
