package io.raftlessons.course.lab.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Console;
import java.io.PrintStream;
import java.util.List;

/** Chooses the character set of the launcher's output, and passes it to the launcher's JVMs. */
final class OutputEncoding {
  private OutputEncoding() {}

  /**
   * Writes UTF-8 unless the launcher runs in a terminal. Java would use the system's character set,
   * which lacks most characters on Windows and in a container without a locale.
   */
  static void choose() {
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      System.setOut(new PrintStream(System.out, true, UTF_8));
      System.setErr(new PrintStream(System.err, true, UTF_8));
    }
  }

  /** Returns the options with which another JVM writes to the same streams as this JVM. */
  static List<String> options() {
    return List.of(
        "-Dstdout.encoding=" + System.out.charset(), "-Dstderr.encoding=" + System.err.charset());
  }
}
