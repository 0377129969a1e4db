package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RealDiskTest extends DiskContract {
  @TempDir Path directory;

  @Override
  protected Disk newDisk() throws IOException {
    return new RealDisk(directory.resolve("made/by/the/disk"));
  }

  @Test
  void filesAreBelowTheRoot() throws IOException {
    RealDisk disk = new RealDisk(directory.resolve("root"));
    disk.createDirectories("a");
    try (Disk.File file = disk.open("a/f")) {
      file.writeAt(0, ByteBuffer.wrap(new byte[] {1, 2, 3}));
      file.sync();
    }
    disk.syncDirectory("a");
    assertThat(Files.readAllBytes(directory.resolve("root/a/f"))).containsExactly(1, 2, 3);
  }

  /** A state machine may leave its thread interrupted. Java would then close each file. */
  @Test
  void interruptedThreadCanUseFiles() throws IOException {
    Thread.currentThread().interrupt();
    try {
      Disk disk = newDisk();
      disk.createDirectories("d");
      try (Disk.File file = disk.open("d/f")) {
        file.writeAt(0, ByteBuffer.wrap(new byte[] {1, 2, 3}));
        file.truncate(2);
        file.truncate(4);
        file.sync();
        ByteBuffer content = ByteBuffer.allocate(5);
        assertThat(file.read(0, content)).isEqualTo(4).isEqualTo((int) file.size());
        assertThat(content.array()).containsExactly(1, 2, 0, 0, 0);
      }
      disk.rename("d/f", "d/g");
      disk.syncDirectory("d");
      disk.lock("d/lock").close();
      assertThat(disk.list("d")).containsExactly("g", "lock");
    } finally {
      assertThat(Thread.interrupted()).as("still interrupted").isTrue();
    }
  }

  @Test
  void reopenedDiskHasTheSameFiles() throws IOException {
    Path root = directory.resolve("root");
    new RealDisk(root).open("f").close();
    assertThat(new RealDisk(root).list("")).containsExactly("f");
  }
}
