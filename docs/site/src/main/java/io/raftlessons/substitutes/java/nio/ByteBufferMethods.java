package io.raftlessons.substitutes.java.nio;

import java.nio.ByteBuffer;

/** Methods of {@link ByteBuffer} that TeaVM lacks. */
class ByteBufferMethods {
  public ByteBuffer slice(int index, int length) {
    ByteBuffer buffer = (ByteBuffer) (Object) this;
    if (index < 0 || length < 0 || length > buffer.limit() - index) {
      throw new IndexOutOfBoundsException(String.format("%d bytes at %d", length, index));
    }
    return buffer.duplicate().position(index).limit(index + length).slice();
  }
}
