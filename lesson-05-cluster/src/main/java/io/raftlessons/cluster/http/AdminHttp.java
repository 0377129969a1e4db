package io.raftlessons.cluster.http;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.NodePorts;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.operator.StallWatch;
import io.raftlessons.cluster.security.ClusterTls;
import io.raftlessons.runtime.PrivateFiles;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Sends requests to the admin ports of nodes, with the token of the settings. Thread-safe. */
public final class AdminHttp {
  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(2);
  private static final JsonMapper JSON = JsonMapper.shared();

  /** How often a node is asked for its health within the limit for one answer. */
  private static final int PROBES = 5;

  /** An answer that is an error or no JSON. The message is for the user. */
  public static final class AnswerException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;
    private final TreeMap<String, String> metadata = new TreeMap<>();

    private AnswerException(String message, int status) {
      super(message);
      this.status = status;
    }

    /** Returns the member {@code metadata} of the answer; empty if the answer has none. */
    public Map<String, String> metadata() {
      return Collections.unmodifiableMap(metadata);
    }

    /** Returns whether this node cannot answer, but another node of the cluster perhaps can. */
    public boolean misdirected() {
      return status == 421 || status == 503;
    }

    /** Returns whether the same request can perhaps succeed later. */
    public boolean passing() {
      return status == 503;
    }
  }

  private final Optional<String> token;
  private final AnyAddressClient client;
  private final NodePorts nodePorts;

  public AdminHttp(ClusterConfig config) {
    this(config, CONNECT_LIMIT);
  }

  /**
   * @param connectLimit maximum time to open a connection, including its TLS handshake
   */
  public AdminHttp(ClusterConfig config, Duration connectLimit) {
    token = config.get(Settings.ADMIN_TOKEN);
    Optional<SSLContext> tls =
        config.authorities().map(file -> ClusterTls.httpClient(config.clusterName(), file));
    client =
        new AnyAddressClient(() -> builder(config, connectLimit, tls), InetAddress::getAllByName);
    nodePorts = NodePorts.of(config);
  }

  private static HttpClient.Builder builder(
      ClusterConfig config, Duration connectLimit, Optional<SSLContext> tls) {
    HttpClient.Builder builder =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(connectLimit);
    tls.ifPresent(builder::sslContext);
    if (config.adminUrls().isEmpty()) {
      // A proxy for the S3 store must not come between a launcher and its own nodes.
      builder.proxy(HttpClient.Builder.NO_PROXY);
    }
    return builder;
  }

  /** Returns the JDK's client, which uses only the first address of a name. */
  public HttpClient client() {
    return client.plain();
  }

  /** Sends any request, over a connection that does not take the port of a node. */
  public <T> CompletableFuture<HttpResponse<T>> exchange(HttpRequest request, BodyHandler<T> body) {
    NodePorts.Reservation reservation = nodePorts.reserve();
    CompletableFuture<HttpResponse<T>> response = client.send(request, body);
    response.whenComplete((answer, failure) -> reservation.close());
    return response;
  }

  /** Returns the port of a URL, also if the URL leaves it out. */
  public static int port(URI uri) {
    int usual = uri.getScheme().equals("https") ? 443 : 80;
    return uri.getPort() < 0 ? usual : uri.getPort();
  }

  /** Begins a request without a body that contains the token, if the settings have one. */
  private HttpRequest.Builder request(String method, URI uri) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri).method(method, BodyPublishers.noBody());
    token.ifPresent(secret -> request.header("authorization", "Bearer " + secret));
    return request;
  }

  /**
   * Sends a request and returns the answer, which is empty if the node answers nothing. The future
   * fails with an {@link AnswerException} if the node answers with an error, and with an {@link
   * IOException} if it does not answer.
   *
   * @param limit maximum time until the answer begins
   * @param type a record in the format of {@link AdminJson}, or {@code ObjectNode}
   */
  public <T> CompletableFuture<T> send(String method, URI uri, Duration limit, Class<T> type) {
    return exchange(request(method, uri).timeout(limit).build(), BodyHandlers.ofString())
        .thenApply(response -> read(response, type));
  }

  /**
   * Sends a request like {@link #send}, but also ends if the node hangs in the middle of its
   * answer.
   *
   * @param limit maximum time until the answer begins, and again until it ends
   */
  public <T> CompletableFuture<T> sendForShortAnswer(
      String method, URI uri, Duration limit, Class<T> type) {
    CompletableFuture<Void> begun = new CompletableFuture<>();
    BodyHandler<String> body =
        head -> {
          begun.complete(null);
          return BodyHandlers.ofString().apply(head);
        };
    var request = exchange(request(method, uri).timeout(limit).build(), body);
    var answer = request.copy();
    begun.thenRun(() -> answer.orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS));
    answer.whenComplete((done, failure) -> request.cancel(true));
    return answer.thenApply(response -> read(response, type));
  }

  /**
   * Sends a POST request like {@link #send}, but waits for as long as the node answers other
   * requests. The node itself must end the work if it stalls.
   *
   * @param limit maximum time for each of these other requests
   */
  public <T> CompletableFuture<T> postAndWait(URI uri, Duration limit, Class<T> type) {
    var request = exchange(request("POST", uri).build(), BodyHandlers.ofString());
    CompletableFuture<T> answer = new CompletableFuture<>();
    request
        .thenAccept(response -> answer.complete(read(response, type)))
        .exceptionally(failure -> fail(answer, failure));
    answer.whenComplete((done, failure) -> request.cancel(true));
    watchNode(uri, limit, answer, answer);
    return answer;
  }

  /**
   * Fails an answer if the node stops answering {@code GET /health}: a machine that loses its power
   * closes no connections.
   *
   * @param until ends the watch when it is done
   */
  private void watchNode(URI uri, Duration limit, Future<?> until, CompletableFuture<?> answer) {
    HttpRequest health = request("GET", uri.resolve("/health")).timeout(limit).build();
    CompletableFuture.delayedExecutor(limit.toNanos() / PROBES, TimeUnit.NANOSECONDS)
        .execute(
            () -> {
              if (until.isDone() || answer.isDone()) {
                return;
              }
              exchange(health, BodyHandlers.discarding())
                  .thenRun(() -> watchNode(uri, limit, until, answer))
                  .exceptionally(failure -> until.isDone() ? null : fail(answer, failure));
            });
  }

  private static @Nullable Void fail(CompletableFuture<?> answer, Throwable failure) {
    answer.completeExceptionally(failure);
    return null;
  }

  private static <T> T read(HttpResponse<String> response, Class<T> type) {
    String body = response.body();
    if (response.statusCode() / 100 != 2) {
      throw error(response, body);
    }
    try {
      ObjectNode json = (ObjectNode) JSON.readTree(body.isEmpty() ? "{}" : body);
      return AdminJson.MAPPER.treeToValue(json, type);
    } catch (JacksonException | ClassCastException e) {
      throw new AnswerException("the answer is not JSON", response.statusCode());
    }
  }

  private static AnswerException error(HttpResponse<?> response, String body) {
    String message = "the node answered " + response.statusCode();
    Map<String, String> metadata = new TreeMap<>();
    try {
      JsonNode json = JSON.readTree(body.isEmpty() ? "{}" : body);
      message = json.path("message").asString(message);
      json.path("metadata").forEachEntry((name, value) -> metadata.put(name, value.asString("")));
    } catch (JacksonException e) {
      LoggerFactory.getLogger(AdminHttp.class).debug("{} answered {}", response.uri(), body, e);
    }
    AnswerException error = new AnswerException(message, response.statusCode());
    error.metadata.putAll(metadata);
    return error;
  }

  /**
   * Sends a POST request and writes the answer to a private file, which replaces an existing one.
   * The future fails as that of {@link #send}, and also if no data arrives for a while: a machine
   * that loses its power closes no connections. It fails with a {@link FileSystemException} if the
   * file cannot be written.
   *
   * @param limit as for {@link #postAndWait}, until the answer begins
   * @param silence maximum time without new data, once the answer has begun
   */
  public CompletableFuture<Path> download(URI uri, Path file, Duration limit, Duration silence) {
    try {
      Files.deleteIfExists(file); // An earlier attempt may have begun it.
      PrivateFiles.createFile(file);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
    CompletableFuture<?> begun = new CompletableFuture<>();
    CompletableFuture<Path> answer = new CompletableFuture<>();
    CompletableFuture<HttpResponse<Void>> request =
        exchange(
            request("POST", uri).build(),
            head -> {
              begun.complete(null);
              return BodySubscribers.ofByteArrayConsumer(
                  piece -> append(file, piece.orElse(new byte[0]), answer));
            });
    request
        .thenAccept(
            response -> {
              if (response.statusCode() != 200) {
                throw error(response, read(file));
              }
              answer.complete(file);
            })
        .exceptionally(failure -> fail(answer, failure));
    answer.whenComplete((done, failure) -> request.cancel(true));
    watchNode(uri, limit, begun, answer);
    begun.thenRun(() -> watch(answer, file, silence));
    return answer;
  }

  /** Appends a piece of a download, or fails the download with an error that names the file. */
  private static void append(Path file, byte[] piece, CompletableFuture<?> download) {
    try {
      if (!download.isDone()) {
        Files.write(file, piece, StandardOpenOption.APPEND);
      }
    } catch (FileSystemException e) {
      download.completeExceptionally(e);
    } catch (IOException e) {
      download.completeExceptionally(new FileSystemException(file.toString(), null, Reasons.of(e)));
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void watch(CompletableFuture<?> answer, Path file, Duration silence) {
    String why = String.format(Locale.ROOT, "no data arrived for %d ms", silence.toMillis());
    StallWatch.start(
        answer, file.toFile()::length, silence, () -> fail(answer, new IOException(why)));
  }

  /** Returns why the future of {@link #send} has failed, for the user. */
  public static String reason(Throwable failure) {
    return RequestFailure.of(failure).reason();
  }
}
