package io.raftlessons.site.lesson.substitutes.java.io;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** Corrects a method of {@link InputStream} that never returns at the end of a stream in TeaVM. */
class InputStreamMethods {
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
