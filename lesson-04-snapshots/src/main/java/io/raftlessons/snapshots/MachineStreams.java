package io.raftlessons.snapshots;

import io.raftlessons.replication.Replica;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/**
 * Creates the streams through which a state machine reads and writes snapshots. The streams fail
 * after a shutdown, so that the shutdown does not have to wait for a large snapshot.
 */
final class MachineStreams {
  private MachineStreams() {}

  /**
   * Throws an exception if the server was shut down. The exception is unchecked, because a {@code
   * Scanner} takes an IOException for the end of the snapshot. A durable state machine would then
   * store a part of the state under the checkpoint of the whole.
   */
  static void requireRunning(Replica server) {
    if (server.isShutDown()) {
      throw new UncheckedIOException(new IOException("the server was shut down"));
    }
  }

  static InputStream input(InputStream content, Replica server) {
    return new FilterInputStream(content) {
      @Override
      public int read() throws IOException {
        requireRunning(server);
        return in.read();
      }

      @Override
      public int read(byte[] bytes, int from, int length) throws IOException {
        requireRunning(server);
        return in.read(bytes, from, length);
      }
    };
  }

  /** Returns a stream that ignores {@code close}, because closing a sink discards the snapshot. */
  static OutputStream output(SnapshotSink sink, Replica server) {
    return new OutputStream() {
      @Override
      public void write(int oneByte) throws IOException {
        requireRunning(server);
        sink.write(oneByte);
      }

      @Override
      public void write(byte[] bytes, int from, int length) throws IOException {
        requireRunning(server);
        sink.write(bytes, from, length);
      }

      @Override
      public void flush() throws IOException {
        sink.flush();
      }
    };
  }
}
