package io.raftlessons.cluster.launcher;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftlessons.cluster.admin.ClusterView;
import io.raftlessons.cluster.http.AdminJson;
import io.raftlessons.cluster.partition.PartitionStatus;
import io.raftlessons.cluster.partition.PartitionStatus.SegmentStatus;
import io.raftlessons.cluster.text.TerminalText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** The command that shows the partitions and their logs. */
final class PartitionsCommand extends BaseCommand {
  @Command(
      description =
          "Shows the partitions on each node, or the log of one partition. An LSN is the number of"
              + " a record in the log.")
  void partitions(
      @Parameters(
              paramLabel = "P",
              arity = "0..1",
              description = "The number of a partition, from 0.")
          @Nullable Integer partition,
      @Option(names = "--json", description = PRINT_JSON) boolean json) {
    RunningCluster cluster = cluster();
    StatusReport status = cluster.status();
    Map<String, ClusterView> views = cluster.views(status);
    List<Row> rows = new ArrayList<>();
    views.forEach((node, view) -> view.partitions().forEach(one -> rows.add(new Row(node, one))));
    if (rows.isEmpty()) {
      throw new CommandException("no node answers: 'cluster status' shows which nodes are down");
    }
    rows.sort(Comparator.comparingInt(row -> row.state().id()));
    if (partition != null) {
      int last = rows.get(rows.size() - 1).state().id();
      rows.removeIf(row -> row.state().id() != partition);
      if (rows.isEmpty()) {
        throw new CommandException(
            String.format(
                Locale.ROOT, "there is no partition %d; the last one is %d", partition, last));
      }
    }
    List<String> silent =
        status.nodes().stream()
            .map(StatusReport.Node::node)
            .filter(node -> !views.containsKey(node))
            .toList();
    if (json) {
      JsonNode all = AdminJson.MAPPER.valueToTree(new Report(rows, silent));
      out().println(all.toPrettyString());
      return;
    }
    out().print(partition == null ? overview(rows) : segments(rows));
    silent.forEach(node -> out().printf("%s does not answer%n", TerminalText.line(node)));
  }

  /** The output of {@code --json}. */
  private record Report(List<Row> partitions, List<String> silentNodes) {}

  private static Table overview(List<Row> rows) {
    Table table =
        new Table(
            "P-ID",
            "NODE",
            "MODE",
            "STATUS",
            "LEADER",
            "EPOCH",
            "APPLIED-LSN",
            "PERSISTED-LSN",
            "ARCHIVED-LSN",
            "LAST-UPDATE",
            "ATTEMPTS");
    for (Row row : rows) {
      PartitionStatus state = row.state();
      table.row(
          state.id(),
          row.node(),
          state.mode(),
          state.status(),
          state.leader(),
          state.epoch(),
          state.appliedLsn(),
          state.persistedLsn(),
          state.archivedLsn(),
          state.ageMillis() + " ms ago",
          state.attempts());
    }
    return table;
  }

  /** The state of a partition on a node. */
  private record Row(String node, @JsonUnwrapped PartitionStatus state) {}

  /** Returns the segments as the node with the newest epoch knows them, with all copies. */
  private static Table segments(List<Row> rows) {
    Row newest = Collections.max(rows, Comparator.comparingLong(row -> row.state().epoch()));
    Table table = new Table("FIRST-LSN", "EPOCH", "LEADER", "SEGMENT", "COPIES");
    for (SegmentStatus segment : newest.state().segments()) {
      List<String> copies = new ArrayList<>();
      for (Row row : rows) {
        row.state().segments().stream()
            .filter(one -> one.id().equals(segment.id()))
            .flatMap(one -> one.copy().stream())
            .map(copy -> copy.lastLsn() + (copy.sealed() ? " (sealed)" : ""))
            .forEach(end -> copies.add(row.node() + " to " + end));
      }
      table.row(
          segment.firstLsn(),
          segment.epoch(),
          segment.leader(),
          segment.id(),
          copies.isEmpty() ? "-" : String.join(", ", copies));
    }
    return table;
  }
}
