package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftlessons.sim.FaultTable;
import io.raftlessons.sim.TestDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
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
