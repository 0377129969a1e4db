package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.text.TerminalText;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** The commands that show or change registered services, their state and their calls. */
final class RegisteredServiceCommands extends BaseCommand {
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
      @Option(
              names = "--clear-finished",
              description =
                  "Delete the state of the service's finished workflows, and skip the others.")
          boolean clearFinished,
      @Option(names = "--json", description = PRINT_JSON) boolean json) {
    if (clearFinished) {
      if (!"state".equals(what) || service == null || key != null || clear) {
        throw new CommandException(
            "the command must be like: cluster services state Orders --clear-finished");
      }
      change("DELETE", "/state/finished?" + query("service", service));
      return;
    }
    if (what != null || clear) {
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
      @Nullable String what,
      @Nullable String service,
      @Nullable String key,
      boolean clear,
      boolean json) {
    if (!"state".equals(what) || (clear && service == null)) {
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
      out().print(table.isEmpty() && isComplete(answer) ? "there is no such state\n" : table);
    }
    requireComplete(answer);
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
      list(answer.path("invocations"), isComplete(answer));
    } else {
      show(answer);
    }
    requireComplete(answer);
  }

  /** Changes calls or state, and prints the node's message, which may contain a user's text. */
  private void change(String method, String path) {
    out().println(TerminalText.line(cluster().send(method, path).path("message").asString("done")));
  }

  private static String query(String name, @Nullable String value) {
    return value == null ? "" : name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8) + "&";
  }

  private static boolean isComplete(JsonNode answer) {
    return answer.path("silent_partitions").isEmpty();
  }

  private static void requireComplete(JsonNode answer) {
    if (!isComplete(answer)) {
      throw new CommandException(
          "the partitions %s did not answer, so this list may be incomplete. 'cluster doctor' says why"
              .formatted(answer.path("silent_partitions")));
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
}
