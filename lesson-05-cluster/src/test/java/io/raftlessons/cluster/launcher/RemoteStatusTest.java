package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.http.AdminHttp;
import io.raftlessons.cluster.http.LocalHttp;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Asks node-1, whose answer names node-2 as another member. */
class RemoteStatusTest {
  private HttpServer first;
  private HttpServer second;

  @BeforeEach
  void start() throws IOException {
    first = server();
    second = server();
    answer(
        first,
        200,
        String.format(
            Locale.ROOT,
            """
        {"node": "node-1", "fingerprint": "7", "latest_configuration": {"index": 1, "members": [
          {"name": "node-1", "address": "127.0.0.1:1", "ports": {"admin": %d}},
          {"name": "node-2", "address": "127.0.0.1:2", "ports": {"admin": %d}}]}}
        """,
            first.getAddress().getPort(),
            second.getAddress().getPort()));
  }

  @AfterEach
  void stop() {
    first.stop(0);
    second.stop(0);
  }

  private static HttpServer server() throws IOException {
    HttpServer server = LocalHttp.server();
    server.start();
    return server;
  }

  private static void answer(HttpServer server, int status, String body) {
    server.createContext("/cluster", exchange -> LocalHttp.answer(exchange, status, body));
  }

  private static URI url(HttpServer server) {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  private static StatusReport status(URI... admins) {
    AdminHttp http = new AdminHttp(ConfigLoader.load(Map.of(), Map.of()));
    return new RemoteStatus(PatientClient.once(http), List.of(admins)).read().status();
  }

  private StatusReport.Node secondNode() {
    return status(url(first)).nodes().get(1);
  }

  @Test
  void nodeOfAnotherClusterIsNamed() {
    answer(second, 200, "{\"node\": \"node-2\", \"fingerprint\": \"8\"}");
    assertThat(status(url(first), url(second)).foreign()).containsExactly("node-2");
  }

  @Test
  void nodeThatRefusesTheTokenIsReportedWithItsMessage() {
    answer(second, 401, "{\"message\": \"wrong token\"}");
    assertThat(secondNode().state()).isEqualTo("error");
    assertThat(secondNode().end()).contains("wrong token");
  }

  /** The configuration of such a node is empty. */
  @Test
  void nodeThatHasNotJoinedYetIsSkipped() {
    answer(
        second,
        200,
        "{\"node\": \"node-2\", \"fingerprint\": \"7\", \"latest_configuration\": {\"members\": []}}");
    assertThat(status(url(second), url(first)).nodes()).hasSize(2);
    assertThatThrownBy(() -> status(url(second)))
        .hasMessageContaining("has not joined its cluster yet");
  }

  @Test
  void nodeThatCannotBeReachedIsReportedWithTheReason() {
    second.stop(0);
    assertThat(secondNode().state()).isEqualTo("no answer");
    assertThat(secondNode().end()).contains("no connection");
  }

  @Test
  void onlyNodeIsAskedAgainIfItMissesTheFirstLimit() {
    AtomicBoolean isFirstRequest = new AtomicBoolean(true);
    byte[] view =
        String.format(
                Locale.ROOT,
                """
        {"node": "node-2", "fingerprint": "7", "latest_configuration": {"index": 1, "members": [
          {"name": "node-2", "address": "127.0.0.1:2", "ports": {"admin": %d}}]}}
        """,
                second.getAddress().getPort())
            .getBytes(StandardCharsets.UTF_8);
    second.createContext(
        "/cluster",
        exchange -> {
          if (!isFirstRequest.getAndSet(false)) { // The first request never gets an answer.
            exchange.sendResponseHeaders(200, view.length);
            exchange.getResponseBody().write(view);
            exchange.close();
          }
        });
    AdminHttp http = new AdminHttp(ConfigLoader.load(Map.of(), Map.of()));
    RemoteStatus status =
        new RemoteStatus(PatientClient.once(http, Duration.ofMillis(500)), List.of(url(second)));

    assertThat(status.readOrRetryWith(PatientClient.once(http)).status().nodes())
        .extracting(StatusReport.Node::state)
        .containsExactly(StatusReport.RUNNING);
  }

  /** In the case of https, the node does not even finish the handshake. */
  @ParameterizedTest
  @ValueSource(strings = {"http", "https"})
  void nodeThatAcceptsConnectionsButNeverAnswersIsSlowAndNotDown(String scheme) throws IOException {
    AdminHttp http = new AdminHttp(ConfigLoader.load(Map.of(), Map.of()));
    PatientClient client =
        new PatientClient(http, Duration.ofMillis(50), Duration.ofMillis(200), line -> {});
    try (ServerSocket hung = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
      URI node = URI.create(scheme + "://127.0.0.1:" + hung.getLocalPort());
      assertThatThrownBy(() -> new RemoteStatus(client, List.of(node)).read())
          .hasMessageContaining("it accepts connections, but gave no answer")
          .hasMessageContaining("may still serve clients");
    }
  }
}
