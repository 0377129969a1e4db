package io.raftlessons.course.submissions;

import io.raftlessons.course.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Reads and writes CSV tables in the format of spreadsheets, Moodle and Canvas. */
final class Csv {
  private Csv() {}

  /** Returns a line of a table. Numbers have no quotes, and texts have quotes. */
  static String line(List<?> cells) {
    return cells.stream()
        .map(cell -> cell instanceof Number ? cell.toString() : quoted(cell.toString()))
        .collect(Collectors.joining(","));
  }

  /**
   * Returns a text in quotes. A spreadsheet runs a text as a formula if it begins with a character
   * such as {@code =}, so an apostrophe is added before this character.
   */
  private static String quoted(String text) {
    String safe = text.matches("(?s)[=+@\\t\\r-].*") ? "'" + text : text;
    return '"' + safe.replace("\"", "\"\"") + '"';
  }

  /**
   * Reads a table whose first line contains the names of the columns. Returns the cells of each row
   * by column.
   */
  static List<Map<String, String>> read(Path file) throws IOException {
    String text = TextFile.read(file).text();
    String head = text.lines().findFirst().orElse("");
    List<List<String>> lines = parse(text, head.contains(";") && !head.contains(",") ? ';' : ',');
    List<Map<String, String>> rows = new ArrayList<>();
    for (List<String> line : lines.subList(Math.min(1, lines.size()), lines.size())) {
      Map<String, String> row = new LinkedHashMap<>();
      for (int i = 0; i < Math.min(line.size(), lines.get(0).size()); i++) {
        row.put(lines.get(0).get(i).strip(), line.get(i).strip());
      }
      rows.add(row);
    }
    return rows;
  }

  private static List<List<String>> parse(String text, char separator) {
    List<List<String>> lines = new ArrayList<>();
    List<String> line = new ArrayList<>();
    StringBuilder cell = new StringBuilder();
    String all = text.stripTrailing() + "\n";
    boolean quoted = false;
    for (int i = 0; i < all.length(); i++) {
      char c = all.charAt(i);
      if (quoted && all.startsWith("\"\"", i)) {
        cell.append(c); // two quotes in a row stand for one quote
        i++;
      } else if (c == '"') {
        quoted = !quoted;
      } else if (quoted || (c != separator && c != '\n')) {
        cell.append(c);
      } else {
        line.add(cell.toString());
        cell.setLength(0);
        if (c == '\n') {
          lines.add(line);
          line = new ArrayList<>();
        }
      }
    }
    return lines;
  }
}
