package io.raftlessons.course.submissions;

import io.raftlessons.course.TextFile;
import io.raftlessons.course.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Reads and writes CSV tables in the format of spreadsheets, Moodle and Canvas. */
final class Csv {
  private static final String SEPARATORS = ",;\t|";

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
   * Reads a table, and returns the cells of each row by the {@link #key} of their column. The
   * header is the first line that has a required column, with whichever separator. Lines above the
   * header, such as a title or Excel's {@code sep=;}, are ignored.
   *
   * @throws UsageException if no line has the column, or if a quote is never closed
   */
  static List<Map<String, String>> read(Path file, String column) throws IOException {
    String text = TextFile.readString(file);
    for (char separator : SEPARATORS.toCharArray()) {
      Table table = parse(text, separator);
      for (int i = 0; i < table.lines().size(); i++) {
        List<String> header = table.lines().get(i).stream().map(Csv::key).toList();
        if (header.contains(key(column))) {
          if (table.openQuote() > 0) {
            throw new UsageException(
                "%s, line %d: a quote is never closed. Close it, or remove it"
                    .formatted(file, table.openQuote()));
          }
          return table.lines().stream().skip(i + 1L).map(line -> row(header, line)).toList();
        }
      }
    }
    throw new UsageException(
        "%s has no column '%s'. Add this column, and save the table as CSV"
            .formatted(file, column));
  }

  /** Returns the name of a column in lower case, with only its letters and digits. */
  static String key(String column) {
    return column.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}]", "");
  }

  private static Map<String, String> row(List<String> header, List<String> line) {
    Map<String, String> row = new LinkedHashMap<>();
    for (int i = 0; i < Math.min(header.size(), line.size()); i++) {
      // Unlike strip(), this pattern also removes the no-break spaces of text from a web page.
      String cell = line.get(i).replaceAll("(?U)^\\s+|\\s+$", "");
      if (!cell.isEmpty()) {
        row.put(header.get(i), cell);
      }
    }
    return row;
  }

  /**
   * The cells of a text.
   *
   * @param openQuote the number of the line with a quote that is never closed; 0 if there is none
   */
  private record Table(List<List<String>> lines, int openQuote) {}

  private static Table parse(String text, char separator) {
    List<List<String>> lines = new ArrayList<>();
    List<String> line = new ArrayList<>();
    StringBuilder cell = new StringBuilder();
    String all = text + "\n";
    int lineNumber = 1;
    int openQuote = 0;
    for (int i = 0; i < all.length(); i++) {
      char c = all.charAt(i);
      boolean quoted = openQuote > 0;
      lineNumber += c == '\n' ? 1 : 0;
      if (quoted && all.startsWith("\"\"", i)) {
        cell.append(c); // two quotes in a row stand for one quote
        i++;
      } else if (c == '"' && (quoted || cell.toString().isBlank())) {
        openQuote = quoted ? 0 : lineNumber;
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
    return new Table(lines, openQuote);
  }
}
