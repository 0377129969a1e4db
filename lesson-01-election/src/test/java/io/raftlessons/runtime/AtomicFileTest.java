package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftlessons.sim.FaultTable;
import io.raftlessons.sim.TestDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AtomicFileTest {
  /** The content starts here, so that it spans two blocks. */
  private static final int START = 3800;

  @Test
  @Tag("slow")
  void commitIsAtomicUnderEveryFault() throws IOException {
    FaultTable table = new FaultTable(AtomicFile.class, RedoRecord.class);
    CommitFaults.checkWithFaultyRecovery(AtomicFileTest::open, table);
    table.demandAll();
  }

  @Test
  void staleRedoRecordIsRefusedAndOverwritesNothing() throws IOException {
    TestDisk test = new TestDisk(1);
    RedoRecord.Change change = RedoRecord.Change.between(0, new byte[] {1}, new byte[] {2});
    new RedoRecord(1, List.of(change)).writeTo(test.disk.open("data.redo"));
    test.disk.open("data").writeAt(0, ByteBuffer.wrap(new byte[] {3}));
    assertThatIOException()
        .isThrownBy(new AtomicFile(test.disk, "data")::recover)
        .withMessageContaining("data does not match the unfinished commit");
    assertThat(test.content("data")).containsExactly(3);
  }

  @Test
  void readsSeeEveryWriteInAFileThatIsLargerThanTheCache() throws IOException {
    TestDisk test = new TestDisk(1);
    Random random = new Random(1);
    byte[] expected = new byte[1_500_000];
    try (AtomicFile file = new AtomicFile(test.disk, "data")) {
      file.recover();
      file.growTo(expected.length);
      for (int step = 1; step <= 500; step++) {
        byte[] bytes = new byte[random.nextInt(9_000)];
        random.nextBytes(bytes);
        int from = random.nextInt(expected.length - 10_000);
        System.arraycopy(bytes, 0, expected, from, bytes.length);
        file.write(from, bytes);
        if (step % 50 == 0) {
          file.commit();
        }
        assertThat(file.read(from, 10_000))
            .isEqualTo(Arrays.copyOfRange(expected, from, from + 10_000));
      }
    }
    assertThat(Arrays.mismatch(test.content("data"), expected)).isEqualTo(-1);
  }

  private static long open(Disk disk, boolean commitNext) throws IOException {
    try (AtomicFile file = new AtomicFile(disk, "data")) {
      int version = 0;
      if (file.recover()) {
        byte[] found = file.read(START, (int) file.size() - START);
        version = found[0];
        assertThat(Arrays.mismatch(found, content(version))).as("first wrong byte").isEqualTo(-1);
      }
      if (commitNext) {
        file.write(START, content(version + 1));
        file.commit();
      }
      return version;
    }
  }

  private static byte[] content(int version) {
    byte[] bytes = new byte[600 * version];
    Arrays.fill(bytes, (byte) version);
    return bytes;
  }
}
