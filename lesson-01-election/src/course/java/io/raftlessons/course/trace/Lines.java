package io.raftlessons.course.trace;

import java.util.ArrayList;
import java.util.List;

/** Breaks a label into lines in the same way as the script of the page. */
final class Lines {
  private static final int MIN_COLUMNS = 4;

  private Lines() {}

  /** Breaks a text at its spaces. A word that is longer than a line is broken, too. */
  static List<String> of(String text, double pixels) {
    int most = Math.max(MIN_COLUMNS, (int) (pixels / Geometry.CHAR));
    List<String> lines = new ArrayList<>();
    String line = "";
    for (String word : text.split(" ")) {
      if (!line.isEmpty() && line.length() + 1 + word.length() > most) {
        lines.add(line);
        line = word;
      } else {
        line = line.isEmpty() ? word : line + ' ' + word;
      }
      for (; line.length() > most; line = line.substring(most)) {
        lines.add(line.substring(0, most));
      }
    }
    lines.add(line);
    return lines;
  }
}
