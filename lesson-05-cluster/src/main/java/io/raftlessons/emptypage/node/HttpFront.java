package io.raftlessons.emptypage.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftlessons.emptypage.server.MainLoop;
import io.raftlessons.emptypage.server.Server;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Passes PUT, GET and POST of {@code /kv/KEY} to the main loop, and waits for their outcomes. */
record HttpFront(Node node, MainLoop<Server> loop) {
  void listen(InetSocketAddress address) throws IOException {
    System.setProperty("jdk.httpserver.maxConnections", "128");
    System.setProperty("sun.net.httpserver.maxReqTime", "10");
    try {
      HttpServer http = HttpServer.create(address, 0);
      http.createContext("/kv/", this::handle);
      http.setExecutor(Executors.newFixedThreadPool(32));
      http.start();
    } catch (BindException e) {
      throw new IOException("cannot use port " + address.getPort() + ": " + e.getMessage(), e);
    }
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Node.Answer answer = answer(exchange);
      byte[] body = (answer.text() + "\n").getBytes(UTF_8);
      exchange.sendResponseHeaders(answer.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private Node.Answer answer(HttpExchange exchange) throws IOException {
    var headers = exchange.getRequestHeaders();
    String host = String.valueOf(headers.getFirst("Host"));
    if (headers.containsKey("Origin") || !host.matches("(localhost|127\\.0\\.0\\.1):\\d+")) {
      return new Node.Answer(403, "a web page may not call this server. Use curl and 127.0.0.1");
    }
    String method = exchange.getRequestMethod().replace("POST", "APPEND");
    String key = exchange.getRequestURI().toString().substring("/kv/".length());
    String value = new String(exchange.getRequestBody().readNBytes(1_025), UTF_8);
    if (!key.matches("\\p{Alnum}{1,64}")) {
      return new Node.Answer(400, "a key has 1 to 64 letters or digits");
    } else if (!(method + " " + value).matches("GET |(PUT|APPEND) \\p{Alnum}{1,1024}")) {
      return new Node.Answer(400, "use GET, or PUT or POST with 1 to 1024 letters or digits");
    }
    String given = Objects.toString(headers.getFirst("Idempotency-Key"), "");
    // The ingress may assume that equal idempotency keys mean equal requests.
    String name =
        given.isEmpty() || value.isEmpty() ? "" : String.join(" ", given, method, key, value);
    CompletableFuture<Node.Answer> answer = new CompletableFuture<>();
    loop.offer(server -> server.call(() -> node.call(name, method, key, value, answer::complete)));
    return answer.completeOnTimeout(Node.UNKNOWN, 10, TimeUnit.SECONDS).join();
  }
}
