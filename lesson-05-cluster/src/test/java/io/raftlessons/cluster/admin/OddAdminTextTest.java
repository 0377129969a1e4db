package io.raftlessons.cluster.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.http.HttpSecurity;
import io.raftlessons.cluster.services.invoker.Discovery;
import io.raftlessons.cluster.services.invoker.JettyServiceClient;
import io.raftlessons.cluster.services.machine.LocalPartitions;
import io.raftlessons.cluster.text.OddTexts;
import io.raftlessons.runtime.EventLoop;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.StringNode;

/** No text in a request may keep the admin port busy or cause an internal error. */
class OddAdminTextTest {
  private static final int LENGTH = 3_000;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final JettyServiceClient client = new JettyServiceClient();
  private final NodeMetrics metrics = new NodeMetrics(new FakeNode());
  private final AdminServer admin =
      AdminServer.start(
          "127.0.0.1",
          0,
          HttpSecurity.NONE,
          new FakeNode(),
          metrics,
          new ServiceAdmin(
              new LocalPartitions(1).calls(new DirectLoop()),
              new Discovery(client),
              Optional::empty));

  /** Runs each task at once. */
  private static final class DirectLoop implements EventLoop {
    @Override
    public long now() {
      return 0;
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
      return () -> {};
    }
  }

  @AfterEach
  void stop() throws IOException {
    admin.close();
    metrics.close();
    client.close();
  }

  private void assertAnswered(String method, String path, String body) throws Exception {
    HttpResponse<String> answer =
        http.send(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + admin.port() + path))
                .header("content-type", "application/json")
                .timeout(Duration.ofSeconds(5))
                .method(method, BodyPublishers.ofString(body))
                .build(),
            BodyHandlers.ofString());
    assertThat(answer.statusCode())
        .as("%.100s %.100s: %s", path, body, answer.body())
        .isIn(200, 400, 404, 413, 414, 501);
  }

  @Test
  void anySqlIsAnsweredQuickly() throws Exception {
    for (String sql :
        OddTexts.of(
            LENGTH,
            "SELECT id, target FROM sys_invocation_status WHERE target LIKE 'A/%' AND status != 'completed' LIMIT 5",
            "SELECT id, target FROM sys_invocation_status WHERE (id = 'a' OR id = 'b')",
            "SELECT COUNT(1) FROM sys_invocation_status WHERE pinned_deployment_id = 'dp_1'")) {
      assertAnswered("POST", "/query", "{\"query\":" + StringNode.valueOf(sql) + "}");
    }
  }

  @Test
  void anyChangeOfAServiceIsAnsweredQuickly() throws Exception {
    for (String body : OddTexts.of(LENGTH, "{\"idempotency_retention\":\"1 day 2h 3m\"}")) {
      assertAnswered("PATCH", "/services/A", body);
    }
  }

  @Test
  void anyParameterIsAnsweredQuickly() throws Exception {
    for (String text : OddTexts.of(LENGTH / 3, "12", "A/b/c")) {
      String value = URLEncoder.encode(text, UTF_8);
      assertAnswered("GET", "/cluster?details_after=" + value, "");
      assertAnswered("GET", "/invocations?limit=" + value, "");
      assertAnswered("GET", "/invocations?service=" + value, "");
    }
  }
}
