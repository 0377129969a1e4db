package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/** Turns GET, PUT and DELETE of {@code /kv/KEY} into commands, and waits for their answers. */
final class HttpApi implements AutoCloseable {
  static final String HOST = "127.0.0.1";
  static final String PATH = "/kv/";
  static final Pattern KEY = Pattern.compile("\\w[\\w.-]{0,63}");
  static final String KEY_RULE = "a key has 1 to 64 letters, digits or the signs _ . -";
  static final int MAX_VALUE_BYTES = 1024;

  private static final int THREADS = 32;
  private static final Pattern LOCAL = Pattern.compile("(?i)(localhost|127\\.0\\.0\\.1)(:\\d+)?");
  private static final Answer NOT_APPLIED =
      new Answer(
          503,
          "the command was not applied in time, but may still be applied later. Check that two"
              + " servers run, and that ./lab raft passes");

  private final HttpServer server;
  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
  private final Duration timeout;
  private final BiConsumer<String, CompletableFuture<Answer>> store;

  /**
   * Starts to listen on the loopback address.
   *
   * @param store takes a command, and completes the answer when the command is applied
   */
  HttpApi(int port, Duration timeout, BiConsumer<String, CompletableFuture<Answer>> store)
      throws IOException {
    this.timeout = timeout;
    this.store = store;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.createContext("/", this::handle);
    server.setExecutor(threads);
    server.start();
  }

  int port() {
    return server.getAddress().getPort();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Answer answer = answer(exchange);
      byte[] body = (answer.text() + "\n").getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
      exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
      exchange.getResponseHeaders().set("Allow", "GET, PUT, DELETE");
      if (exchange.getRequestMethod().equals("HEAD")) {
        exchange.sendResponseHeaders(answer.status(), -1);
      } else {
        exchange.sendResponseHeaders(answer.status(), body.length);
        exchange.getResponseBody().write(body);
      }
    }
  }

  private Answer answer(HttpExchange exchange) throws IOException {
    // A web page can reach this port through a name of its own that resolves to this machine.
    if (!LOCAL.matcher(String.valueOf(exchange.getRequestHeaders().getFirst("Host"))).matches()) {
      return new Answer(403, "call this server as localhost or " + HOST);
    }
    String path = exchange.getRequestURI().getPath();
    if (!path.startsWith(PATH)) {
      return new Answer(404, "there is no such path. Use " + PATH + "KEY");
    }
    String method = exchange.getRequestMethod();
    if (!List.of("GET", "PUT", "DELETE").contains(method)) {
      return new Answer(405, "use GET, PUT or DELETE. To write with curl, add -X PUT");
    }
    String key = path.substring(PATH.length());
    if (!KEY.matcher(key).matches()) {
      return new Answer(400, KEY_RULE);
    }
    ByteString value =
        ByteString.copyFrom(exchange.getRequestBody().readNBytes(MAX_VALUE_BYTES + 1));
    if (value.size() > MAX_VALUE_BYTES) {
      return new Answer(413, "a value has at most " + MAX_VALUE_BYTES + " bytes");
    }
    if (!value.isValidUtf8()) {
      return new Answer(400, "a value must be text in UTF-8");
    }
    String id = UUID.randomUUID().toString();
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    store.accept(KeyValueStore.command(id, method, key, value.toStringUtf8()), answer);
    return answer.completeOnTimeout(NOT_APPLIED, timeout.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
