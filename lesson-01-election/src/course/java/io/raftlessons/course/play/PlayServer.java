package io.raftlessons.course.play;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Serves the page of a play to browsers on this computer. With each request, the page sends all
 * lines of the play, and receives what they lead to.
 *
 * <p>Other web pages in the same browser can send requests to this server. So each request must
 * have the token that is part of the page's address, and the Host header of this server.
 */
public final class PlayServer implements AutoCloseable, Supplier<String> {
  private static final int MAX_BODY = 64 * 1024;
  private static final String HTML = "text/html; charset=utf-8";
  private static final String JSON = "application/json";
  private static final String TEXT = "text/plain; charset=utf-8";

  private record Answer(int status, String type, String body) {}

  private final HttpServer server;
  private final String token;
  private final String page;
  private final UnaryOperator<String> answers;
  private final ExecutorService threads =
      Executors.newFixedThreadPool(
          2,
          task -> {
            Thread thread = new Thread(task, "play");
            thread.setDaemon(true);
            return thread;
          });

  /**
   * Starts a server.
   *
   * @param page the page as HTML
   * @param answers answers the requests of the page, as {@link PlayAnswers#answer} does
   * @param port the port, or 0 for any free one
   * @throws IOException if the port is in use
   */
  PlayServer(String page, UnaryOperator<String> answers, int port) throws IOException {
    this.page = page;
    this.answers = answers;
    byte[] random = new byte[16];
    new SecureRandom().nextBytes(random);
    token = HexFormat.of().formatHex(random);
    InetAddress thisComputer = InetAddress.getByAddress("localhost", new byte[] {127, 0, 0, 1});
    server = HttpServer.create(new InetSocketAddress(thisComputer, port), 0);
    server.createContext("/", this::handle);
    server.setExecutor(threads);
    server.start();
  }

  /** Returns the address of the page, which contains the token. */
  @Override
  public String get() {
    return "http://127.0.0.1:" + port() + "/?token=" + token;
  }

  private int port() {
    return server.getAddress().getPort();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Answer answer = answer(exchange);
      byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().set("Content-Type", answer.type());
      exchange.getResponseHeaders().set("Cache-Control", "no-store");
      exchange.getResponseHeaders().set("Referrer-Policy", "no-referrer");
      exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
      exchange.getResponseHeaders().set("X-Frame-Options", "DENY");
      exchange.sendResponseHeaders(answer.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private Answer answer(HttpExchange exchange) throws IOException {
    String host = String.valueOf(exchange.getRequestHeaders().getFirst("Host"));
    if (!List.of("127.0.0.1:" + port(), "localhost:" + port()).contains(host)
        || !hasToken(exchange.getRequestURI().getQuery())) {
      return new Answer(403, TEXT, "Open the address that ./lab play has printed.\n");
    }
    String request = exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
    return switch (request) {
      case "GET /" -> new Answer(200, HTML, page);
      case "POST /play" -> play(exchange);
      default -> new Answer(404, TEXT, "There is no page " + request + "\n");
    };
  }

  private boolean hasToken(String query) {
    byte[] expected = ("token=" + token).getBytes(StandardCharsets.UTF_8);
    return query != null && MessageDigest.isEqual(expected, query.getBytes(StandardCharsets.UTF_8));
  }

  private Answer play(HttpExchange exchange) throws IOException {
    byte[] body = exchange.getRequestBody().readNBytes(MAX_BODY + 1);
    if (body.length > MAX_BODY) {
      return new Answer(413, TEXT, "The play is longer than " + MAX_BODY + " bytes.\n");
    }
    return new Answer(200, JSON, answers.apply(new String(body, StandardCharsets.UTF_8)));
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
