package io.raftlessons.cluster.launcher;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftlessons.cluster.backup.BackupFile;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.LocalFiles;
import io.raftlessons.cluster.http.AdminJson;
import io.raftlessons.cluster.partition.PartitionStatus;
import io.raftlessons.cluster.partition.PartitionStatus.SegmentStatus;
import io.raftlessons.cluster.s3.S3SnapshotStore;
import io.raftlessons.cluster.text.TerminalText;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** The commands for what the cluster stores: partitions, calls of services, and snapshots. */
final class DataCommands extends BaseCommand {
  /** Taking a snapshot may take long, because the state may be large and the disk slow. */
  private static final Duration SNAPSHOT_LIMIT = Duration.ofMinutes(1);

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
    List<Row> rows = new ArrayList<>();
    cluster()
        .views()
        .forEach((node, view) -> view.partitions().forEach(one -> rows.add(new Row(node, one))));
    rows.sort(Comparator.comparingInt(row -> row.state().id()));
    String nobody = "no node answers: 'cluster status' shows which nodes are down";
    if (partition != null) {
      int last = rows.isEmpty() ? -1 : rows.get(rows.size() - 1).state().id();
      rows.removeIf(row -> row.state().id() != partition);
      if (rows.isEmpty()) {
        throw new CommandException(
            last < 0
                ? nobody
                : String.format(
                    Locale.ROOT, "there is no partition %d; the last one is %d", partition, last));
      }
    }
    if (json) {
      JsonNode all = AdminJson.MAPPER.valueToTree(Map.of("partitions", rows));
      out().println(all.toPrettyString());
    } else if (partition != null) {
      out().print(segments(rows));
    } else if (rows.isEmpty()) {
      out().println(nobody);
    } else {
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
      out().print(table);
    }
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

  @Command(
      description = {
        "Shows the registered services.",
        "With 'state', shows the state of objects and workflows, also of services that are no longer"
            + " registered."
      },
      footer = {
        "",
        "Register a service at the admin port of any node:",
        "  curl localhost:9070/deployments -H 'content-type: application/json' \\",
        "    -d '{\"uri\":\"http://localhost:9080\"}'"
      })
  void services(
      @Parameters(index = "0", paramLabel = "state", arity = "0..1", description = "As above.")
          @Nullable String what,
      @Parameters(
              index = "1",
              paramLabel = "SERVICE",
              arity = "0..1",
              description = "Only the state of this service.")
          @Nullable String service,
      @Parameters(
              index = "2",
              paramLabel = "KEY",
              arity = "0..1",
              description = "Only the state with this key, with its values.")
          @Nullable String key,
      @Option(names = "--clear", description = "Delete this state. No call may use it.")
          boolean clear,
      @Option(names = "--json", description = PRINT_JSON) boolean json) {
    if (what != null) {
      state(what, service, key, clear, json);
      return;
    }
    JsonNode deployments = cluster().send("GET", "/deployments");
    if (json) {
      out().println(deployments.toPrettyString());
      return;
    }
    Table table = new Table("SERVICE", "TYPE", "REVISION", "HANDLERS", "URI", "DEPLOYMENT");
    for (JsonNode deployment : deployments.path("deployments")) {
      for (JsonNode one : deployment.path("services")) {
        table.row(
            one.path("name").asString(""),
            one.path("ty").asString(""),
            one.path("revision").asString(""),
            String.join(",", one.path("handlers").findValuesAsString("name")),
            deployment.path("uri").asString(""),
            deployment.path("id").asString(""));
      }
    }
    out()
        .print(
            table.isEmpty()
                ? "no service is registered; 'cluster services --help' says how\n"
                : table);
  }

  private void state(
      String what, @Nullable String service, @Nullable String key, boolean clear, boolean json) {
    if (!what.equals("state") || (clear && service == null)) {
      throw new CommandException(
          "the command must be like: cluster services state Orders 7 --clear");
    }
    String path = "/state?" + query("service", service) + query("key", key);
    if (clear) {
      change("DELETE", path);
      return;
    }
    JsonNode answer = cluster().send("GET", path);
    Table table = new Table("SERVICE", "KEY", "BYTES");
    answer.path("objects").forEach(one -> table.row(one, "service", "key", "bytes"));
    if (json || (key != null && !table.isEmpty())) {
      out().println(answer.toPrettyString());
    } else {
      out().print(table.isEmpty() ? "there is no such state\n" : table);
      warnIfIncomplete(answer);
    }
  }

  /** The options that change calls. */
  static final class CallAction {
    @Option(
        names = "--cancel",
        description = "Ask the handlers to end. They can clean up first. Resumes paused calls.")
    boolean cancel;

    @Option(
        names = "--kill",
        description = "End the calls at once, with all that they have called.")
    boolean kill;

    @Option(names = "--pause", description = "Stop the calls until they are resumed.")
    boolean pause;

    @Option(
        names = "--resume",
        description = "Continue paused calls, and retry others without a delay.")
    boolean resume;

    @Option(names = "--purge", description = "Delete calls that have ended, with their outputs.")
    boolean purge;

    @Option(
        names = "--restart-as-new",
        description = "Call the handlers again with the inputs of calls that have ended.")
    boolean restart;

    /** Returns the name of the action in the admin API. */
    String path() {
      return cancel
          ? "/cancel"
          : kill
              ? "/kill"
              : pause ? "/pause" : resume ? "/resume" : purge ? "/purge" : "/restart-as-new";
    }
  }

  @Command(
      description =
          "Shows or changes calls of registered services. Shows a single call with its journal.")
  void invocations(
      @Parameters(
              paramLabel = "CALLS",
              arity = "0..1",
              description =
                  "The id of a call, as in the header x-restate-id, or what was called: Greeter,"
                      + " Greeter/greet, Orders/7 or Orders/7/pay.")
          @Nullable String calls,
      @Option(
              names = "--status",
              paramLabel = "STATUS",
              description =
                  "Only calls that are scheduled, waiting, running, backing-off, suspended, paused"
                      + " or ended.")
          @Nullable String status,
      @ArgGroup @Nullable CallAction action,
      @Option(
              names = "--deployment",
              paramLabel = "ID",
              description = "With --resume: continue in this deployment, or in the 'latest'.")
          @Nullable String deployment,
      @Option(names = "--json", description = PRINT_JSON) boolean json) {
    String id = calls != null && calls.startsWith("inv_") ? calls : null;
    if (id != null && !id.matches("inv_[0-9a-f]{32}")) {
      throw new CommandException(id + " is not the id of an invocation");
    }
    if (action != null && calls == null && status == null) {
      throw new CommandException(
          "name the invocation, a service or a status: cluster invocations Greeter --pause");
    }
    String path =
        "/invocations"
            + (id == null ? "" : "/" + id)
            + (action == null ? "" : action.path())
            + "?"
            + query("target", id == null ? calls : null)
            + query("status", status)
            + query("deployment", deployment);
    if (action != null) {
      change("PATCH", path);
      return;
    }
    JsonNode answer = cluster().send("GET", path);
    if (json) {
      out().println(answer.toPrettyString());
    } else if (id == null) {
      list(answer.path("invocations"), answer.path("silent_partitions").isEmpty());
      warnIfIncomplete(answer);
    } else {
      show(answer);
    }
  }

  /** Changes calls or state, and prints the node's message, which may contain a user's text. */
  private void change(String method, String path) {
    out().println(TerminalText.line(cluster().send(method, path).path("message").asString("done")));
  }

  private static String query(String name, @Nullable String value) {
    return value == null ? "" : name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8) + "&";
  }

  private void warnIfIncomplete(JsonNode answer) {
    for (JsonNode partition : answer.path("silent_partitions")) {
      out().printf("partition %s did not answer, so this list may be incomplete%n", partition);
    }
  }

  private void list(JsonNode invocations, boolean isComplete) {
    Table table = new Table("ID", "TARGET", "STATUS", "ENTRIES", "FAILURES", "LAST ERROR");
    for (JsonNode one : invocations) {
      table.row(one, "id", "target", "status", "entries", "failures", "last_error");
    }
    out().print(invocations.isEmpty() && isComplete ? "no call is in progress\n" : table);
  }

  private void show(JsonNode invocation) {
    invocation
        .properties()
        .forEach(
            field -> {
              if (!field.getValue().isArray()) {
                String value = TerminalText.line(field.getValue().asString(""));
                out().printf("%-16s %s%n", field.getKey(), value);
              }
            });
    for (JsonNode wait : invocation.path("waits_for")) {
      out().printf("%-16s %s%n", "waits_for", TerminalText.line(wait.path("text").asString("")));
    }
    Table table = new Table("JOURNAL", "BYTES", "TIME", "NAME OR ERROR");
    invocation.path("journal").forEach(one -> table.row(one, "type", "bytes", "time", "name"));
    out().print(table);
  }

  @Command(
      description = {
        "Makes the leader take a snapshot now, and upload it to S3.",
        "By default, S3 keeps the last three such snapshots for at least a week."
      })
  void snapshot() {
    report(cluster().snapshot(SNAPSHOT_LIMIT));
  }

  @Command(
      description =
          "Shows the snapshots in S3, with their ages and why they are kept. The cluster may be running, stopped or lost.")
  void snapshots(
      @Option(
              names = "--check",
              description = "Instead, test whether the S3 store can be used for snapshots.")
          boolean check) {
    ClusterConfig config = StoreSettings.withThoseOfLauncher(config(), this::printProgress);
    if (check) {
      check(config);
      return;
    }
    try {
      BucketAccess.during(config, directory(), () -> list(config));
    } catch (IOException e) {
      throw new CommandException("cannot list the snapshots: " + LocalFiles.reason(e), e);
    }
  }

  private void list(ClusterConfig config) throws IOException {
    try (S3SnapshotStore store = S3SnapshotStore.ofLostCluster(config)) {
      out().print(SnapshotTables.ofOwner(store) + SnapshotTables.ofFormerOwners(store));
    }
  }

  private void check(ClusterConfig config) {
    String destination =
        config.snapshotDestination().map(found -> found + " at " + config.s3Endpoint()).orElse("");
    try {
      BucketAccess.during(
          config,
          directory(),
          () -> S3SnapshotStore.test(config, passed -> out().println("ok: " + passed)));
      out().printf("%s can store the snapshots%n", destination);
    } catch (IOException e) {
      throw new CommandException(
          destination + " cannot store snapshots: " + LocalFiles.reason(e), e);
    }
  }

  @Command(
      description = {
        "Writes the current state of the cluster to a file.",
        "'cluster restore' creates a new cluster from it."
      })
  void backup(
      @Parameters(paramLabel = "FILE", description = "The file to write. It must not exist yet.")
          Path file) {
    if (LocalFiles.exists(file)) {
      throw new CommandException(file + " already exists: choose another name");
    }
    Path parent = file.toAbsolutePath().getParent();
    if (parent == null || !Files.isDirectory(parent)) {
      throw new CommandException(parent + " is not a directory");
    }
    try {
      SnapshotMeta meta = BackupFile.create(file, cluster()::backup);
      out()
          .printf(
              Locale.ROOT,
              "%s is a backup of the cluster up to index %d: %d bytes of state%n",
              file,
              meta.getIndex(),
              meta.getSize());
    } catch (IOException e) {
      throw new CommandException("no backup was made: " + LocalFiles.reason(e), e);
    }
  }
}
