package io.raftlessons.substitutes.java.io;

import java.io.ByteArrayInputStream;
import java.io.IOException;

/** Corrects methods of {@link ByteArrayInputStream} that do not advance the stream in TeaVM. */
class ByteArrayInputStreamMethods {
  public byte[] readAllBytes() throws IOException {
    return ((ByteArrayInputStream) (Object) this).readNBytes(Integer.MAX_VALUE);
  }

  public byte[] readNBytes(int most) {
    if (most < 0) {
      throw new IllegalArgumentException("len < 0");
    }
    ByteArrayInputStream in = (ByteArrayInputStream) (Object) this;
    byte[] bytes = new byte[Math.min(most, in.available())];
    in.read(bytes, 0, bytes.length);
    return bytes;
  }
}
