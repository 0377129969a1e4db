package io.raftlessons.cluster.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftlessons.runtime.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;

/** Creates the HTTP clients, requests and stub servers that tests use on the loopback interface. */
public final class LocalHttp {
  private LocalHttp() {}

  /** Returns a client that does not ask for an upgrade to HTTP/2. */
  public static HttpClient http11Client() {
    return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  }

  /** Begins a request. The headers are pairs of a name and a value. */
  public static HttpRequest.Builder request(int port, String path, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    return headers.length == 0 ? request : request.headers(headers);
  }

  /** Begins a request with a JSON body. */
  public static HttpRequest.Builder json(
      String method, int port, String path, String body, String... headers) {
    return request(port, path, headers)
        .header("content-type", "application/json")
        .method(method, BodyPublishers.ofString(body));
  }

  /** Sends a GET request with a new client, and returns the body of the answer. */
  public static String get(int port, String path) throws IOException, InterruptedException {
    return HttpClient.newHttpClient()
        .send(request(port, path).build(), BodyHandlers.ofString())
        .body();
  }

  /**
   * Returns a server that the caller starts and stops. No other JVM gets the server's port, so a
   * client of the stopped server never reaches the server of another test.
   */
  public static HttpServer server() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    return HttpServer.create(new InetSocketAddress(loopback, FreePorts.next()), 0);
  }

  /** Sends a whole answer, and closes the exchange. */
  public static void answer(HttpExchange exchange, int status, String body) throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }
}
