package io.raftlessons.cluster.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.IntFunction;

/** Calls a registered service through one node. Used by one thread. */
final class ServiceCaller implements Load.Caller {
  private static final int TIMEOUT_MILLIS = 60_000;

  private final Http http;
  private final IntFunction<String> path;
  private final String body;

  /**
   * @param port the ingress of a node
   * @param path returns the path for a key
   * @param body JSON, or "" for a handler without input
   */
  ServiceCaller(int port, IntFunction<String> path, String body) {
    try {
      http = new Http(port, TIMEOUT_MILLIS);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot connect to port " + port, e);
    }
    this.path = path;
    this.body = body;
  }

  @Override
  public String call(int key) throws IOException {
    String request =
        String.format(
            Locale.ROOT,
            "POST %s HTTP/1.1\r\nHost: 127.0.0.1\r\n%sContent-Length: %d\r\n\r\n%s",
            path.apply(key),
            body.isEmpty() ? "" : "Content-Type: application/json\r\n",
            body.length(),
            body);
    int status = http.exchange(request.getBytes(StandardCharsets.ISO_8859_1));
    return status == 200 ? "" : status + " " + http.body();
  }

  @Override
  public void close() throws IOException {
    http.close();
  }
}
