package io.raftlessons.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One commit of an {@link AtomicFile}, stored at the start of the redo file. The record consists of
 * its length, a CRC32C of the rest, the new size of the file, and the changes.
 */
record RedoRecord(long fileSize, List<Change> changes) {
  private static final int CRC_AT = 4;
  private static final int BODY_AT = 8;
  private static final int HEADER_BYTES = 16;
  private static final int CHANGE_HEADER_BYTES = 12;

  /** How many of the overwritten bytes a change keeps, to recognize the file that it belongs to. */
  private static final int SAMPLE_BYTES = 128;

  /** New bytes for a position in the file, with a sample of the bytes that they overwrite. */
  @SuppressWarnings("ArrayRecordComponent") // Changes are never compared.
  record Change(long position, byte[] before, byte[] after) {
    /** Returns the smallest change between two different versions of a block. */
    static Change between(long position, byte[] before, byte[] after) {
      int from = Arrays.mismatch(before, after);
      int to = after.length;
      while (before[to - 1] == after[to - 1]) {
        to--;
      }
      return new Change(
          position + from,
          Arrays.copyOfRange(before, from, Math.min(to, from + SAMPLE_BYTES)),
          Arrays.copyOfRange(after, from, to));
    }

    /** Returns whether a crash during this change can leave these bytes at its position. */
    boolean explains(byte[] found) {
      for (int i = 0; i < before.length; i++) {
        if (found[i] != before[i] && found[i] != after[i]) {
          return false;
        }
      }
      return true;
    }
  }

  /** Writes and syncs this record. */
  void writeTo(Disk.File redo) throws IOException {
    int length = HEADER_BYTES;
    for (Change change : changes) {
      length =
          Math.addExact(length, CHANGE_HEADER_BYTES + change.before.length + change.after.length);
    }
    ByteBuffer bytes = ByteBuffer.allocate(length).putInt(length).putInt(0).putLong(fileSize);
    for (Change change : changes) {
      bytes.putLong(change.position).putInt(change.after.length);
      bytes.put(change.before).put(change.after);
    }
    redo.writeAt(0, bytes.putInt(CRC_AT, crc(bytes)).flip());
    redo.sync();
  }

  /** Returns the record, or null if it is erased or torn. A torn record was never applied. */
  static @Nullable RedoRecord readFrom(Disk.File redo) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(Integer.BYTES);
    redo.read(0, header);
    int length = header.getInt(0);
    if (length < HEADER_BYTES || length > redo.size()) {
      return null;
    }
    ByteBuffer bytes = ByteBuffer.allocate(length);
    redo.read(0, bytes);
    if (bytes.getInt(CRC_AT) != crc(bytes)) {
      return null;
    }
    long fileSize = bytes.position(BODY_AT).getLong();
    List<Change> changes = new ArrayList<>();
    while (bytes.hasRemaining()) {
      long position = bytes.getLong();
      byte[] after = new byte[bytes.getInt()];
      byte[] before = new byte[Math.min(after.length, SAMPLE_BYTES)];
      bytes.get(before).get(after);
      changes.add(new Change(position, before, after));
    }
    return new RedoRecord(fileSize, changes);
  }

  /** Erases an applied record. No sync is needed, because applying a record twice does no harm. */
  static void erase(Disk.File redo) throws IOException {
    redo.writeAt(0, ByteBuffer.allocate(BODY_AT));
  }

  private static int crc(ByteBuffer record) {
    CRC32C crc = new CRC32C();
    crc.update(record.array(), BODY_AT, record.capacity() - BODY_AT);
    return (int) crc.getValue();
  }
}
