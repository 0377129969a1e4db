package io.raftlessons.substitutes.java.io;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** Makes methods of {@link InputStream} behave as on a JVM. */
class InputStreamMethods {
  /** Reads in pieces of the JDK's size, because each read of a simulated disk takes time. */
  public byte[] readNBytes(int most) throws IOException {
    if (most < 0) {
      throw new IllegalArgumentException("len < 0");
    }
    InputStream in = (InputStream) (Object) this;
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    byte[] piece = new byte[Math.min(most, 8192)];
    while (all.size() < most) {
      int count = in.read(piece, 0, Math.min(piece.length, most - all.size()));
      if (count < 0) {
        break;
      }
      all.write(piece, 0, count);
    }
    return all.toByteArray();
  }

  /** Fails at the end of the stream, where TeaVM's method would never return. */
  public void skipNBytes(long count) throws IOException {
    InputStream in = (InputStream) (Object) this;
    long left = count;
    while (left > 0) {
      long skipped = in.skip(left);
      if (skipped == 0 && in.read() < 0) {
        throw new EOFException();
      }
      left -= Math.max(1, skipped);
    }
  }
}
