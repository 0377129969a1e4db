package io.raftlessons.emptypage.snapshotfile;

import io.raftlessons.runtime.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Our solution of chapter 10. The file holds a header of length and checksum, then the bytes. */
public record PlainSnapshotFile(Disk disk) implements SnapshotFile {
  private static final String NAME = "snapshot";
  private static final String TEMPORARY = "snapshot.tmp";
  private static final int HEADER_BYTES = 8;

  @Override
  public Optional<byte[]> read() throws IOException {
    if (!disk.exists(NAME)) {
      return Optional.empty();
    }
    try (Disk.File file = disk.open(NAME)) {
      ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
      byte[] snapshot = new byte[Math.toIntExact(file.size() - file.read(0, header))];
      file.read(HEADER_BYTES, ByteBuffer.wrap(snapshot));
      if (!header.flip().equals(headerOf(snapshot))) {
        throw new IOException("the file " + NAME + " is damaged: its length or checksum is wrong");
      }
      return Optional.of(snapshot);
    }
  }

  @Override
  public void write(byte[] snapshot, Runnable shortenLog) throws IOException {
    try (Disk.File file = disk.open(TEMPORARY)) {
      file.truncate(0); // A crash may have left a longer file.
      file.writeAt(0, headerOf(snapshot));
      file.writeAt(HEADER_BYTES, ByteBuffer.wrap(snapshot));
      file.sync(); // Otherwise the new name could reach the disk before the content.
    }
    disk.rename(TEMPORARY, NAME);
    disk.syncDirectory(""); // Otherwise a power cut could undo the rename.
    shortenLog.run();
  }

  private static ByteBuffer headerOf(byte[] snapshot) {
    CRC32C crc = new CRC32C();
    crc.update(snapshot);
    int checksum = (int) crc.getValue();
    return ByteBuffer.allocate(HEADER_BYTES).putInt(snapshot.length).putInt(checksum).flip();
  }
}
