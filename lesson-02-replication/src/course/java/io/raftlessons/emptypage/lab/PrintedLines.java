package io.raftlessons.emptypage.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/** Keeps the first and the last lines of a text in UTF-8, so that any output fits in a report. */
public final class PrintedLines extends OutputStream {
  private static final int FIRST_LINES = 10;
  private static final int LAST_LINES = 20;
  private static final int MAX_LINE_LENGTH = 160;

  /** More bytes than the shown part of a line can have. */
  private static final int MAX_LINE_BYTES = 4 * MAX_LINE_LENGTH;

  /** A line that was printed a number of times in a row. */
  private record Line(String text, int times) {}

  private final ByteArrayOutputStream unfinished = new ByteArrayOutputStream();
  private final List<Line> lines = new ArrayList<>();

  /** The number of lines that were dropped after the first ones. */
  private long dropped;

  @Override
  public void write(int value) {
    if (value == '\n') {
      finishLine();
    } else if (unfinished.size() < MAX_LINE_BYTES) {
      unfinished.write(value);
    }
  }

  /** Returns the lines since the previous call. */
  List<String> take() {
    finishLine();
    List<String> taken = new ArrayList<>();
    for (Line line : lines) {
      taken.add(line.text() + (line.times() > 1 ? " (" + line.times() + " times)" : ""));
    }
    if (dropped > 0) {
      taken.add(FIRST_LINES, "... (" + dropped + " more)");
    }
    lines.clear();
    dropped = 0;
    return taken;
  }

  private void finishLine() {
    String text = shortened(unfinished.toString(UTF_8).stripTrailing());
    unfinished.reset();
    if (text.isEmpty()) {
      return;
    }
    int last = lines.size() - 1;
    if (last >= 0 && lines.get(last).text().equals(text)) {
      lines.set(last, new Line(text, lines.get(last).times() + 1));
    } else {
      lines.add(new Line(text, 1));
    }
    if (lines.size() > FIRST_LINES + LAST_LINES) {
      dropped += lines.remove(FIRST_LINES).times();
    }
  }

  /**
   * Returns a line as a report shows it: cut off, and without control characters, with which a
   * terminal would overwrite the report. This method also runs in a browser.
   */
  public static String shortened(String text) {
    StringBuilder shown = new StringBuilder();
    text.codePoints()
        .limit(MAX_LINE_LENGTH)
        .forEach(sign -> shown.appendCodePoint(Character.isISOControl(sign) ? ' ' : sign));
    return shown.length() < text.length() ? shown + "..." : shown.toString();
  }
}
