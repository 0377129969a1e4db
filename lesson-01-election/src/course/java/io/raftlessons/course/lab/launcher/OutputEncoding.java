package io.raftlessons.course.lab.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Console;
import java.io.PrintStream;
import java.util.List;

/** Chooses the character set of the launcher's output, and passes it to the launcher's JVMs. */
final class OutputEncoding {
  private OutputEncoding() {}

  /**
   * Writes UTF-8 unless both the input and the output are a terminal. Java would use the system's
   * character set, which lacks most characters on Windows and in a container without a locale.
   */
  static void choose() {
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      System.setOut(inUtf8(System.out));
      System.setErr(inUtf8(System.err));
    }
  }

  /** Keeps a stream with a character set of its own, such as the code page of a Windows console. */
  private static PrintStream inUtf8(PrintStream stream) {
    return stream.charset().equals(Maven.NATIVE) ? new PrintStream(stream, true, UTF_8) : stream;
  }

  /** Returns the options with which another JVM writes to the same streams as this JVM. */
  static List<String> options() {
    return List.of(
        "-Dstdout.encoding=" + System.out.charset(), "-Dstderr.encoding=" + System.err.charset());
  }
}
