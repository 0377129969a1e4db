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

/**
 * Keeps all that this JVM prints or logs off the terminal, from {@link #hide} to {@link #restore}.
 * The stream is the same each time, because a student may keep {@code System.out} in a static
 * field.
 */
final class HiddenPrints {
  private final Logger root = Logger.getLogger("");
  private final PrintStream hidden;
  private final Handler hiding;

  // The streams and the handlers that hide has replaced
  private PrintStream systemOut = System.out;
  private PrintStream systemErr = System.err;
  private List<Handler> handlers = List.of();

  /** The receiver of the output; null while the output is discarded. */
  private volatile @Nullable PrintedLines kept;

  HiddenPrints(Runnable onPrint) {
    OutputStream bytes =
        new OutputStream() {
          @Override
          public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
          }

          @Override
          public void write(byte[] text, int from, int length) {
            onPrint.run();
            PrintedLines target = kept;
            for (int i = 0; target != null && i < length; i++) {
              target.write(text[from + i]);
            }
          }
        };
    hidden =
        new PrintStream(bytes, false, UTF_8) {
          @Override
          public void close() {
            flush(); // Later checks need this stream, even if the student's code closes it.
          }
        };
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
  }

  /**
   * Begins to hide the output.
   *
   * @param target receives the output; null if the output is discarded
   */
  void hide(@Nullable PrintedLines target) {
    kept = target;
    systemOut = System.out;
    systemErr = System.err;
    handlers = List.of(root.getHandlers());
    System.setOut(hidden);
    System.setErr(hidden);
    handlers.forEach(root::removeHandler);
    root.addHandler(hiding);
  }

  void restore() {
    kept = null;
    root.removeHandler(hiding);
    handlers.forEach(root::addHandler);
    System.setOut(systemOut);
    System.setErr(systemErr);
  }
}
