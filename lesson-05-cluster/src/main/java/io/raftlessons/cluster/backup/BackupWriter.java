package io.raftlessons.cluster.backup;

import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.snapshots.MetaJson;
import io.raftlessons.snapshots.SnapshotChecksum;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Writes a backup: a ZIP file with {@code cluster.json}, {@code meta.json} and {@code state.bin}.
 * {@link BackupFile} refuses a file that ends before {@link #finish}. Not thread-safe.
 */
public final class BackupWriter {
  static final String STATE = "state.bin";
  static final String META = "meta.json";

  private final SnapshotMeta meta;
  private final SnapshotChecksum checksum = new SnapshotChecksum();
  private final ZipOutputStream zip;
  private long written;

  /**
   * Begins the backup.
   *
   * @param cluster identity of the cluster that is backed up
   * @param metaJson the snapshot's metadata in the format of {@link MetaJson}
   * @throws IOException if the metadata is damaged, or the backup cannot be written
   */
  public BackupWriter(OutputStream out, ClusterIdentity cluster, byte[] metaJson)
      throws IOException {
    meta = parse("the snapshot's " + META, metaJson);
    zip = new ZipOutputStream(out);
    zip.setLevel(Deflater.BEST_SPEED);
    // The state has the same format with and without partitions, so the file names none.
    put(ClusterIdentity.FILE, cluster.withPartitions(0).json().getBytes(StandardCharsets.UTF_8));
    put(META, metaJson);
    zip.putNextEntry(new ZipEntry(STATE));
  }

  static SnapshotMeta parse(String name, byte[] metaJson) throws IOException {
    try {
      return MetaJson.decode(name, metaJson);
    } catch (MetaJson.BrokenException e) {
      throw new IOException(name + " is damaged: " + Reasons.of(e), e);
    }
  }

  private void put(String name, byte[] content) throws IOException {
    zip.putNextEntry(new ZipEntry(name));
    zip.write(content);
    zip.closeEntry();
  }

  public void write(ByteBuffer bytes) throws IOException {
    written += bytes.remaining();
    checksum.update(bytes.duplicate());
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(copy);
    zip.write(copy);
  }

  /**
   * Completes the backup.
   *
   * @throws IOException if the written bytes do not match the snapshot's size and checksum, or if
   *     the backup cannot be written
   */
  public void finish() throws IOException {
    long sum = checksum.value();
    if (written != meta.getSize() || sum != meta.getChecksum()) {
      throw new IOException(
          String.format(
              Locale.ROOT,
              "received %d bytes with checksum %016x, but snapshot %s has %d bytes with checksum %016x",
              written,
              sum,
              meta.getId(),
              meta.getSize(),
              meta.getChecksum()));
    }
    zip.closeEntry();
    zip.finish();
    zip.flush();
  }
}
