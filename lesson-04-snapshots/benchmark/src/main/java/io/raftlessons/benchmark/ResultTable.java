package io.raftlessons.benchmark;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Collects the results of all rounds, and writes their medians and ranges as Markdown tables. */
final class ResultTable {
  private static final String MARK = " (!)";
  private static final String MISSING = "-";

  /** The numbers of commands in flight that the table of latencies shows. */
  private static final Set<Integer> LATENCY_LOADS = Set.of(1, 128);

  private final Map<Key, Measurement> measurements = new HashMap<>();
  private final Map<EngineKind, Map<Integer, WarmUp.Result>> warmUps =
      new EnumMap<>(EngineKind.class);
  private final SortedSet<EngineKind> engines = new TreeSet<>();
  private final SortedSet<Column> columns = new TreeSet<>();
  private final SortedSet<Integer> rounds = new TreeSet<>();

  private record Key(EngineKind engine, int round, Column column) {}

  /** A rate, ratio or latency of one round, and whether it comes from a disturbed measurement. */
  private record Figure(double value, boolean disturbed) {
    Figure dividedBy(Figure other) {
      return new Figure(value / other.value, disturbed || other.disturbed);
    }

    Figure max(Figure other) {
      return new Figure(Math.max(value, other.value), disturbed || other.disturbed);
    }
  }

  void add(EngineKind engine, int round, Column column, Measurement measurement) {
    engines.add(engine);
    rounds.add(round);
    columns.add(column);
    measurements.put(new Key(engine, round, column), measurement);
  }

  void addWarmUp(EngineKind engine, int round, WarmUp.Result result) {
    rounds.add(round);
    warmUps.computeIfAbsent(engine, unused -> new HashMap<>()).put(round, result);
  }

  /** Returns the tables that have rows, or the empty string if nothing was measured. */
  String toMarkdown() {
    String text =
        Stream.of(rateTable(), ratioTable(), latencyTable(), warmUpTable())
            .filter(table -> !table.isEmpty())
            .collect(joining("\n"));
    if (text.contains(MARK)) {
      text +=
          "\n"
              + MARK.strip()
              + " Other processes or virtual machines used more than "
              + Measurement.QUIET_CORES
              + " cores in at least one round.\n";
    }
    return text;
  }

  private String rateTable() {
    List<String> rows = new ArrayList<>();
    for (EngineKind engine : engines) {
      rows.add(
          row(engine.title(), perColumn(column -> cell(round -> rate(engine, round, column)))));
    }
    return table("1,000 commands per second", perColumn(Column::title), rows);
  }

  private String ratioTable() {
    List<String> rows = new ArrayList<>();
    rows.addAll(ratioRows(EngineKind::isOurs, "best peer", EngineKind::isPeer));
    rows.addAll(ratioRows(EngineKind::isOurs, "limit", EngineKind.LIMIT::equals));
    rows.addAll(ratioRows(EngineKind.TCP::equals, "gRPC", EngineKind.GRPC::equals));
    rows.addAll(ratioRows(EngineKind.GRPC_FOLLOWER::equals, "gRPC", EngineKind.GRPC::equals));
    rows.addAll(ratioRows(EngineKind.TCP_FOLLOWER::equals, "TCP", EngineKind.TCP::equals));
    return table("ratio of the rates", perColumn(Column::title), rows);
  }

  /** Returns a row for each chosen engine, with its ratio to the fastest of the references. */
  private List<String> ratioRows(
      Predicate<EngineKind> isChosen, String title, Predicate<EngineKind> isReference) {
    List<EngineKind> references = engines.stream().filter(isReference).toList();
    List<String> rows = new ArrayList<>();
    for (EngineKind engine : engines) {
      if (isChosen.test(engine) && !references.isEmpty()) {
        List<String> cells =
            perColumn(column -> cell(round -> ratio(engine, references, round, column)));
        rows.add(row(engine.title() + " / " + title, cells));
      }
    }
    return rows;
  }

  private String latencyTable() {
    List<Column> shown =
        columns.stream()
            .filter(
                column -> column.firstSeconds() == 0 && LATENCY_LOADS.contains(column.inFlight()))
            .toList();
    List<String> titles = new ArrayList<>();
    shown.forEach(
        column -> titles.addAll(List.of(column.title() + ", median", column.title() + ", p99")));
    List<String> rows = new ArrayList<>();
    for (EngineKind engine : engines) {
      List<String> cells = new ArrayList<>();
      for (Column column : shown) {
        cells.add(cell(round -> figure(engine, round, column, m -> m.latency().medianMillis())));
        cells.add(cell(round -> figure(engine, round, column, m -> m.latency().p99Millis())));
      }
      rows.add(row(engine.title(), cells));
    }
    return table("latency in ms", titles, rows);
  }

  private String warmUpTable() {
    List<String> rows = new ArrayList<>();
    warmUps.forEach(
        (engine, results) -> {
          List<String> cells =
              rounds.stream()
                  .map(results::get)
                  .map(result -> result == null ? MISSING : result.text())
                  .toList();
          rows.add(row(engine.title(), cells));
        });
    return table("warm-up", rounds.stream().map(round -> "round " + round).toList(), rows);
  }

  /** Returns no ratio if a reference failed in the round, because it may have been the fastest. */
  private Optional<Figure> ratio(
      EngineKind engine, List<EngineKind> references, int round, Column column) {
    List<Figure> rates =
        references.stream().flatMap(reference -> rate(reference, round, column).stream()).toList();
    if (rates.size() < references.size()) {
      return Optional.empty();
    }
    return rates.stream()
        .reduce(Figure::max)
        .filter(best -> best.value > 0)
        .flatMap(best -> rate(engine, round, column).map(own -> own.dividedBy(best)));
  }

  private Optional<Figure> rate(EngineKind engine, int round, Column column) {
    return figure(engine, round, column, measurement -> measurement.commandsPerSecond() / 1000);
  }

  private Optional<Figure> figure(
      EngineKind engine, int round, Column column, ToDoubleFunction<Measurement> value) {
    return Optional.ofNullable(measurements.get(new Key(engine, round, column)))
        .map(measurement -> new Figure(value.applyAsDouble(measurement), measurement.disturbed()))
        .filter(figure -> !Double.isNaN(figure.value));
  }

  /** Returns the median and the range of the rounds that have a figure. */
  private String cell(IntFunction<Optional<Figure>> figureOfRound) {
    List<Figure> figures =
        rounds.stream().flatMap(round -> figureOfRound.apply(round).stream()).toList();
    if (figures.isEmpty()) {
      return MISSING;
    }
    return Spread.of(figures.stream().map(Figure::value).toList()).text()
        + (figures.stream().anyMatch(Figure::disturbed) ? MARK : "");
  }

  private List<String> perColumn(Function<Column, String> text) {
    return columns.stream().map(text).toList();
  }

  private static String table(String corner, List<String> titles, List<String> rows) {
    if (titles.isEmpty() || rows.isEmpty()) {
      return "";
    }
    return row(corner, titles)
        + "|---|"
        + "--:|".repeat(titles.size())
        + "\n"
        + String.join("", rows);
  }

  private static String row(String title, List<String> cells) {
    return "| " + title + " | " + String.join(" | ", cells) + " |\n";
  }
}
