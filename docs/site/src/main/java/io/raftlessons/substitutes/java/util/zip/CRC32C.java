package io.raftlessons.substitutes.java.util.zip;

import java.nio.ByteBuffer;
import java.util.zip.Checksum;

/** Computes the checksum with Castagnoli's polynomial, which TeaVM lacks. */
public final class CRC32C implements Checksum {
  /** The remainder of each byte. */
  private static final int[] TABLE = new int[256];

  static {
    for (int value = 0; value < TABLE.length; value++) {
      int remainder = value;
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        remainder = (remainder >>> 1) ^ (-(remainder & 1) & 0x82F63B78);
      }
      TABLE[value] = remainder;
    }
  }

  private int crc = -1;

  @Override
  public void update(int value) {
    crc = (crc >>> 8) ^ TABLE[(crc ^ value) & 0xff];
  }

  @Override
  public void update(byte[] bytes, int from, int length) {
    for (int i = from; i < from + length; i++) {
      update(bytes[i]);
    }
  }

  @Override
  public void update(byte[] bytes) {
    update(bytes, 0, bytes.length);
  }

  @Override
  public void update(ByteBuffer bytes) {
    while (bytes.hasRemaining()) {
      update(bytes.get());
    }
  }

  @Override
  public long getValue() {
    return ~crc & 0xffffffffL;
  }

  @Override
  public void reset() {
    crc = -1;
  }
}
