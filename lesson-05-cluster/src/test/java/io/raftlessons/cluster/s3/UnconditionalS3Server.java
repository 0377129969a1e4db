package io.raftlessons.cluster.s3;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftlessons.cluster.http.LocalHttp;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.Arrays;
import java.util.stream.Collectors;

/** An S3 server in memory, on the loopback interface, that ignores the conditions of writes. */
public final class UnconditionalS3Server implements Closeable {
  private final InmemObjectStore objects = new InmemObjectStore(true);
  private final HttpServer server;
  private final String bucket;

  public UnconditionalS3Server(String bucket) throws IOException {
    this.bucket = "/" + bucket;
    server = LocalHttp.server();
    server.createContext(
        this.bucket,
        request -> {
          answer(request);
          request.close();
        });
    server.start();
  }

  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  private void answer(HttpExchange request) throws IOException {
    String key = request.getRequestURI().getPath().substring(bucket.length()).replaceFirst("/", "");
    switch (request.getRequestMethod()) {
      case "PUT" -> {
        objects.put(key, unchunked(request.getRequestBody()));
        request.sendResponseHeaders(200, -1);
      }
      case "DELETE" -> {
        objects.delete(key);
        request.sendResponseHeaders(204, -1);
      }
      case "HEAD" -> request.sendResponseHeaders(objects.all().containsKey(key) ? 200 : 404, -1);
      default -> {
        if (key.isEmpty()) {
          send(request, 200, list(request.getRequestURI()).getBytes(UTF_8));
        } else if (objects.all().containsKey(key)) {
          send(request, 200, objects.bytes(key));
        } else {
          send(request, 404, "<Error><Code>NoSuchKey</Code></Error>".getBytes(UTF_8));
        }
      }
    }
  }

  private static void send(HttpExchange request, int status, byte[] body) throws IOException {
    request.sendResponseHeaders(status, body.length);
    request.getResponseBody().write(body);
  }

  private String list(URI uri) {
    String prefix =
        Arrays.stream(uri.getQuery().split("&"))
            .filter(parameter -> parameter.startsWith("prefix="))
            .map(parameter -> parameter.substring("prefix=".length()))
            .findFirst()
            .orElse("");
    return objects.list(prefix).stream()
        .map(key -> "<Contents><Key>" + key + "</Key></Contents>")
        .collect(
            Collectors.joining(
                "", "<ListBucketResult><IsTruncated>false</IsTruncated>", "</ListBucketResult>"));
  }

  /**
   * Decodes a chunked body. A chunk consists of its length in hexadecimal digits, a signature, a
   * line break, the bytes, and another line break.
   */
  private static byte[] unchunked(InputStream in) throws IOException {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    while (true) {
      ByteArrayOutputStream line = new ByteArrayOutputStream();
      for (int next = in.read(); next != '\n' && next >= 0; next = in.read()) {
        line.write(next);
      }
      int length = Integer.parseInt(line.toString(US_ASCII).replaceFirst(";.*", "").strip(), 16);
      if (length == 0) {
        in.readAllBytes();
        return content.toByteArray();
      }
      content.write(in.readNBytes(length));
      in.readNBytes(2);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
