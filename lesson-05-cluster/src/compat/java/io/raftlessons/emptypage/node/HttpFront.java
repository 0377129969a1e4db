package io.raftlessons.emptypage.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftlessons.emptypage.ingress.Ingress.Call;
import io.raftlessons.emptypage.server.MainLoop;
import io.raftlessons.emptypage.server.Server;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Passes PUT, GET and POST of {@code /kv/KEY} to the ingress, and waits for their outcomes.
 *
 * @deprecated only copies of 0.10's {@code Main} use this class. See {@code io.raftlessons.kvstore}
 */
@Deprecated
final class HttpFront extends Forwarder {
  private record Answer(int status, String text) {}

  private static final Answer UNKNOWN =
      new Answer(503, "unknown: retry with the same Idempotency-Key");

  private final MainLoop<Server> loop;
  private final Map<Integer, CompletableFuture<Answer>> callers = new HashMap<>(); // by call
  private final AtomicInteger lastCall = new AtomicInteger();

  HttpFront(Server server, MainLoop<Server> loop) {
    super(server, new Random());
    this.loop = loop;
  }

  void listen(InetSocketAddress address, Node node) throws IOException {
    System.setProperty("jdk.httpserver.maxConnections", "128");
    System.setProperty("sun.net.httpserver.maxReqTime", "10");
    System.setProperty("sun.net.httpserver.nodelay", "true");
    try {
      HttpServer http = HttpServer.create(address, 0);
      http.createContext("/kv/", exchange -> handle(exchange, node));
      http.setExecutor(Executors.newFixedThreadPool(32));
      http.start();
    } catch (BindException e) {
      throw new IOException("cannot use port " + address.getPort() + ": " + Reasons.of(e), e);
    }
  }

  private void handle(HttpExchange exchange, Node node) throws IOException {
    try (exchange) {
      Answer answer = answer(exchange, node);
      byte[] body = (answer.text() + "\n").getBytes(UTF_8);
      exchange.sendResponseHeaders(answer.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private Answer answer(HttpExchange exchange, Node node) throws IOException {
    var headers = exchange.getRequestHeaders();
    String host = String.valueOf(headers.getFirst("Host"));
    if (headers.containsKey("Origin") || !host.matches("(localhost|127\\.0\\.0\\.1):\\d+")) {
      return new Answer(403, "a web page may not call this server. Use curl and 127.0.0.1");
    }
    String method = exchange.getRequestMethod().replace("POST", "APPEND");
    String key = exchange.getRequestURI().toString().substring("/kv/".length());
    String value = new String(exchange.getRequestBody().readNBytes(1_025), UTF_8);
    if (!key.matches("\\p{Alnum}{1,64}")) {
      return new Answer(400, "a key has 1 to 64 letters or digits");
    } else if (!(method + " " + value).matches("GET |(PUT|APPEND) \\p{Alnum}{1,1024}")) {
      return new Answer(400, "use GET, or PUT or POST with 1 to 1024 letters or digits");
    }
    String given = Objects.toString(headers.getFirst("Idempotency-Key"), "");
    // The ingress may assume that equal idempotency keys mean equal requests.
    var digest =
        UUID.nameUUIDFromBytes(String.join(" ", given, method, key, value).getBytes(UTF_8));
    String name = given.isEmpty() || value.isEmpty() ? "" : digest.toString();
    Call call = new Call(lastCall.incrementAndGet(), name, method, key, value, TIMEOUT_TICKS);
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    loop.offer(server -> server.call(() -> call(call, node, answer)));
    return answer.completeOnTimeout(UNKNOWN, 10, TimeUnit.SECONDS).join();
  }

  private void call(Call call, Node node, CompletableFuture<Answer> answer) {
    boolean isRetry = node.clients.containsKey(sessionOf(call.idempotencyKey()));
    if (!call.value().isEmpty() && !isRetry && node.snapshot().length() > Node.MAX_STATE_CHARS) {
      answer.complete(new Answer(507, "the store is full, and takes no new writes"));
    } else if (sessions.size() >= MAX_SESSIONS) {
      answer.complete(new Answer(507, "this server has too many sessions. Restart it"));
    } else {
      callers.put(call.id(), answer);
      ingress.call(call);
    }
  }

  @Override
  public void done(int call, String value) {
    finish(call, value.isEmpty() ? new Answer(404, "no value") : new Answer(200, value));
  }

  @Override
  public void notDone(int call) {
    finish(call, new Answer(503, "not done: retry, and keep the Idempotency-Key"));
  }

  @Override
  public void unknown(int call) {
    finish(call, UNKNOWN);
  }

  private void finish(int call, Answer answer) {
    Objects.requireNonNull(callers.remove(call), "a call has two outcomes").complete(answer);
  }
}
