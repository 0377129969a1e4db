package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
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

  @Test
  void uncachedFileKeepsWritesOfAnySizeAtAnyPosition() throws IOException {
    int[] sizes = {40, 200_001, 7, 128 << 10, 4_752, 256 << 10, 5 << 20, 300_000, 1};
    byte[] expected = new byte[Arrays.stream(sizes).sum()];
    new Random(1).nextBytes(expected);
    RealDisk disk = new RealDisk(directory);
    try (Disk.File file = disk.openUncached("new")) {
      disk.rename("new", "named");
      int end = 0;
      for (int size : sizes) {
        ByteBuffer source = ByteBuffer.wrap(expected, end, size);
        file.writeAt(end, source);
        file.sync();
        end += size;
        assertThat(source.hasRemaining()).isFalse();
        assertThat(file.size()).isEqualTo(end);
      }
      // The read fills the cache, whose pages must not hide the next write.
      ByteBuffer content = ByteBuffer.allocate(end);
      file.read(0, content);
      assertThat(Arrays.mismatch(content.array(), expected)).isEqualTo(-1);
      Arrays.fill(expected, 5, 500_005, (byte) 9);
      file.writeAt(5, ByteBuffer.wrap(expected, 5, 500_000));
    }
    assertThat(Arrays.mismatch(Files.readAllBytes(directory.resolve("named")), expected))
        .isEqualTo(-1);
  }

  @Test
  void uncachedFileTakesLargeWritesAfterTheEndOfItsAppends() throws IOException {
    byte[] content = new byte[1 << 17];
    new Random(1).nextBytes(content);
    int half = content.length / 2;
    try (Disk.File file = new RealDisk(directory).openUncached("f")) {
      file.writeAt(0, ByteBuffer.wrap(content, 0, half));
      file.endAppends();
      file.writeAt(half, ByteBuffer.wrap(content, half, half));
    }
    assertThat(directory.resolve("f")).hasBinaryContent(content);
  }

  @Test
  void uncachedFileUsesDirectIoOnlyOnExt4AndXfs() throws IOException {
    FileStore store = Files.getFileStore(directory);
    boolean supported = store.type().matches("ext4|xfs") && store.getBlockSize() == 4096;
    try (Disk.File file = new RealDisk(directory).openUncached("f")) {
      assertThat(file instanceof UncachedFile)
          .as("direct I/O on " + store.type())
          .isEqualTo(supported);
    }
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

  @Test
  void desktopFilesAreNotListedAndDoNotKeepTheirDirectory() throws IOException {
    RealDisk disk = new RealDisk(directory);
    Files.createFile(Files.createDirectories(directory.resolve("a/.AppleDouble")).resolve("f"));
    Files.createFile(directory.resolve("a/Thumbs.db"));
    assertThat(disk.list("a")).isEmpty();
    assertThat(disk.listDirectories("a")).isEmpty();
    disk.deleteDirectory("a");
    assertThat(directory.resolve("a")).doesNotExist();
  }
}
