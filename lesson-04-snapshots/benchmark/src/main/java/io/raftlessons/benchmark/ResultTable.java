package io.raftlessons.benchmark;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/** Collects the measurements of all rounds, and writes their medians and ratios as Markdown. */
final class ResultTable {
  private static final String MARK = " (!)";

  private final Map<EngineKind, Map<Column, List<Measurement>>> rows =
      new EnumMap<>(EngineKind.class);
  private final SortedSet<Column> columns = new TreeSet<>();

  /** A median or a ratio, and whether other processes disturbed a measurement behind it. */
  private record Figure(double value, boolean disturbed) {
    Figure dividedBy(Figure other) {
      return new Figure(value / other.value, disturbed || other.disturbed);
    }

    Figure max(Figure other) {
      return new Figure(Math.max(value, other.value), disturbed || other.disturbed);
    }
  }

  void add(EngineKind engine, Column column, Measurement measurement) {
    columns.add(column);
    rows.computeIfAbsent(engine, unused -> new TreeMap<>())
        .computeIfAbsent(column, unused -> new ArrayList<>())
        .add(measurement);
  }

  /** Returns the table, or the empty string if nothing was measured. */
  String toMarkdown() {
    if (rows.isEmpty()) {
      return "";
    }
    StringBuilder text = new StringBuilder("| commands per second |");
    columns.forEach(column -> text.append(' ').append(column.title()).append(" |"));
    text.append("\n|---|").append("--:|".repeat(columns.size())).append('\n');
    for (EngineKind engine : rows.keySet()) {
      text.append(row(engine.title(), "%,.0f", column -> median(engine, column)));
    }
    text.append(ratioRows("best peer", EngineKind::isPeer));
    text.append(ratioRows("limit", engine -> engine == EngineKind.LIMIT));
    if (text.indexOf(MARK) >= 0) {
      text.append('\n')
          .append(MARK.strip())
          .append(" Other processes used more than ")
          .append(Measurement.QUIET_CORES)
          .append(" cores in at least one round.\n");
    }
    return text.toString();
  }

  /** Returns a row for each of our engines, with its ratio to the fastest of some other engines. */
  private String ratioRows(String title, Predicate<EngineKind> isReference) {
    List<EngineKind> references = rows.keySet().stream().filter(isReference).toList();
    StringBuilder text = new StringBuilder();
    for (EngineKind engine : rows.keySet()) {
      if (engine.isOurs() && !references.isEmpty()) {
        text.append(
            row(
                engine.title() + " / " + title,
                "%.2f",
                column -> ratio(engine, references, column)));
      }
    }
    return text.toString();
  }

  private String row(String title, String format, Function<Column, Optional<Figure>> figures) {
    StringBuilder text = new StringBuilder("| " + title + " |");
    for (Column column : columns) {
      Optional<String> cell =
          figures
              .apply(column)
              .map(
                  figure ->
                      String.format(Locale.ROOT, format, figure.value)
                          + (figure.disturbed ? MARK : ""));
      text.append(' ').append(cell.orElse("-")).append(" |");
    }
    return text.append('\n').toString();
  }

  private Optional<Figure> ratio(EngineKind engine, List<EngineKind> references, Column column) {
    return references.stream()
        .flatMap(reference -> median(reference, column).stream())
        .reduce(Figure::max)
        .filter(best -> best.value > 0)
        .flatMap(best -> median(engine, column).map(own -> own.dividedBy(best)));
  }

  private Optional<Figure> median(EngineKind engine, Column column) {
    List<Measurement> rounds = rows.getOrDefault(engine, Map.of()).get(column);
    if (rounds == null) {
      return Optional.empty();
    }
    double[] sorted =
        rounds.stream().mapToDouble(Measurement::commandsPerSecond).sorted().toArray();
    double median = (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    return Optional.of(new Figure(median, rounds.stream().anyMatch(Measurement::disturbed)));
  }
}
