package io.raftlessons.emptypage.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.jspecify.annotations.Nullable;

/** Keeps all that this JVM prints or logs off the terminal, until {@link #restore} is called. */
final class HiddenPrints {
  private final PrintStream systemOut = System.out;
  private final PrintStream systemErr = System.err;
  private final Logger root = Logger.getLogger("");
  private final List<Handler> handlers = List.of(root.getHandlers());
  private final Handler hiding;

  /**
   * Begins to hide the output.
   *
   * @param kept receives the output; null if the output is discarded
   */
  HiddenPrints(Runnable onPrint, @Nullable PrintedLines kept) {
    OutputStream bytes =
        new OutputStream() {
          @Override
          public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
          }

          @Override
          public void write(byte[] text, int from, int length) {
            onPrint.run();
            for (int i = 0; kept != null && i < length; i++) {
              kept.write(text[from + i]);
            }
          }
        };
    PrintStream hidden = new PrintStream(bytes, false, UTF_8);
    System.setOut(hidden);
    System.setErr(hidden);
    // The usual handler keeps the old System.err, and would format millions of records.
    hiding =
        new StreamHandler() {
          @Override
          public synchronized void publish(LogRecord logged) {
            onPrint.run();
            if (kept != null) {
              hidden.println(new SimpleFormatter().formatMessage(logged));
            }
          }
        };
    handlers.forEach(root::removeHandler);
    root.addHandler(hiding);
  }

  void restore() {
    root.removeHandler(hiding);
    handlers.forEach(root::addHandler);
    System.setOut(systemOut);
    System.setErr(systemErr);
  }
}
