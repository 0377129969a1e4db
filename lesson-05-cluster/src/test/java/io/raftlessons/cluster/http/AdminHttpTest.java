package io.raftlessons.cluster.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.http.AdminHttp.AnswerException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

class AdminHttpTest {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AdminHttp http = new AdminHttp(ConfigLoader.load(Map.of(), Map.of()));
  private final AtomicBoolean stalled = new AtomicBoolean();
  private HttpServer node;

  @BeforeEach
  void start() throws IOException {
    node = LocalHttp.server();
    node.setExecutor(threads);
    node.start();
  }

  @AfterEach
  void stop() {
    threads.shutdownNow();
    node.stop(0);
  }

  private URI uri(String path) {
    return URI.create("http://127.0.0.1:" + node.getAddress().getPort() + path);
  }

  @Test
  void wrongSchemeIsNamed() throws Exception {
    assertThat(reason("http", "\u0015\u0003\u0003\u0000\u0002\u0002P"))
        .isEqualTo("this port uses TLS: write https:// instead of http://");
    // On a busy machine, the first handshakes take longer than a connection may take.
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(
            () ->
                assertThat(reason("https", "HTTP/1.1 400 Bad Request\r\n\r\n"))
                    .isEqualTo("this port does not use TLS: write http:// instead of https://"));
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void nodeThatStopsDuringTheHandshakeHasNoWrongSettings() {
    String closeNotify = "\u0015\u0003\u0003\u0000\u0002\u0001\u0000";
    // On a busy machine, the first handshakes take longer than a connection may take.
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(
            () ->
                assertThat(reason("https", closeNotify))
                    .doesNotContain("timed out", "the TLS handshake failed"));
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void requestWaitsForAsLongAsTheNodeAnswersOthers() throws Exception {
    CompletableFuture<HttpExchange> snapshot = new CompletableFuture<>();
    node.createContext("/snapshots", snapshot::complete);
    CountDownLatch probes = new CountDownLatch(6); // They take longer than the limit.
    node.createContext(
        "/health",
        exchange -> {
          exchange.sendResponseHeaders(200, -1);
          probes.countDown();
        });
    var answer = http.postAndWait(uri("/snapshots"), Duration.ofSeconds(3), ObjectNode.class);
    assertThat(probes.await(30, TimeUnit.SECONDS)).isTrue();
    snapshot.join().sendResponseHeaders(200, -1);
    assertThat(answer).succeedsWithin(LIMIT);
  }

  @Test
  void shortAnswerThatStopsAfterItsHeadersTimesOut() {
    node.createContext(
        "/cluster",
        exchange -> {
          exchange.sendResponseHeaders(200, 100);
          exchange.getResponseBody().flush();
        });
    var answer =
        http.sendForShortAnswer("GET", uri("/cluster"), Duration.ofMillis(500), ObjectNode.class);
    assertThat(answer.handle((json, failure) -> AdminHttp.reason(failure)))
        .succeedsWithin(LIMIT)
        .asString()
        .endsWith("timed out");
  }

  @Test
  void requestToANodeThatAnswersNothingFails(@TempDir Path directory) {
    node.createContext("/", exchange -> {});
    Duration limit = Duration.ofMillis(100);
    assertThat(
            List.of(
                http.postAndWait(uri("/snapshots"), limit, ObjectNode.class),
                http.download(uri("/backup"), directory.resolve("part"), limit, LIMIT)))
        .allSatisfy(
            answer ->
                assertThatThrownBy(() -> answer.get(30, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(HttpTimeoutException.class));
  }

  /** Returns why a request fails if the node gives this answer. */
  private String reason(String scheme, String answer) throws IOException {
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      URI uri = URI.create(scheme + "://127.0.0.1:" + port.getLocalPort());
      var request = http.send("GET", uri, LIMIT, ObjectNode.class);
      try (Socket client = port.accept()) {
        client.getInputStream().read();
        client.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
        client.shutdownOutput();
        return request.handle((done, failure) -> AdminHttp.reason(failure)).join();
      }
    }
  }

  /** A machine that loses its power does not close its connections. */
  @Test
  @Timeout(20)
  void downloadThatStopsArrivingIsAnError(@TempDir Path directory) throws Exception {
    CountDownLatch never = new CountDownLatch(1);
    CountDownLatch cancelled = new CountDownLatch(1);
    node.createContext(
        "/backup",
        exchange -> {
          try {
            never.await(1, TimeUnit.SECONDS); // The leader takes a snapshot first.
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(new byte[100]);
            exchange.getResponseBody().flush();
            while (!never.await(50, TimeUnit.MILLISECONDS)) {
              if (stalled.get()) {
                exchange.getResponseBody().write(new byte[100]);
                exchange.getResponseBody().flush();
              }
            }
          } catch (InterruptedException e) {
            exchange.close();
          } catch (IOException e) {
            cancelled.countDown();
          }
        });
    Path file = Files.write(directory.resolve("part"), new byte[500]); // of an earlier attempt
    assertThatThrownBy(
            () -> http.download(uri("/backup"), file, LIMIT, Duration.ofMillis(200)).join())
        .hasMessageContaining("no data arrived for 200 ms");
    assertThat(file).hasSize(100);
    stalled.set(true);
    assertThat(cancelled.await(10, TimeUnit.SECONDS)).as("the request is cancelled").isTrue();
  }

  @Test
  void downloadIntoAMissingDirectoryFailsWithTheNameOfThatDirectory(@TempDir Path directory) {
    answer(200, "a backup");
    Path file = directory.resolve("missing/part");
    assertThatThrownBy(() -> http.download(uri("/"), file, LIMIT, LIMIT).join())
        .cause()
        .isInstanceOf(NoSuchFileException.class)
        .hasMessage(file.getParent().toString());
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "files have no modes")
  void onlyTheOwnerCanReadADownload(@TempDir Path directory) throws IOException {
    answer(200, "a backup");
    Path file = http.download(uri("/members"), directory.resolve("part"), LIMIT, LIMIT).join();
    assertThat(file).hasContent("a backup");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  private void answer(int status, String body) {
    node.createContext("/members", exchange -> LocalHttp.answer(exchange, status, body));
  }

  private AnswerException error() {
    try {
      throw new AssertionError(http.send("GET", uri("/members"), LIMIT, ObjectNode.class).join());
    } catch (java.util.concurrent.CompletionException e) {
      return (AnswerException) e.getCause();
    }
  }

  @Test
  void otherErrorsHaveTheMessageOfTheNode() {
    answer(404, "{\"message\": \"there is no such thing\"}");
    assertThat(error()).hasMessage("there is no such thing");
    assertThat(error().misdirected()).isFalse();
  }
}
