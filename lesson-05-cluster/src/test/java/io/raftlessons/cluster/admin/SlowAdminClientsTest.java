package io.raftlessons.cluster.admin;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.http.SlowClient;
import io.raftlessons.cluster.security.TestTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The liveness probe asks the admin port, so no client may keep the port from answering. */
@Tag("slow")
@Tag("release")
class SlowAdminClientsTest {
  private static final String HOST = " HTTP/1.1\r\nHost: x\r\n";
  private static final String CLOSE = HOST + "Connection: close\r\n\r\n";
  private static final String SLOW_HEAD = "POST /echo" + HOST + "X-Slow: ";
  private static final String SLOW_BODY = "POST /echo" + HOST + "Content-Length: 1000\r\n\r\n ";
  private static final int ANSWER_MILLIS = 8_000;
  private static final Duration SHORT = Duration.ofMillis(400);
  private static final Duration LONG = Duration.ofMinutes(1);

  /** More clients than the admin port has connections. */
  private static final int CLIENTS = 300;

  @TempDir Path directory;

  private final FakeNode node = new FakeNode();
  private final NodeMetrics metrics = new NodeMetrics(node);
  private final List<Socket> clients = new ArrayList<>();
  private final CountDownLatch finish = new CountDownLatch(1);
  private final AtomicInteger waiting = new AtomicInteger();
  private TestTls tls;
  private AdminServer admin;

  private void start(boolean encrypted, Duration arrival) throws IOException {
    tls = TestTls.of(encrypted, directory);
    AdminRoutes routes =
        config -> {
          config.routes.post("/echo", request -> request.result(request.bodyAsBytes()));
          config.routes.get(
              "/wait",
              request -> {
                waiting.incrementAndGet();
                finish.await();
                request.result("done");
              });
        };
    admin =
        AdminServer.start("127.0.0.1", 0, tls.server(), node, metrics, arrival, List.of(routes));
  }

  @AfterEach
  void stop() throws IOException {
    finish.countDown();
    for (Socket client : clients) {
      client.close();
    }
    admin.close();
    metrics.close();
  }

  private Socket connect(Socket client) throws IOException {
    clients.add(client);
    client.connect(new InetSocketAddress("127.0.0.1", admin.port()), ANSWER_MILLIS);
    client.setSoTimeout(ANSWER_MILLIS);
    return client;
  }

  private Socket send(String text) throws IOException {
    Socket client = connect(tls.client().createSocket());
    client.getOutputStream().write(text.getBytes(US_ASCII));
    return client;
  }

  private static String answer(Socket client) throws IOException {
    return new String(client.getInputStream().readAllBytes(), US_ASCII);
  }

  @ParameterizedTest
  @ValueSource(strings = {SLOW_BODY, SLOW_HEAD, "", "GET /health" + HOST + "\r\n"})
  void healthAnswersBesideMoreSlowClientsThanConnections(String beginning) throws IOException {
    start(false, LONG);
    Socket served = send("GET /wait" + CLOSE);
    await().until(() -> waiting.get() == 1);
    for (int i = 0; i < CLIENTS; i++) {
      send(beginning);
    }
    assertThat(answer(send("GET /health" + CLOSE))).startsWith("HTTP/1.1 200 ");
    assertThat(answer(send("GET /cluster" + CLOSE))).startsWith("HTTP/1.1 200 ");
    finish.countDown();
    assertThat(answer(served)).endsWith("done");
  }

  @Test
  void healthAnswersBesideUnfinishedTlsHandshakes() throws IOException {
    start(true, LONG);
    for (int i = 0; i < CLIENTS; i++) {
      connect(new Socket()).getOutputStream().write(new byte[] {22, 3, 1});
    }
    assertThat(answer(send("GET /health" + CLOSE))).startsWith("HTTP/1.1 200 ");
  }

  @Test
  void healthAnswersWhileMoreRequestsWaitThanThereAreThreads() throws IOException {
    start(false, LONG);
    for (int i = 0; i < 40; i++) {
      send("GET /wait" + CLOSE);
    }
    await().until(() -> waiting.get() >= 16);
    assertThat(answer(send("GET /health" + CLOSE))).startsWith("HTTP/1.1 200 ");
    finish.countDown();
    for (Socket client : clients.subList(0, 40)) {
      assertThat(answer(client)).endsWith("done");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void slowHeadAndSlowBodyGet408WhileALongRequestGoesOn(boolean encrypted) throws IOException {
    start(encrypted, SHORT);
    Socket served = send("GET /wait" + CLOSE);
    Socket idle = send("GET /health" + HOST + "\r\n");
    for (String beginning : List.of(SLOW_HEAD, SLOW_BODY)) {
      assertThat(SlowClient.answerTo(send(""), beginning))
          .startsWith("HTTP/1.1 408 ")
          .contains("\"code\":408", "\"source\":\"admin\"");
    }
    finish.countDown();
    assertThat(answer(served)).endsWith("done");
    idle.getOutputStream().write(("GET /wait" + CLOSE).getBytes(US_ASCII));
    assertThat(answer(idle)).as("the second request of an idle connection").endsWith("done");
  }

  @Test
  void bodyInChunksArrivesWholeUnlessItIsTooLarge() throws IOException {
    start(false, LONG);
    String chunked =
        "POST /echo" + HOST + "Connection: close\r\nTransfer-Encoding: chunked\r\n\r\n";
    assertThat(answer(send(chunked + "1\r\na\r\n2\r\nbc\r\n0\r\n\r\n"))).endsWith("\r\nabc");
    assertThat(answer(send(chunked + "4001\r\n" + "a".repeat(0x4001) + "\r\n0\r\n\r\n")))
        .startsWith("HTTP/1.1 413 ");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tooLargeBodyIsRefusedWithoutClosingTheConnectionWhileTheClientSends(boolean chunked)
      throws IOException {
    start(false, LONG);
    String framing =
        chunked ? "Transfer-Encoding: chunked\r\n\r\n4e20\r\n" : "Content-Length: 20000\r\n\r\n";
    Socket client = send("POST /echo" + HOST + framing + "a".repeat(17_000));
    // A server that does not wait for the rest of the body answers the client in the meantime.
    assertThat(answer(send("GET /cluster" + CLOSE))).startsWith("HTTP/1.1 200 ");
    assertThat(answer(send("GET /health" + CLOSE))).startsWith("HTTP/1.1 200 ");

    String rest = "a".repeat(3_000) + (chunked ? "\r\n0\r\n\r\n" : "");
    client.getOutputStream().write((rest + "GET /health" + CLOSE).getBytes(US_ASCII));

    assertThat(answer(client)).startsWith("HTTP/1.1 413 ").contains("HTTP/1.1 200 ");
  }
}
