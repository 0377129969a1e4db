package io.raftlessons.course.grading;

import java.util.ArrayList;
import java.util.List;

/** Counts the lines that a text needs on a screen, which wraps long lines. */
final class ScreenLines {
  static final int WIDTH = 100;

  private ScreenLines() {}

  static int height(List<String> lines) {
    return lines.stream().mapToInt(ScreenLines::height).sum();
  }

  private static int height(String line) {
    return Math.max(1, (line.length() + WIDTH - 1) / WIDTH);
  }

  /**
   * Returns the lines that fit on the screen. If lines are omitted, the last line says how many.
   */
  static List<String> fit(List<String> lines, int room) {
    if (height(lines) <= room) {
      return lines;
    }
    List<String> fit = new ArrayList<>();
    int left = room - 1;
    for (String line : lines) {
      left -= height(line);
      if (left < 0) {
        break;
      }
      fit.add(line);
    }
    fit.add("  ... and " + (lines.size() - fit.size()) + " more lines");
    return fit;
  }
}
