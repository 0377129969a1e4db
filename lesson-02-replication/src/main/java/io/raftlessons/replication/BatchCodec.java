package io.raftlessons.replication;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes batches of entries. A batch has a header of 48 bytes, then the entries, each
 * with its length before it, and then zeros up to a multiple of eight. Numbers are big-endian.
 *
 * <pre>
 *  0 magic          4 CRC32C of bytes 8 to 47
 *  8 payload bytes 12 number of entries
 * 16 first index   24 sequence number of the segment
 * 32 end of the previous batch (a position in that batch's segment)
 * 40 CRC32C of the previous batch
 * 44 CRC32C of bytes 8 to 43 and the payload
 * </pre>
 *
 * <p>The header has its own checksum, because its length is used before the payload is checked. Not
 * thread-safe: the encoding buffer is reused.
 */
final class BatchCodec {
  static final int HEADER_BYTES = 48;

  /** Every batch begins at a multiple of this number of bytes. */
  static final int ALIGNMENT = 8;

  /**
   * The largest payload. Larger ones are not written, and a header with a larger length is invalid.
   */
  static final int MAX_PAYLOAD_BYTES = 64 << 20;

  private static final int MAGIC = 0x52464254;
  private static final int CRC_FROM = 8;
  private static final int BATCH_CRC_AT = 44;

  /** Identifies the previous batch by its end and its checksum. */
  record Link(long end, int crc) {
    static final Link NONE = new Link(0, 0);
  }

  /** A batch header whose checksum is correct. */
  record Header(int payloadBytes, int count, long firstIndex, long segment, Link before, int crc) {
    int batchBytes() {
      return HEADER_BYTES + payloadBytes;
    }
  }

  /** The largest buffer that outlives the next batch. A rare large batch must not keep its heap. */
  static final int KEPT_BYTES = 2 << 20;

  private byte[] buffer = new byte[4 << 10];
  private ByteBuffer encoded = ByteBuffer.allocate(0);

  /** Returns the space that an entry takes in a payload, in bytes. */
  static int entryBytes(Entry entry) {
    return Integer.BYTES + entry.getSerializedSize();
  }

  static int batchBytes(int entryBytes) {
    return HEADER_BYTES + padded(entryBytes);
  }

  private static int padded(int bytes) {
    return (bytes + ALIGNMENT - 1) & -ALIGNMENT;
  }

  /**
   * Encodes a batch. After this, {@link #encoded} returns its bytes.
   *
   * @param entryBytes the sum of {@link #entryBytes(Entry)} for all entries
   */
  Header encode(long segment, Link before, long firstIndex, List<Entry> entries, int entryBytes)
      throws IOException {
    int size = batchBytes(entryBytes);
    if (buffer.length < size || buffer.length > Math.max(size, KEPT_BYTES)) {
      buffer = new byte[Math.max(size, (int) Math.min(2L * buffer.length, KEPT_BYTES))];
    }
    ByteBuffer batch = ByteBuffer.wrap(buffer, 0, size);
    batch.putInt(MAGIC).putInt(0).putInt(size - HEADER_BYTES).putInt(entries.size());
    batch.putLong(firstIndex).putLong(segment).putLong(before.end()).putInt(before.crc()).putInt(0);
    int payloadEnd = HEADER_BYTES + entryBytes;
    CodedOutputStream out = CodedOutputStream.newInstance(buffer, HEADER_BYTES, entryBytes);
    for (Entry entry : entries) {
      out.writeFixed32NoTag(Integer.reverseBytes(entry.getSerializedSize()));
      entry.writeTo(out);
    }
    out.checkNoSpaceLeft();
    Arrays.fill(buffer, payloadEnd, size, (byte) 0);
    int crc = batchCrc(buffer, 0, size);
    batch.putInt(BATCH_CRC_AT, crc);
    batch.putInt(Integer.BYTES, headerCrc(buffer, 0));
    encoded = batch.rewind();
    return new Header(size - HEADER_BYTES, entries.size(), firstIndex, segment, before, crc);
  }

  /**
   * Returns the bytes of the last encoded batch. They are valid until the next batch is encoded.
   */
  ByteBuffer encoded() {
    return encoded;
  }

  private static int headerCrc(byte[] bytes, int at) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, at + CRC_FROM, HEADER_BYTES - CRC_FROM);
    return (int) crc.getValue();
  }

  private static int batchCrc(byte[] bytes, int at, int size) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, at + CRC_FROM, BATCH_CRC_AT - CRC_FROM);
    crc.update(bytes, at + HEADER_BYTES, size - HEADER_BYTES);
    return (int) crc.getValue();
  }

  /**
   * Returns the header at this position; null if there is no valid one.
   *
   * @param bytes contains at least {@link #HEADER_BYTES} bytes from {@code at} on
   */
  static @Nullable Header header(byte[] bytes, int at) {
    ByteBuffer in = ByteBuffer.wrap(bytes, at, HEADER_BYTES);
    if (in.getInt() != MAGIC || in.getInt() != headerCrc(bytes, at)) {
      return null;
    }
    int payloadBytes = in.getInt();
    int count = in.getInt();
    long firstIndex = in.getLong();
    Header header =
        new Header(
            payloadBytes,
            count,
            firstIndex,
            in.getLong(),
            new Link(in.getLong(), in.getInt()),
            in.getInt());
    boolean sane =
        payloadBytes >= 0
            && payloadBytes <= MAX_PAYLOAD_BYTES
            && payloadBytes % ALIGNMENT == 0
            && count >= 0
            && count <= payloadBytes / Integer.BYTES
            && firstIndex > 0
            && firstIndex <= Long.MAX_VALUE - count;
    return sane ? header : null;
  }

  /** Returns whether the payload after this header has the right checksum. */
  static boolean intact(Header header, byte[] bytes, int at) {
    return batchCrc(bytes, at, header.batchBytes()) == header.crc();
  }

  /** Reads the length of the next entry of a payload. The result is negative if it is invalid. */
  static int nextEntryBytes(ByteBuffer payload) {
    int size = payload.remaining() < Integer.BYTES ? -1 : payload.getInt();
    return size > payload.remaining() ? -1 : size;
  }

  /**
   * Adds entries of a batch to {@code target}, from the next one that it needs up to {@code
   * lastIndex}. {@link #intact} must have accepted the batch.
   *
   * @return what is wrong with the payload; null if it is correct
   */
  static @Nullable String decode(
      Header header, byte[] bytes, int at, long lastIndex, EntryCollector target) {
    ByteBuffer in = ByteBuffer.wrap(bytes, at + HEADER_BYTES, header.payloadBytes());
    for (int i = 0; i < header.count() && !target.full(); i++) {
      long index = header.firstIndex() + i;
      int size = nextEntryBytes(in);
      if (size < 0) {
        return "the length of entry " + index + " is wrong";
      }
      if (index > lastIndex) {
        return null;
      }
      if (index == target.next()) {
        Entry entry;
        try {
          entry = Entry.parser().parseFrom(bytes, in.position(), size);
        } catch (InvalidProtocolBufferException e) {
          return "entry " + index + " cannot be parsed: " + Reasons.of(e);
        }
        if (entry.getIndex() != index) {
          return "entry " + entry.getIndex() + " is in the place of entry " + index;
        }
        target.offer(entry);
      }
      in.position(in.position() + size);
    }
    return null;
  }
}
