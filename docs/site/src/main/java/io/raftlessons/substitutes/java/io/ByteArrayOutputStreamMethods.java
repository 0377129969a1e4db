package io.raftlessons.substitutes.java.io;

import java.io.ByteArrayOutputStream;

/** Methods of {@link ByteArrayOutputStream} that TeaVM lacks. */
class ByteArrayOutputStreamMethods {
  public void writeBytes(byte[] bytes) {
    ((ByteArrayOutputStream) (Object) this).write(bytes, 0, bytes.length);
  }
}
