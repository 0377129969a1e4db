package io.raftlessons.testing;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;

/** Streams that keep the contracts of the JDK, but are less convenient than an array. */
final class Streams {
  private Streams() {}

  /** Returns a stream that delivers one to three bytes at a time, and reports none as available. */
  static InputStream slow(byte[] bytes) {
    return new Source(bytes, false);
  }

  /** Returns a stream that throws an exception after half of the bytes. */
  static InputStream broken(byte[] bytes) {
    return new Source(Arrays.copyOf(bytes, bytes.length / 2), true);
  }

  /** Returns a stream that refuses every write. */
  static OutputStream full() {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        throw new IOException("the check simulates a full disk");
      }
    };
  }

  private static final class Source extends InputStream {
    private final ByteArrayInputStream rest;
    private final boolean failsAtEnd;
    private int reads;

    Source(byte[] bytes, boolean failsAtEnd) {
      rest = new ByteArrayInputStream(bytes);
      this.failsAtEnd = failsAtEnd;
    }

    @Override
    public int read() {
      return checked(rest.read());
    }

    @Override
    public int read(byte[] target, int offset, int length) {
      return length == 0
          ? 0
          : checked(rest.read(target, offset, Math.min(length, 1 + reads++ % 3)));
    }

    @Override
    public long skip(long count) {
      return rest.skip(Math.min(count, 1));
    }

    private int checked(int result) {
      if (result < 0 && failsAtEnd) {
        // The stream of a server throws an unchecked exception too.
        throw new UncheckedIOException(new IOException("the check simulates a read error"));
      }
      return result;
    }
  }
}
