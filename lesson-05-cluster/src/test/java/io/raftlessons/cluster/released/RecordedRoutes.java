package io.raftlessons.cluster.released;

import com.google.common.collect.MoreCollectors;
import io.raftlessons.cluster.http.LocalHttp;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Sends the requests of {@code released/routes-VERSION.txt} to a cluster of one node, and returns
 * the answers in the form in which that file has them. Used by one thread.
 */
final class RecordedRoutes {
  private static final Path DIRECTORY = Path.of("src/test/resources/released");

  static final String REQUEST = "> ";
  static final String ANSWER = "< ";

  private static final JsonMapper JSON = JsonMapper.shared();
  private static final Pattern INVOCATION = Pattern.compile("inv_[0-9a-f]{32}");
  private static final Pattern NUMBERED = Pattern.compile("\\$CALL(\\d+)");
  private static final Pattern DEPLOYMENT = Pattern.compile("dp_1000000[0-9a-f]{16}");
  private static final Set<String> HEADERS = Set.of("content-type", "allow", "retry-after");

  private final HttpClient http = LocalHttp.http11Client();
  private final Map<String, Integer> ports;
  private final String service;

  /** The ids of invocations, in the order in which the answers have first named them. */
  private final List<String> calls = new ArrayList<>();

  /** The id of the deployment; "" before the registration. */
  private String deployment = "";

  /**
   * @param service the URI of a {@code CannedService}
   */
  RecordedRoutes(int admin, int ingress, String service) {
    this.ports = Map.of("admin", admin, "ingress", ingress);
    this.service = service;
  }

  /** Returns the file of the last release. */
  static Path file() throws IOException {
    try (Stream<Path> files = Files.list(DIRECTORY)) {
      return files
          .filter(file -> file.getFileName().toString().matches("routes-[0-9.]+\\.txt"))
          .collect(MoreCollectors.onlyElement());
    }
  }

  /**
   * Returns the status, headers and body of the answer to a request.
   *
   * @param line like {@code > ingress POST /Counter/a/add | 1 | idempotency-key: k}
   */
  ObjectNode send(String line) throws IOException, InterruptedException {
    String[] parts =
        NUMBERED
            .matcher(line.substring(REQUEST.length()))
            .replaceAll(number -> calls.get(Integer.parseInt(number.group(1))))
            .replace("$SERVICE", service)
            .replace("$DEPLOYMENT", deployment)
            .split(" \\| ", -1);
    String[] head = parts[0].split(" ", -1);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(head[0]) + head[2]))
            .timeout(Duration.ofSeconds(30))
            .header("content-type", "application/json")
            .method(head[1], BodyPublishers.ofString(parts.length > 1 ? parts[1] : ""));
    for (int i = 2; i < parts.length; i++) {
      String[] header = parts[i].split(": ", 2);
      request.setHeader(header[0], header[1]);
    }
    return describe(http.send(request.build(), BodyHandlers.ofString()));
  }

  private ObjectNode describe(HttpResponse<String> response) {
    ObjectNode answer = JSON.createObjectNode().put("status", response.statusCode());
    ObjectNode headers = answer.putObject("headers");
    response.headers().map().keySet().stream()
        .filter(name -> HEADERS.contains(name) || name.startsWith("x-restate"))
        .forEach(
            name -> headers.put(name, named(response.headers().firstValue(name).orElseThrow())));
    answer.set("body", body(response, headers.path("content-type").asString("")));
    return answer;
  }

  private JsonNode body(HttpResponse<String> response, String type) {
    if (response.uri().getPath().equals("/metrics")) {
      ObjectNode types = JSON.createObjectNode();
      response
          .body()
          .lines()
          .filter(
              line -> line.startsWith("# TYPE ") && !line.matches("# TYPE (jvm|process|system)_.*"))
          .map(line -> line.split(" ", -1))
          .forEach(words -> types.put(words[2], words[3]));
      return types;
    }
    return type.startsWith("application/json") && !response.body().isEmpty()
        ? JSON.readTree(named(response.body()))
        : StringNode.valueOf(named(response.body()));
  }

  /** Replaces the ids, addresses and times that differ in each run by names. */
  private String named(String text) {
    DEPLOYMENT.matcher(text).results().findFirst().ifPresent(id -> deployment = id.group());
    return INVOCATION
        .matcher(DEPLOYMENT.matcher(text).replaceAll("\\$DEPLOYMENT"))
        .replaceAll(
            id -> {
              if (!calls.contains(id.group())) {
                calls.add(id.group());
              }
              return "\\$CALL" + calls.indexOf(id.group());
            })
        .replace(service, "$SERVICE")
        .replaceAll("127\\.0\\.0\\.1:\\d+", "\\$ADDRESS")
        .replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z", "\\$TIME");
  }
}
