package io.raftlessons.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.ConfigException;
import io.raftlessons.membership.Configurations;
import io.raftlessons.snapshots.MetaJson;
import io.raftlessons.snapshots.SnapshotChecksum;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFileTest {
  private static final ClusterIdentity CLUSTER = ClusterIdentity.create("a-cluster");

  @TempDir Path directory;

  private final byte[] content = content(300);

  private static byte[] content(int size) {
    byte[] content = new byte[size];
    new Random(1).nextBytes(content);
    return content;
  }

  private static SnapshotMeta meta(byte[] content) {
    SnapshotChecksum checksum = new SnapshotChecksum();
    checksum.update(ByteBuffer.wrap(content));
    return SnapshotMeta.newBuilder()
        .setId("3-120-1764")
        .setIndex(120)
        .setTerm(3)
        .setTime(1764)
        .setConfiguration(Configurations.ofVoters(List.of("node-1", "node-2")))
        .setConfigurationIndex(7)
        .setSize(content.length)
        .setChecksum(checksum.value())
        .build();
  }

  private Path file() {
    return directory.resolve("backup.zip");
  }

  private void write(SnapshotMeta meta, byte[] content) throws IOException {
    BackupFile.create(file(), part -> writeTo(part, meta, content));
  }

  private static void writeTo(Path part, SnapshotMeta meta, byte[] content) throws IOException {
    try (OutputStream out = Files.newOutputStream(part)) {
      BackupWriter writer = new BackupWriter(out, CLUSTER, MetaJson.encode(meta));
      int half = content.length / 2;
      writer.write(ByteBuffer.wrap(content, 0, half));
      writer.write(ByteBuffer.wrap(content, half, content.length - half));
      writer.finish();
    }
  }

  @Test
  void writtenBackupIsReadUnchanged() throws IOException {
    byte[] large = content(1 << 20);
    write(meta(large), large);
    try (BackupFile backup = BackupFile.open(file())) {
      assertThat(backup.cluster()).isEqualTo(CLUSTER);
      assertThat(backup.meta()).isEqualTo(meta(large));
      for (int again = 0; again < 2; again++) {
        assertThat(backup.stream().readAllBytes()).isEqualTo(large);
      }
    }
    assertThat(Files.list(directory)).containsExactly(file());
  }

  @Test
  void existingFileIsNotOverwritten() throws IOException {
    Files.writeString(file(), "precious");
    assertThatThrownBy(() -> write(meta(content), content))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThat(Files.readString(file())).isEqualTo("precious");
    assertThat(Files.list(directory)).containsExactly(file());
  }

  @Test
  void fileThatAppearsDuringTheBackupIsNotOverwritten() throws IOException {
    assertThatThrownBy(
            () ->
                BackupFile.create(
                    file(),
                    part -> {
                      writeTo(part, meta(content), content);
                      Files.writeString(file(), "precious");
                    }))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThat(Files.readString(file())).isEqualTo("precious");
    assertThat(Files.list(directory)).containsExactly(file());
  }

  /** The leader may stop in the middle of the snapshot, or send something else. */
  @Test
  void wrongOrIncompleteSnapshotLeavesNoFile() throws IOException {
    byte[] shorter = Arrays.copyOf(content, 200);
    byte[] longer = Arrays.copyOf(content, 301);
    byte[] other = content.clone();
    other[17] ^= 1;
    for (byte[] sent : List.of(shorter, longer, other)) {
      assertThatThrownBy(() -> write(meta(content), sent))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("snapshot 3-120-1764 has 300");
      assertThat(Files.list(directory)).isEmpty();
    }
  }

  @Test
  void damagedBackupIsRefused() throws IOException {
    write(meta(content), content);
    byte[] whole = Files.readAllBytes(file());
    int refused = 0;
    for (int at = 0; at < whole.length; at++) {
      byte[] damaged = whole.clone();
      damaged[at] ^= (byte) 0x55;
      refused += isRefused(damaged) ? 1 : 0;
      assertThat(isRefused(Arrays.copyOf(whole, at))).as("cut at %s", at).isTrue();
    }
    // Other changed bytes do no harm: they are times, flags and similar fields of the ZIP format.
    assertThat(refused).isGreaterThan(whole.length / 2);
  }

  /**
   * Returns whether the file is refused. If the file is accepted, checks that its content is
   * unchanged.
   */
  private boolean isRefused(byte[] bytes) throws IOException {
    Files.write(file(), bytes);
    try (BackupFile backup = BackupFile.open(file())) {
      assertThat(backup.cluster()).isEqualTo(CLUSTER);
      assertThat(backup.meta()).isEqualTo(meta(content));
      assertThat(backup.stream().readAllBytes()).isEqualTo(content);
      return false;
    } catch (IOException | ConfigException e) {
      assertThat(e).hasMessageContaining("backup.zip");
      return true;
    }
  }
}
