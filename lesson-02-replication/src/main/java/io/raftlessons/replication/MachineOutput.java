package io.raftlessons.replication;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * The buffered stream to which a view writes a snapshot. The stream ignores {@code close}, because
 * closing a sink discards the snapshot.
 */
final class MachineOutput extends OutputStream {
  private final OutputStream out;
  private final StreamFailure failure;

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
    guarded(() -> out.write(oneByte));
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    guarded(() -> out.write(bytes, from, length));
  }

  @Override
  public void flush() throws IOException {
    guarded(out::flush);
  }
}
