package io.raftlessons.replication;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * The buffered stream to which a view writes a snapshot. {@code close} leaves the sink open,
 * because closing a sink discards the snapshot.
 */
final class MachineOutput extends OutputStream {
  private final OutputStream out;
  private final StreamFailure failure;

  /**
   * Whether the view has closed the stream after its last write. A view may write again after a
   * close, because a library such as Jackson closes the stream after each value.
   */
  private boolean isClosed;

  MachineOutput(OutputStream sink, StreamFailure failure) {
    out = new BufferedOutputStream(sink);
    this.failure = failure;
  }

  private void guarded(MachineGuard.Call operation) throws IOException {
    try {
      failure.requireUsable();
      operation.run();
    } catch (Throwable e) {
      failure.note(e);
      throw e;
    }
  }

  @Override
  public void write(int oneByte) throws IOException {
    isClosed = false;
    guarded(() -> out.write(oneByte));
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    isClosed = false;
    guarded(() -> out.write(bytes, from, length));
  }

  @Override
  public void flush() throws IOException {
    guarded(out::flush);
  }

  @Override
  public void close() {
    isClosed = true;
  }

  /** Passes the remaining bytes to the sink, if the view has closed the stream. */
  void finish() throws IOException {
    if (!isClosed) {
      throw new UnclosedSnapshotException();
    }
    guarded(out::flush);
  }
}
