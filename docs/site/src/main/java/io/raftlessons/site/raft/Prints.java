package io.raftlessons.site.raft;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** Keeps the end of what the student's code prints. A grading may print millions of lines. */
final class Prints extends OutputStream {
  private static final int MAX_LINES = 200;

  /** Holds the last bytes. When it is full, its older half is dropped. */
  private final byte[] bytes = new byte[1 << 16];

  private int length;

  /** Makes this object receive {@code System.out} and {@code System.err}. */
  void capture() {
    PrintStream stream = new PrintStream(this, false, StandardCharsets.UTF_8);
    System.setOut(stream);
    System.setErr(stream);
  }

  @Override
  public void write(int b) {
    if (length == bytes.length) {
      length /= 2;
      System.arraycopy(bytes, length, bytes, 0, length);
    }
    bytes[length++] = (byte) b;
  }

  boolean isEmpty() {
    return length == 0;
  }

  /** Returns the last lines since the previous call. */
  List<String> take() {
    String text = new String(Arrays.copyOf(bytes, length), StandardCharsets.UTF_8);
    length = 0;
    List<String> lines = text.lines().toList();
    return lines.subList(Math.max(0, lines.size() - MAX_LINES), lines.size());
  }
}
