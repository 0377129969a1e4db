package io.raftlessons.emptypage.lab;

import io.raftlessons.emptypage.check.Goal;
import java.io.Console;
import java.io.PrintStream;
import java.util.Locale;

/** Prints a report, and shows the progress of a stage in the line that its result overwrites. */
final class ProgressLine {
  private final PrintStream out;
  private final boolean visible;

  /** The progress that the terminal shows; "" if it shows none. */
  private String shown = "";

  private boolean ended;

  ProgressLine(PrintStream out, boolean visible) {
    this.out = out;
    this.visible = visible;
  }

  /** Returns a line that shows no progress in a file or a pipe, where it cannot be overwritten. */
  static ProgressLine onTerminal(PrintStream out) {
    Console console = System.console();
    try {
      // Java 22 to 24 have a console without a terminal, too.
      return new ProgressLine(
          out,
          console != null
              && (Runtime.version().feature() < 22
                  || (boolean) Console.class.getMethod("isTerminal").invoke(console)));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  void show(Goal goal, int walks) {
    if (visible) {
      int percent = 100 * walks / goal.walks();
      show(
          String.format(
              Locale.ROOT, "Stage %d  %-24s %2d %%", goal.number(), goal.title(), percent));
    }
  }

  synchronized void show(String text) {
    if (visible && !ended) {
      replace(text);
    }
  }

  synchronized void clear() {
    replace("");
  }

  synchronized void println(String line) {
    if (!ended) {
      clear();
      out.println(line);
    }
  }

  /** Prints the last line. Another thread may still report progress, which is then dropped. */
  synchronized void end(String line) {
    println(line);
    ended = true;
  }

  private void replace(String text) {
    if (!text.equals(shown)) {
      out.print("\r" + " ".repeat(shown.length()) + "\r" + text);
      out.flush();
      shown = text;
    }
  }
}
