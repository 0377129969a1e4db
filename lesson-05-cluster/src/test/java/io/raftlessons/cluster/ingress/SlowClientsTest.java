package io.raftlessons.cluster.ingress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the ingress with more slow clients than it has threads. */
@Tag("slow")
@Tag("release")
class SlowClientsTest {
  private static final int SLOW = 20;

  /** The slow clients never time out, so a request that waited for them would get no answer. */
  private static final Duration IDLE = Duration.ofHours(1);

  private static final String HOST = " HTTP/1.1\r\nHost: x\r\n";

  private final IngressFixture http = new IngressFixture(64, 64, IngressFixture.DEADLINE, IDLE);
  private final List<Socket> slow = new ArrayList<>();

  private void connectSlowClients(String request) throws IOException {
    for (int i = 0; i < SLOW; i++) {
      Socket client = new Socket();
      client.setReceiveBufferSize(1024);
      client.connect(new InetSocketAddress("127.0.0.1", http.ingress.port()));
      client.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      slow.add(client);
    }
  }

  private void assertOthersAreServed() {
    assertThat(http.post("/Counter/k/add", "1").body()).isEqualTo("1");
    assertThat(http.get("/Counter/k/get").body()).isEqualTo("1");
  }

  @AfterEach
  void close() throws IOException {
    for (Socket client : slow) {
      client.close();
    }
    http.close();
  }

  @Test
  void slowBodiesDoNotDelayOtherClients() throws IOException {
    connectSlowClients("POST /Counter/slow/add" + HOST + "Content-Length: 100\r\n\r\n1");
    assertOthersAreServed();
  }

  /**
   * The ingress reads only a few large bodies at the same time, and each slow client occupies one
   * of these slots.
   */
  @Test
  void slowLargeBodiesDoNotDelayOtherLargeBodies() throws IOException {
    connectSlowClients(
        "POST /KeyValue/slow/put" + HOST + "Content-Length: 900000\r\n\r\n" + "1".repeat(20_000));
    String large = "\"" + "x".repeat(900_000) + "\"";
    assertThat(http.post("/KeyValue/large/put", large).statusCode()).isEqualTo(200);
  }

  @Test
  void slowHeadsDoNotDelayOtherClients() throws IOException {
    connectSlowClients("POST /Counter/slow/add" + HOST + "Conten");
    assertOthersAreServed();
  }

  /** Each client requests more than the socket buffers of the operating system hold. */
  @Test
  void slowReadersDoNotDelayOtherClients() throws IOException {
    String large = "\"" + "x".repeat((1 << 20) - 2) + "\"";
    assertThat(http.post("/KeyValue/large/put", large).statusCode()).isEqualTo(200);
    connectSlowClients(("GET /KeyValue/large/get" + HOST + "\r\n").repeat(12));
    await().until(() -> slow.get(SLOW - 1).getInputStream().available() > 0);
    assertOthersAreServed();
  }
}
