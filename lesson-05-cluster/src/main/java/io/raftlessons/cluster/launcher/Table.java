package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.text.TerminalText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Formats text in columns. Each cell is escaped, so it cannot forge a row. */
final class Table {
  private final List<List<String>> rows = new ArrayList<>();

  Table(String... header) {
    rows.add(List.of(header));
  }

  /** Adds a row. An empty {@link Optional} becomes "-". */
  void row(Object... cells) {
    rows.add(
        Stream.of(cells)
            .map(
                cell ->
                    cell instanceof Optional<?> value
                        ? value.map(String::valueOf).orElse("-")
                        : String.valueOf(cell))
            .map(TerminalText::line)
            .toList());
  }

  /** Adds a row with these fields of a JSON object, and "-" for missing ones. */
  void row(JsonNode object, String... fields) {
    row(Stream.of(fields).map(field -> object.path(field).asString("-")).toArray());
  }

  boolean isEmpty() {
    return rows.size() == 1;
  }

  @Override
  public String toString() {
    int columns = rows.get(0).size();
    int[] width = new int[columns];
    for (List<String> row : rows) {
      for (int i = 0; i < columns; i++) {
        width[i] = Math.max(width[i], row.get(i).length());
      }
    }
    StringBuilder text = new StringBuilder();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < columns; i++) {
        line.append(row.get(i)).append(" ".repeat(width[i] - row.get(i).length() + 2));
      }
      text.append(line.toString().stripTrailing()).append('\n');
    }
    return text.toString();
  }
}
