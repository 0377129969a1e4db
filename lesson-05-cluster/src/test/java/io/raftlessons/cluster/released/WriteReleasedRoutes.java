package io.raftlessons.cluster.released;

import io.raftlessons.cluster.services.invoker.CannedService;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends the requests in a file {@code released/routes-VERSION.txt} to a new cluster of the released
 * program, and records the answers in that file. The arguments are the file, the node's admin port
 * and its ingress port; {@code docs/contributing.md} has the commands.
 */
public final class WriteReleasedRoutes {
  /** Time for the node to finish the work of the previous request. */
  private static final long PAUSE_MILLIS = 150;

  /** The fields whose values depend on the run in all routes. */
  private static final Set<String> VARIABLE = Set.of("failures", "bytes");

  /** The further fields of the measuring routes that depend on the run, machine or version. */
  private static final Set<String> MEASURED = Set.of("fingerprint", "id", "version", "problems");

  /** The routes whose numbers are all positions in logs, measurements or ports. */
  private static final String MEASURING = "> admin \\w+ /(cluster|health|members|snapshots).*";

  private WriteReleasedRoutes() {}

  public static void main(String[] arguments) throws Exception {
    Path file = Path.of(arguments[0]);
    List<String> lines = new ArrayList<>();
    try (CannedService service = new CannedService()) {
      RecordedRoutes routes =
          new RecordedRoutes(
              Integer.parseInt(arguments[1]), Integer.parseInt(arguments[2]), service.uri());
      for (String line : Files.readAllLines(file)) {
        if (!line.startsWith(RecordedRoutes.ANSWER)) {
          lines.add(line);
        }
        if (line.startsWith(RecordedRoutes.REQUEST)) {
          Thread.sleep(PAUSE_MILLIS);
          lines.add(RecordedRoutes.ANSWER + withoutVariableValues(line, routes.send(line)));
        }
      }
    }
    Files.write(file, lines);
  }

  private static ObjectNode withoutVariableValues(String request, ObjectNode answer) {
    String type = answer.path("headers").path("content-type").asString("");
    if (type.contains("html") || type.contains("zip") || type.contains("octet-stream")) {
      return answer.put("body", "<STRING>");
    }
    boolean measuring = request.matches(MEASURING);
    boolean prose = answer.path("status").asInt() >= 400 || measuring;
    if (prose && answer.path("body") instanceof ObjectNode body && body.has("message")) {
      body.put("message", "<STRING>"); // Messages for people may be improved.
    }
    mask(answer.path("body"), measuring);
    return answer;
  }

  private static void mask(JsonNode json, boolean measuring) {
    json.forEach(child -> mask(child, measuring));
    if (json instanceof ObjectNode object) {
      for (String name : List.copyOf(object.propertyNames())) {
        JsonNode value = object.path(name);
        boolean measured = MEASURED.contains(name) || (value.isNumber() && !name.equals("code"));
        if (VARIABLE.contains(name) || (measuring && measured)) {
          object.put(name, "<" + value.getNodeType() + ">");
        }
      }
    }
  }
}
