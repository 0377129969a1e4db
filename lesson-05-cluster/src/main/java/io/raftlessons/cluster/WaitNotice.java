package io.raftlessons.cluster;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Tells the user that a command is waiting, if the command has printed nothing. Thread-safe. */
final class WaitNotice {
  private static final long DELAY_SECONDS = 10;

  private volatile boolean hasOutput;

  /** Returns a stream that writes to the given one, and whose first byte cancels the notice. */
  OutputStream watching(OutputStream stream) {
    return new FilterOutputStream(stream) {
      @Override
      public void write(int value) throws IOException {
        hasOutput = true;
        out.write(value);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        hasOutput = true;
        out.write(bytes, offset, length);
      }
    };
  }

  void schedule(PrintWriter err) {
    CompletableFuture.delayedExecutor(DELAY_SECONDS, TimeUnit.SECONDS)
        .execute(() -> printIfNoOutput(err));
  }

  void printIfNoOutput(PrintWriter err) {
    if (!hasOutput) {
      err.println(
          "waiting: this command has no result yet. A node's log shows what the node is doing"
              + " (for 'cluster up', run 'cluster logs N'). If you have suspended 'cluster up' with"
              + " Ctrl-Z, type 'fg' in its terminal");
    }
  }
}
