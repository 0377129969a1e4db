package io.raftlessons.cluster.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.http.HttpSecurity;
import io.raftlessons.runtime.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class WaitingServerTest {
  private final int port = FreePorts.next();
  @AutoClose private final HttpClient http = HttpClient.newHttpClient();

  @AutoClose
  private final WaitingServer server =
      new WaitingServer(
          "node-1",
          new InetSocketAddress("127.0.0.1", port),
          new HttpSecurity(Optional.empty(), Optional.of("secret")));

  private HttpResponse<String> get(String path) throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + port + path);
    return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
  }

  @Test
  void waitingNodeIsAliveButNotReadyAndNamesItsLatestReason() throws Exception {
    server.answerWith("waiting for node-2");
    server.answerWith("waiting for node-3");

    assertThat(get("/health")).returns(200, HttpResponse::statusCode);
    assertThat(get("/health").body()).contains("\"status\":\"waiting for node-3\"");
    assertThat(get("/health?ready")).returns(503, HttpResponse::statusCode);
    assertThat(get("/health?ready").body()).contains("\"message\":\"waiting for node-3\"");
  }

  @Test
  void otherPathsNeedTheToken() throws Exception {
    server.answerWith("waiting");
    assertThat(get("/cluster")).returns(401, HttpResponse::statusCode);
  }

  @Test
  void closedServerLeavesThePortToTheAdminServer() throws Exception {
    server.answerWith("waiting");
    get("/health");
    server.close();
    try (ServerSocket next = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertThat(next.isBound()).isTrue();
    }
  }
}
