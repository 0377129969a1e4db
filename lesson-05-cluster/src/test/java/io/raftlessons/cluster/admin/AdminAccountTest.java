package io.raftlessons.cluster.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.http.LocalHttp;
import io.raftlessons.cluster.security.ClientAccount;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that the admin port serves only the allowed accounts. */
class AdminAccountTest {
  private final HttpClient http = LocalHttp.http11Client();
  private final ClientAccount client = new ClientAccount();
  private final FakeNode node = new FakeNode();
  private final NodeMetrics metrics = new NodeMetrics(node);
  private final AdminServer admin = AdminServer.start("127.0.0.1", 0, client.http(), node, metrics);

  @AfterEach
  void stop() {
    admin.close();
    metrics.close();
  }

  private HttpResponse<String> get(String path) throws Exception {
    return http.send(LocalHttp.request(admin.port(), path).build(), BodyHandlers.ofString());
  }

  @Test
  void anotherAccountGetsOnlyHealthAndMetrics() throws Exception {
    for (String path : List.of("/health", "/health?ready", "/metrics")) {
      assertThat(get(path).statusCode()).as(path).isEqualTo(200);
    }
    for (String path : List.of("/", "/cluster", "/v2/deployments", "/health/../cluster")) {
      HttpResponse<String> refusal = get(path);
      assertThat(refusal.statusCode()).as(path).isEqualTo(403);
      assertThat(refusal.body()).contains(ClientAccount.REFUSAL);
    }
  }

  @Test
  void nodesAccountIsServed() throws Exception {
    client.uid = ClientAccount.NODE;
    assertThat(get("/cluster").statusCode()).isEqualTo(200);
  }
}
