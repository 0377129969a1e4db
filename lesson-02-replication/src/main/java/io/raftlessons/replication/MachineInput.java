package io.raftlessons.replication;

import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * The buffered stream from which a state machine restores a snapshot. A failed read throws an
 * unchecked exception, because a {@code Scanner} takes an IOException for the end of the snapshot.
 * A durable machine would then store a part of the state under the checkpoint of the whole.
 *
 * <p>Reads and skips do not stop at the end of the buffer, because programs that have only seen a
 * file's stream may ignore the returned count.
 */
final class MachineInput extends BufferedInputStream {
  private final InputStream content;
  private final StreamFailure failure;

  MachineInput(InputStream content, StreamFailure failure) {
    super(new ReadsOnly(content));
    this.content = content;
    this.failure = failure;
  }

  /** Keeps the buffer from calling {@code available}, which a store's stream may not support. */
  private static final class ReadsOnly extends FilterInputStream {
    ReadsOnly(InputStream content) {
      super(content);
    }

    @Override
    public int available() {
      return 0;
    }
  }

  private interface Operation {
    long run() throws IOException;
  }

  private long guarded(Operation operation) {
    try {
      failure.requireUsable();
      return operation.run();
    } catch (IOException e) {
      failure.note(e);
      throw new UncheckedIOException(e);
    } catch (Throwable e) {
      failure.note(e);
      throw e;
    }
  }

  @Override
  public int read() {
    // A DataInputStream reads single bytes, and the guard and the lock would dominate its time.
    return pos < count && failure.isUsable() ? buf[pos++] & 0xff : (int) guarded(super::read);
  }

  @Override
  public int read(byte[] bytes, int from, int length) {
    int first = (int) guarded(() -> super.read(bytes, from, length));
    if (first < 0 || first == length) {
      return first;
    }
    return first
        + (int) Math.max(0, guarded(() -> super.read(bytes, from + first, length - first)));
  }

  @Override
  public long skip(long length) {
    long buffered = guarded(() -> super.skip(length));
    return buffered + guarded(() -> super.skip(length - buffered));
  }

  @Override
  public int available() throws IOException {
    return (int) Math.min(Integer.MAX_VALUE, (long) count - pos + content.available());
  }

  /** Leaves the buffer open, because the streams of our stores can be read after a close. */
  @Override
  public void close() throws IOException {
    content.close();
  }
}
