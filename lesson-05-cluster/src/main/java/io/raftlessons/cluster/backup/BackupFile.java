package io.raftlessons.cluster.backup;

import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.runtime.PortableFiles;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.snapshots.SnapshotChecksum;
import io.raftlessons.snapshots.SnapshotSource;
import io.raftlessons.wire.SnapshotMeta;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads a backup that {@link BackupWriter} wrote, after verifying all of it. Not thread-safe. */
public final class BackupFile implements SnapshotSource {
  /** Maximum bytes of a JSON file. A larger one is damaged, and must not be read into memory. */
  private static final int MAX_TEXT_BYTES = 1 << 20;

  private static final int BUFFER_BYTES = 64 << 10;
  private static final Logger LOG = LoggerFactory.getLogger(BackupFile.class);

  private final Path file;
  private final ZipFile zip;
  private final ClusterIdentity cluster;
  private final SnapshotMeta meta;

  /** Writes the content of a backup to a file that does not exist yet. */
  public interface Content {
    void writeTo(Path file) throws IOException;
  }

  /**
   * Creates a backup, and returns the metadata of its snapshot. The file gets its name only after
   * it is complete, verified and durable.
   *
   * @throws java.nio.file.FileAlreadyExistsException if a file with this name exists
   * @throws IOException if the content is damaged, or the file cannot be written
   */
  public static SnapshotMeta create(Path name, Content content) throws IOException {
    Path file = name.toAbsolutePath();
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    Files.deleteIfExists(temporary);
    // Find out now whether the directory is writable, before the cluster takes a snapshot in vain.
    Files.delete(Files.createFile(temporary));
    try {
      content.writeTo(temporary);
      SnapshotMeta meta;
      // Windows cannot rename the file until it is closed.
      try (BackupFile backup = open(temporary)) {
        meta = backup.meta();
      }
      PortableFiles.syncFile(temporary);
      // Not a hard link: USB disks and shared folders often have none.
      Files.move(temporary, file);
      syncIfPossible(file.resolveSibling(""));
      return meta;
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /** Some shared folders cannot sync a directory. The backup is complete there, too. */
  private static void syncIfPossible(Path directory) {
    try {
      PortableFiles.syncDirectory(directory);
    } catch (IOException e) {
      LOG.debug("could not sync the directory of a backup", e);
    }
  }

  /**
   * Opens a backup and verifies all of its content.
   *
   * @throws IOException if the file cannot be read, is no backup, or is damaged; the message says
   *     which
   */
  public static BackupFile open(Path file) throws IOException {
    ZipFile zip;
    try {
      Files.newInputStream(file).close(); // Its exceptions have types, unlike those of ZipFile.
      zip = new ZipFile(file.toFile());
    } catch (NoSuchFileException e) {
      throw new IOException("there is no file " + file, e);
    } catch (ZipException | EOFException e) {
      throw new IOException(file + " is not a backup, or is damaged: " + Reasons.of(e), e);
    }
    try {
      BackupFile backup = new BackupFile(file, zip);
      backup.verify();
      return backup;
    } catch (ZipException | EOFException e) {
      zip.close();
      throw new IOException(file + " is damaged: " + Reasons.of(e), e);
    } catch (IOException | RuntimeException e) {
      zip.close();
      throw e;
    }
  }

  private BackupFile(Path file, ZipFile zip) throws IOException {
    this.file = file;
    this.zip = zip;
    cluster = ClusterIdentity.parse(file + ": " + ClusterIdentity.FILE, text(ClusterIdentity.FILE));
    meta = BackupWriter.parse(file + ": " + BackupWriter.META, text(BackupWriter.META));
  }

  private byte[] text(String name) throws IOException {
    ZipEntry entry = entry(name);
    try (InputStream in = zip.getInputStream(entry)) {
      byte[] bytes = in.readNBytes(MAX_TEXT_BYTES + 1);
      CRC32 crc = new CRC32(); // ZipFile does not verify checksums.
      crc.update(bytes);
      if (bytes.length > MAX_TEXT_BYTES || crc.getValue() != entry.getCrc()) {
        throw new ZipException("its " + name + " has the wrong size or checksum");
      }
      return bytes;
    }
  }

  private ZipEntry entry(String name) throws IOException {
    ZipEntry entry = zip.getEntry(name);
    if (entry == null) {
      throw new IOException(file + " is not a backup: there is no " + name + " in it");
    }
    return entry;
  }

  private void verify() throws IOException {
    SnapshotChecksum checksum = new SnapshotChecksum();
    long size = 0;
    byte[] buffer = new byte[BUFFER_BYTES];
    try (InputStream in = stream()) {
      for (int n = in.read(buffer); n >= 0 && size <= meta.getSize(); n = in.read(buffer)) {
        checksum.update(ByteBuffer.wrap(buffer, 0, n));
        size += n;
      }
    }
    if (size != meta.getSize() || checksum.value() != meta.getChecksum()) {
      throw new IOException(file + " is damaged: the snapshot has the wrong size or checksum");
    }
  }

  public ClusterIdentity cluster() {
    return cluster;
  }

  public long index() {
    return meta.getIndex();
  }

  @Override
  public SnapshotMeta meta() {
    return meta;
  }

  @Override
  public InputStream stream() throws IOException {
    return zip.getInputStream(entry(BackupWriter.STATE));
  }

  @Override
  public void close() throws IOException {
    zip.close();
  }
}
