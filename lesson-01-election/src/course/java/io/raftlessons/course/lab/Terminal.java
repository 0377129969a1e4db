package io.raftlessons.course.lab;

import java.io.Console;
import java.util.Map;

/** Tells what the output of this JVM can do. */
public final class Terminal {
  private static final String CLEAR_SCREEN = "\u001b[H\u001b[2J";

  private Terminal() {}

  /** Returns whether the output goes to a terminal, and not to a file or a pipe. */
  public static boolean isPresent() {
    Console console = System.console();
    return console != null && console.isTerminal();
  }

  /** Returns the text that clears an outdated report, or that marks it if it cannot be cleared. */
  static String endOfOutdatedReport(boolean isTerminal, Map<String, String> environment) {
    // The old console of Windows sets neither variable, and would print the escape sequences.
    boolean canClear =
        !environment.getOrDefault("TERM", "dumb").equals("dumb")
            || environment.containsKey("WT_SESSION");
    return isTerminal && canClear
        ? CLEAR_SCREEN
        : "\n======== A file has changed. All lines above are outdated. ========\n\n";
  }
}
