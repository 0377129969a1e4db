package io.raftlessons.cluster.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftlessons.cluster.http.LocalHttp;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.sync.RequestBody;

/** Tests the client with servers that answer late, wrongly, or not at all. */
@Tag("cluster")
class S3ObjectStoreTest {
  private static final AwsBasicCredentials USER =
      AwsBasicCredentials.create("somebody", "a-secret-of-somebody");

  /** Writes the answer to a request. */
  private interface Answer {
    void to(HttpExchange request) throws IOException;
  }

  private final List<String> requests = Collections.synchronizedList(new ArrayList<>());
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private HttpServer server;
  private S3ObjectStore objects;

  @BeforeEach
  void start() throws IOException {
    server = LocalHttp.server();
    server.setExecutor(threads);
    server.start();
    objects = at(server.getAddress().getPort(), Duration.ofSeconds(10));
  }

  private static S3ObjectStore at(int port, Duration timeout) {
    URI endpoint = URI.create("http://127.0.0.1:" + port);
    return new S3ObjectStore(
        new S3Config(endpoint, "us-east-1", "bucket", Optional.of(USER), false, timeout));
  }

  @AfterEach
  void stop() {
    objects.close();
    threads.shutdownNow();
    server.stop(0);
  }

  private void serve(Answer answer) {
    server.createContext(
        "/bucket",
        request -> {
          String condition = request.getRequestHeaders().getFirst("If-Match");
          requests.add(request.getRequestMethod() + (condition == null ? "" : " if " + condition));
          request.getRequestBody().readAllBytes();
          answer.to(request);
          request.close();
        });
  }

  private static void answer(HttpExchange request, int status, String body) throws IOException {
    boolean empty = body.isEmpty() || request.getRequestMethod().equals("HEAD");
    request.sendResponseHeaders(status, empty ? -1 : body.length());
    if (!empty) {
      request.getResponseBody().write(body.getBytes(UTF_8));
    }
  }

  private static RequestBody text(String text) {
    return RequestBody.fromBytes(text.getBytes(UTF_8));
  }

  /** This server returns ETags without quotes, and accepts only those. */
  @Test
  void etagIsSentBackUnchanged() throws IOException {
    serve(
        request -> {
          request.getResponseHeaders().set("ETag", "abc");
          String condition = request.getRequestHeaders().getFirst("If-Match");
          answer(request, condition == null || condition.equals("abc") ? 200 : 412, "");
        });
    String etag = objects.get("key", 9).etag();
    objects.putIfMatch("key", etag, text("next"));
    assertThat(requests).containsExactly("GET", "PUT if abc");
  }

  /** This server returns ETags in quotes, but compares them without quotes. */
  @Test
  void etagIsSentWithoutQuotesIfTheObjectHasNotChanged() throws IOException {
    serve(
        request -> {
          request.getResponseHeaders().set("ETag", "\"abc\"");
          String condition = request.getRequestHeaders().getFirst("If-Match");
          answer(request, condition == null || condition.equals("abc") ? 200 : 412, "");
        });
    objects.putIfMatch("key", "\"abc\"", text("next"));
    assertThat(requests).containsExactly("PUT if \"abc\"", "HEAD", "PUT if abc");
    requests.clear();
    assertThatExceptionOfType(ObjectStoreException.PreconditionFailed.class)
        .isThrownBy(() -> objects.putIfMatch("key", "\"old\"", text("next")));
    assertThat(requests).as("the object has changed").containsExactly("PUT if \"old\"", "HEAD");
  }

  /** The first attempt has created the object, so the second one finds it. */
  @Test
  void retryOfASuccessfulCreationIsReportedAsFailedPrecondition() {
    serve(request -> answer(request, requests.size() == 1 ? 500 : 412, ""));
    assertThatExceptionOfType(ObjectStoreException.PreconditionFailed.class)
        .isThrownBy(() -> objects.putIfAbsent("key", text("x")));
    assertThat(requests).containsExactly("PUT", "PUT");
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void temporaryErrorsAreRetriedAndOthersAreNot() {
    int[] status = new int[1];
    serve(request -> answer(request, status[0], ""));
    for (int unavailable : new int[] {500, 503, 429}) {
      requests.clear();
      status[0] = unavailable;
      assertThatExceptionOfType(ObjectStoreException.Unavailable.class)
          .isThrownBy(() -> objects.list(""))
          .withMessageContaining("" + unavailable);
      assertThat(requests).hasSize(3);
    }
    for (int refused : new int[] {400, 401, 403, 501}) {
      requests.clear();
      status[0] = refused;
      assertThatExceptionOfType(ObjectStoreException.class)
          .isThrownBy(() -> objects.delete("key"))
          .withMessageContaining("" + refused);
      assertThat(requests).hasSize(1);
    }
    requests.clear();
    status[0] = 409;
    assertThatExceptionOfType(ObjectStoreException.PreconditionFailed.class)
        .as("another conditional write is in progress")
        .isThrownBy(() -> objects.putIfAbsent("key", text("x")));
  }

  @Test
  void truncatedBodyIsReportedAsUnavailable() throws IOException {
    serve(
        request -> {
          request.sendResponseHeaders(200, 10);
          request.getResponseBody().write(new byte[4]);
          request.getResponseBody().flush();
          request.getHttpContext().getServer().stop(0);
        });
    assertThatExceptionOfType(ObjectStoreException.Unavailable.class)
        .isThrownBy(() -> objects.get("key", 100))
        .withMessageContaining("no answer about key from s3://bucket");
  }

  /** The object is "0123456789". The body "6789" is the right part, in a wrong answer. */
  @ParameterizedTest
  @CsvSource({"416,''", "200,0123456789", "200,6789", "206,6789"})
  void readContinuesAtItsOffsetHoweverTheStoreAnswersARange(int status, String body)
      throws IOException {
    serve(
        request -> {
          if (request.getRequestHeaders().containsKey("Range")) {
            answer(request, status, body);
          } else {
            request.getResponseHeaders().set("Content-Length", "10");
            answer(request, 200, "0123456789");
          }
        });
    try (InputStream rest = objects.read("key", 6)) {
      assertThat(rest).hasContent("6789");
    }
  }

  @Test
  void uploadsAreSignedAsAWholeIfTheStoreRefusesSignedChunks() throws IOException {
    serve(
        request -> {
          String hash = request.getRequestHeaders().getFirst("x-amz-content-sha256");
          answer(request, hash.startsWith("STREAMING") ? 400 : 200, "");
        });
    objects.putIfAbsent("first", text("x"));
    objects.putIfAbsent("second", text("x"));
    assertThat(requests).containsExactly("PUT", "PUT", "PUT");
  }

  @Test
  void refusalsOfAProxyNameTheirRemedies() {
    serve(request -> answer(request, request.getRequestMethod().equals("PUT") ? 413 : 403, ""));
    assertThatExceptionOfType(ObjectStoreException.class)
        .isThrownBy(() -> objects.putIfAbsent("key", text("x")))
        .withMessageContaining("limits the size of a request");
    assertThatExceptionOfType(ObjectStoreException.class)
        .isThrownBy(() -> objects.revision("key"))
        .withMessageContaining("turns HEAD into GET");
  }

  @Test
  void listingThatARouterAnswersWith404ReportsNoMissingObject() {
    serve(request -> answer(request, 404, "404 page not found"));
    assertThatExceptionOfType(ObjectStoreException.class)
        .isThrownBy(() -> objects.list(""))
        .isNotInstanceOf(ObjectStoreException.NotFound.class);
  }

  @Test
  void refusedConnectionIsReportedAsUnavailable() {
    server.stop(0);
    assertThatExceptionOfType(ObjectStoreException.Unavailable.class)
        .isThrownBy(() -> objects.list(""))
        .withMessageContaining("from s3://bucket at http://127.0.0.1:")
        .withMessageContaining("(without a proxy)")
        .withMessageNotContaining(USER.secretAccessKey());
  }

  /** The server of this test is the proxy, so the name of the store is never looked up. */
  @Test
  void failureNamesTheProxyWithoutItsPassword() {
    serve(request -> request.sendResponseHeaders(403, -1));
    String port = Integer.toString(server.getAddress().getPort());
    URI endpoint = URI.create("http://store.invalid");
    Properties original = System.getProperties();
    System.setProperties((Properties) original.clone());
    System.setProperty("http.proxyHost", "127.0.0.1");
    System.setProperty("http.proxyPort", port);
    System.setProperty("http.proxyUser", "somebody");
    System.setProperty("http.proxyPassword", "password-of-the-proxy");
    S3Config config =
        new S3Config(
            endpoint, "us-east-1", "bucket", Optional.of(USER), false, S3Config.STALL_TIMEOUT);
    try (S3ObjectStore behindProxy = new S3ObjectStore(config)) {
      assertThatExceptionOfType(ObjectStoreException.class)
          .isThrownBy(() -> behindProxy.delete("key"))
          .withMessageContaining("(through the proxy 127.0.0.1:" + port + "): 403")
          .withMessageNotContaining("password-of-the-proxy");
      System.setProperty("http.nonProxyHosts", "*.invalid");
      assertThat(config.route()).isEqualTo("without a proxy");
    } finally {
      System.setProperties(original);
    }
  }

  /** The server accepts connections but never answers. */
  @Test
  @Timeout(60)
  @Tag("slow")
  @Tag("release")
  void requestToAHangingServerEndsAfterItsAttempts() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        S3ObjectStore waiting = at(silent.getLocalPort(), Duration.ofMillis(100))) {
      for (Call call :
          List.<Call>of(
              () -> waiting.list(""),
              () -> waiting.get("key", 1),
              () -> waiting.read("key", 5),
              () -> waiting.putIfAbsent("key", text("x")))) {
        assertThatExceptionOfType(ObjectStoreException.Unavailable.class).isThrownBy(call::run);
      }
    }
  }

  private interface Call {
    void run() throws IOException;
  }

  /** The server sends the headers but no body. */
  @Test
  void readOfAMissingBodyEndsAfterTheTimeout() throws IOException {
    serve(
        request -> {
          request.sendResponseHeaders(200, 10);
          request.getResponseBody().flush();
          waitUntilInterrupted();
        });
    try (S3ObjectStore waiting = at(server.getAddress().getPort(), Duration.ofMillis(300));
        InputStream in = waiting.read("key", 0)) {
      assertThatExceptionOfType(ObjectStoreException.Unavailable.class).isThrownBy(in::read);
    }
  }

  private static void waitUntilInterrupted() {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** A node that stops must not wait for a server that hangs. */
  @Test
  @SuppressWarnings("try") // The test closes the store while a request is in progress.
  void closeAbortsRequestsInProgress() throws Exception {
    objects.close();
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      objects = at(silent.getLocalPort(), Duration.ofMinutes(5));
      Future<?> list =
          threads.submit(
              () ->
                  assertThatExceptionOfType(ObjectStoreException.class)
                      .isThrownBy(() -> objects.list("")));
      silent.accept();
      objects.close();
      list.get(1, TimeUnit.MINUTES);
      assertThatExceptionOfType(ObjectStoreException.class)
          .isThrownBy(() -> objects.list(""))
          .withMessageContaining("is closed");
      assertThatCode(objects::close).doesNotThrowAnyException();
    }
  }
}
