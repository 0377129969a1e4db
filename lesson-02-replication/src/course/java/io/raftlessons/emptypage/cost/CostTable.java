package io.raftlessons.emptypage.cost;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The costs of a student's solution beside those of our solutions.
 *
 * @param mine the costs of the student's solution
 */
public record CostTable(Costs mine) {
  public static final String HEADING =
      "What does it cost? Lower is better. No points depend on it.";

  /** A row with the texts of its three figures. */
  public record Row(Cost cost, String yours, String plain, String tuned) {}

  public List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    mine.figures()
        .forEach((cost, figure) -> rows.add(new Row(cost, "" + figure, cost.plain, cost.tuned)));
    return rows;
  }

  /** Returns the table for a terminal, after an empty line. Without figures, returns no line. */
  public List<String> lines() {
    List<Row> rows = rows();
    if (rows.isEmpty()) {
      return List.of();
    }
    int width = rows.stream().mapToInt(row -> row.yours().length()).reduce(5, Math::max);
    String format = "  %-36s  %" + width + "s  %9s  %9s  %s";
    List<String> lines = new ArrayList<>(List.of("", HEADING));
    lines.add(
        String.format(
            Locale.ROOT, format, "", "yours", "PlainRaft", "TunedRaft", "library source"));
    for (Row row : rows) {
      Cost cost = row.cost();
      lines.add(
          String.format(
              Locale.ROOT,
              format,
              cost.title(),
              row.yours(),
              row.plain(),
              row.tuned(),
              cost.className() + ".java"));
    }
    lines.add("The last column names the file in which the finished library keeps this cost low.");
    lines.addAll(mine.notes());
    return lines;
  }
}
