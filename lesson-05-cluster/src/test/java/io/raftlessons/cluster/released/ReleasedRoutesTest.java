package io.raftlessons.cluster.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.cluster.launcher.Commands;
import io.raftlessons.cluster.node.SingleNode;
import io.raftlessons.cluster.services.invoker.CannedService;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares the answers of the admin port and of the ingress with those of the last release. An
 * answer may have further fields and headers; nothing else may change.
 */
@Tag("cluster")
class ReleasedRoutesTest {
  private static final JsonMapper JSON = JsonMapper.shared();

  @Tag("slow")
  @Test
  void routesAnswerAsInTheRelease(@TempDir Path data) throws Exception {
    Commands settings = new Commands(data);
    try (CannedService service = new CannedService();
        SingleNode node = new SingleNode(data, settings.environment)) {
      RecordedRoutes routes =
          new RecordedRoutes(
              settings.port(1, Listener.ADMIN), settings.port(1, Listener.INGRESS), service.uri());
      List<String> lines = Files.readAllLines(RecordedRoutes.file());
      assertThat(lines)
          .filteredOn(line -> line.startsWith(RecordedRoutes.REQUEST))
          .hasSizeGreaterThan(80);
      for (int i = 0; i < lines.size(); i++) {
        if (lines.get(i).startsWith(RecordedRoutes.REQUEST)) {
          check(routes, lines.get(i), lines.get(i + 1).substring(RecordedRoutes.ANSWER.length()));
        }
      }
      assertThat(node.failure()).isEmpty();
    }
  }

  /** Repeats a GET request until its answer fits, because calls proceed in the background. */
  private static void check(RecordedRoutes routes, String request, String recorded)
      throws Exception {
    if (request.contains(" GET ")) {
      await()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(20))
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(() -> checkOnce(routes, request, recorded));
    } else {
      checkOnce(routes, request, recorded);
    }
  }

  private static void checkOnce(RecordedRoutes routes, String request, String recorded)
      throws Exception {
    JsonNode answer = routes.send(request);
    assertThat(changes("", JSON.readTree(recorded), answer))
        .as("%s: %s", request, answer)
        .isEmpty();
  }

  /** Returns where an answer differs from the recorded one, except for further fields. */
  private static List<String> changes(String path, JsonNode recorded, JsonNode actual) {
    List<String> changes = new ArrayList<>();
    if (recorded.isObject() && actual.isObject()) {
      for (String name : recorded.propertyNames()) {
        changes.addAll(changes(path + "/" + name, recorded.path(name), actual.path(name)));
      }
    } else if (recorded.isArray() && actual.isArray() && recorded.size() == actual.size()) {
      IntStream.range(0, recorded.size())
          .forEach(i -> changes.addAll(changes(path + "/" + i, recorded.get(i), actual.get(i))));
    } else if (!recorded.equals(actual)
        && !recorded.toString().equals("\"<" + actual.getNodeType() + ">\"")) {
      changes.add(
          "%s was %s and is %s"
              .formatted(path, recorded, actual.isMissingNode() ? "missing" : actual));
    }
    return changes;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{'a':[{'b':'x','new':1}],'n':7,'new':1} | 0",
        "{'a':[{'b':'y'}],'n':7}                 | 1",
        "{'a':[{'b':'x'}],'n':'7'}               | 1",
        "{'a':[{'b':'x'},{'b':'x'}],'n':7}       | 1",
        "{'a':[{}]}                              | 2"
      })
  void comparisonAllowsOnlyFurtherFields(String answer, int found) {
    JsonNode recorded = JSON.readTree("{\"a\":[{\"b\":\"x\"}],\"n\":\"<NUMBER>\"}");
    assertThat(changes("", recorded, JSON.readTree(answer.replace('\'', '"')))).hasSize(found);
  }
}
