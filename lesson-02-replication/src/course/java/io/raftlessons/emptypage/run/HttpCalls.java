package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.Map;

/** Sends HTTP requests to the servers. */
public final class HttpCalls {
  /** The status of an attempt that has no answer. */
  public static final int NO_ANSWER = 0;

  private static final int TIMEOUT_MILLIS = 10_000;

  private HttpCalls() {}

  /** Sends a request. If that fails, returns {@link #NO_ANSWER} with the reason. */
  public static Answer attempt(String method, String url, String body) {
    return attempt(method, url, body, CallOptions.NONE);
  }

  public static Answer attempt(String method, String url, String body, CallOptions options) {
    try {
      return call(method, url, body.getBytes(UTF_8), options.headers());
    } catch (IOException e) {
      return new Answer(NO_ANSWER, String.valueOf(e.getMessage()));
    }
  }

  /** Sends a request, and returns the answer without its last line break. */
  public static Answer call(String method, String url, byte[] body, Map<String, String> headers)
      throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
    try {
      connection.setRequestMethod(method);
      headers.forEach(connection::setRequestProperty);
      connection.setConnectTimeout(TIMEOUT_MILLIS);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      if (body.length > 0) {
        connection.setDoOutput(true);
        // Without a fixed length, the JDK silently repeats a write whose connection has broken.
        connection.setFixedLengthStreamingMode(body.length);
        try (OutputStream request = connection.getOutputStream()) {
          request.write(body);
        }
      }
      int status = connection.getResponseCode();
      InputStream error = connection.getErrorStream();
      try (InputStream response = error == null ? connection.getInputStream() : error) {
        byte[] text = response.readAllBytes();
        if (text.length < connection.getContentLength()) {
          throw new IOException("the answer was cut off");
        }
        return new Answer(status, new String(text, UTF_8).replaceFirst("\n\\z", ""));
      }
    } finally {
      connection.disconnect();
    }
  }
}
