package io.raftlessons.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A small file that is replaced as a whole and whose header reveals damage. The file consists of a
 * magic number, the format version, the length, a CRC32C of everything else, and the payload. All
 * numbers are big-endian and have 4 bytes. The header is the same in every version, and the version
 * is only trusted if the checksum matches: a flipped bit in it is damage, not a newer release.
 *
 * <p>To replace the file, this class writes a temporary file and renames it. So after a crash the
 * file has either the old or the new content.
 */
final class CheckedFile {
  /**
   * The largest payload in bytes. A greater length in the header is damage, and nothing is
   * allocated for it.
   */
  static final int MAX_PAYLOAD = 1 << 16;

  private static final int VERSION_AT = 4;
  private static final int LENGTH_AT = 8;
  private static final int CRC_AT = 12;
  private static final int HEADER = 16;

  private final Disk disk;
  private final String directory;
  private final String name;
  private final String temporary;
  private final int magic;
  private final int version;

  CheckedFile(Disk disk, String directory, String leaf, int magic, int version) {
    this.disk = disk;
    this.directory = directory;
    this.name = DiskNames.in(directory, leaf);
    this.temporary = name + ".tmp";
    this.magic = magic;
    this.version = version;
  }

  String name() {
    return name;
  }

  /**
   * Removes the temporary file that a crash during {@link #write} may have left. Syncs the
   * directory, because a killed process may have renamed the file without a sync, and the caller
   * relies on what it reads.
   */
  void recover() throws IOException {
    disk.delete(temporary);
    disk.syncDirectory(directory);
  }

  /** Replaces the payload. The new payload is durable when this method returns. */
  void write(byte[] payload) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(frame(payload, magic, version));
    try (Disk.File file = disk.open(temporary)) {
      file.truncate(0);
      file.writeAt(0, bytes);
      file.sync();
    }
    disk.rename(temporary, name);
    disk.syncDirectory(directory);
  }

  /**
   * Returns the payload, or null if the file does not exist.
   *
   * @throws IOException if the file is damaged or has another version; the message says where and
   *     why
   */
  byte @Nullable [] read() throws IOException {
    if (!disk.exists(name)) {
      return null;
    }
    try (Disk.File file = disk.open(name)) {
      long size = file.size();
      if (size > HEADER + MAX_PAYLOAD) {
        throw damaged(name, LENGTH_AT, "the file has " + size + " bytes, too many");
      }
      ByteBuffer bytes = ByteBuffer.allocate((int) size);
      if (file.read(0, bytes) < size) {
        throw new IOException(name + " became shorter while it was read");
      }
      return payload(name, bytes.array(), magic, version);
    }
  }

  static byte[] frame(byte[] payload, int magic, int version) {
    if (payload.length > MAX_PAYLOAD) {
      throw new IllegalArgumentException("payload of " + payload.length + " bytes");
    }
    byte[] bytes =
        ByteBuffer.allocate(HEADER + payload.length)
            .putInt(magic)
            .putInt(version)
            .putInt(payload.length)
            .putInt(0)
            .put(payload)
            .array();
    ByteBuffer.wrap(bytes).putInt(CRC_AT, crc(bytes));
    return bytes;
  }

  static byte[] payload(String name, byte[] bytes, int magic, int version) throws IOException {
    if (bytes.length < HEADER) {
      throw damaged(name, bytes.length, "it ends inside the header");
    }
    ByteBuffer header = ByteBuffer.wrap(bytes);
    if (header.getInt(0) != magic) {
      throw damaged(name, 0, "it does not start with the magic number of this kind of file");
    }
    int length = header.getInt(LENGTH_AT);
    if (length != bytes.length - HEADER) {
      throw damaged(
          name,
          LENGTH_AT,
          "length " + length + ", but " + (bytes.length - HEADER) + " bytes follow");
    }
    if (header.getInt(CRC_AT) != crc(bytes)) {
      throw damaged(name, CRC_AT, "the checksum does not match");
    }
    if (header.getInt(VERSION_AT) != version) {
      throw new UnknownFormatException(name, header.getInt(VERSION_AT), version);
    }
    byte[] payload = new byte[length];
    header.get(HEADER, payload);
    return payload;
  }

  static IOException damaged(String name, long offset, String reason) {
    return new IOException(
        name + " is damaged at byte " + offset + ": " + reason + ". " + RepairAdvice.TEXT);
  }

  private static int crc(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, CRC_AT);
    crc.update(bytes, HEADER, bytes.length - HEADER);
    return (int) crc.getValue();
  }
}
