package io.raftlessons.course.grading;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Captures what all threads of this JVM print, so that it does not reach the console. If there is
 * too much text, only its end is kept.
 */
public final class StudentPrints {
  private static final int MAX_BYTES = 1 << 20;

  private final ByteArrayOutputStream bytes =
      new ByteArrayOutputStream() {
        @Override
        public synchronized void write(int b) {
          dropOlderHalf();
          super.write(b);
        }

        @Override
        public synchronized void write(byte[] text, int from, int length) {
          dropOlderHalf();
          super.write(text, from, length);
        }

        private void dropOlderHalf() {
          if (count > MAX_BYTES) {
            int kept = MAX_BYTES / 2;
            System.arraycopy(buf, count - kept, buf, 0, kept);
            count = kept;
          }
        }
      };

  private final PrintStream out = System.out;
  private final PrintStream err = System.err;

  /** Starts capturing the output. */
  public StudentPrints() {
    PrintStream kept = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    System.setOut(kept);
    System.setErr(kept);
  }

  /** Returns the lines that were printed since the last call. */
  public List<String> take() {
    synchronized (bytes) {
      List<String> lines = bytes.toString(StandardCharsets.UTF_8).lines().toList();
      bytes.reset();
      return lines;
    }
  }

  /** Stops capturing the output. */
  public void end() {
    System.setOut(out);
    System.setErr(err);
  }
}
