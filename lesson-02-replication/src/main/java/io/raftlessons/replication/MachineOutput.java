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
  private final FlushCheck check = new FlushCheck(CallingBuffers::find);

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
    check.wroteByte();
    guarded(() -> out.write(oneByte));
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    check.wroteArray(length);
    guarded(() -> out.write(bytes, from, length));
  }

  @Override
  public void flush() throws IOException {
    check.flushed();
    guarded(out::flush);
  }

  @Override
  public void close() {
    check.closed();
  }

  /** Passes the remaining bytes to the sink, unless the view has left some in its own buffer. */
  void finish() throws IOException {
    check.requireComplete();
    guarded(out::flush);
  }
}
