package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.store.Store.Request;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HttpApiTest {
  private final List<Request> commands = new CopyOnWriteArrayList<>();
  private final List<String> keys = new CopyOnWriteArrayList<>();
  private HttpApi api = start(2);

  HttpApiTest() throws IOException {}

  /** Starts an API whose store applies only writes, so reads time out. */
  private HttpApi start(int lesson) throws IOException {
    HttpApi.Backend backend =
        new HttpApi.Backend() {
          @Override
          public void submit(
              Request request, CallOptions options, CompletableFuture<Answer> answer) {
            commands.add(request);
            keys.add(options.idempotencyKey());
            if (!request.method().equals("GET")) {
              answer.complete(Answer.OK);
            }
          }

          @Override
          public void status(CompletableFuture<Answer> answer) {
            answer.complete(Answer.OK);
          }

          @Override
          public void snapshot(boolean take, CompletableFuture<Answer> answer) {
            answer.complete(Answer.OK);
          }
        };
    return new HttpApi(new Program(lesson, true), 0, Duration.ofMillis(20), backend);
  }

  @AfterEach
  void close() {
    api.close();
  }

  private Answer call(String method, String path, byte... body) throws IOException {
    return HttpCalls.call(method, "http://127.0.0.1:" + api.port() + path, body, Map.of());
  }

  @Test
  void requestBecomesACommand() throws IOException {
    assertThat(call("PUT", "/kv/a%20b+%C3%BC/c", "light grün".getBytes(UTF_8)))
        .isEqualTo(Answer.OK);
    assertThat(commands).containsExactly(new Request(0, 0, "PUT", "a b+ü/c", "light grün"));
  }

  @Test
  void studentsStoreReceivesOnlyRequestsOfItsContract() throws IOException {
    api.close();
    api = start(5);
    byte x = 'x';
    assertThat(call("PUT", "/kv/color").status()).isEqualTo(400);
    assertThat(call("PUT", "/kv/color?client=7", x).status()).isEqualTo(400);
    assertThat(call("PUT", "/kv/color?client=7&number=0", x).status()).isEqualTo(400);
    assertThat(call("PUT", "/kv/color?client=1000000000&number=1", x).status()).isEqualTo(400);
    assertThat(call("POST", "/kv/color?client=7&number=2", x)).isEqualTo(Answer.OK);
    assertThat(commands).containsExactly(new Request(7, 2, "APPEND", "color", "x"));
  }

  @Test
  void headersCarryTheIdempotencyKeyAndTheOutcome() throws IOException {
    api.close();
    api = start(5);
    assertThat(send("PUT", "Idempotency-Key: order-17")).contains(" 200 ", "Outcome: done");
    assertThat(send("GET", "Lose-Answers: 1"))
        .contains(" 503 ", "Outcome: unknown", "same Idempotency-Key");
    assertThat(send("PUT", "Idempotency-Key: " + "k".repeat(129))).contains(" 400 ", "1 to 128");
    assertThat(send("PUT", "Lose-Answers: all")).contains(" 400 ").doesNotContain("Outcome");
    assertThat(keys).containsExactly("order-17", "");
  }

  /** Sends a request with a header, and returns the whole response. */
  private String send(String method, String header) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), api.port())) {
      String head = " /kv/color HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n";
      String request = method + head + header + "\r\nContent-Length: 1\r\n\r\nx";
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void commandThatIsNotAppliedInTimeHasAnUnknownOutcome() throws IOException {
    Answer answer = call("GET", "/kv/color");
    assertThat(answer.status()).isEqualTo(503);
    assertThat(answer.text()).contains("may still be applied");
  }

  @Test
  void wrongRequestsDoNotReachTheLog() throws IOException {
    assertThat(call("GET", "/color").status()).isEqualTo(404);
    assertThat(call("POST", "/kv/color", (byte) 'x').status()).isEqualTo(405);
    assertThat(call("GET", "/kv/%ff").status()).isEqualTo(400);
    assertThat(call("GET", "/kv/" + "k".repeat(257)).status()).isEqualTo(400);
    assertThat(call("PUT", "/kv/color", (byte) 0xff).status()).isEqualTo(400);
    assertThat(call("PUT", "/kv/color", new byte[1025]).status()).isEqualTo(413);
    assertThat(commands).isEmpty();
  }

  @Test
  void requestWithAnotherHostNameIsRefused() throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), api.port())) {
      String request = "GET /kv/color HTTP/1.1\r\nHost: other.test\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(UTF_8));
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .startsWith("HTTP/1.1 403")
          .contains("RAFT_ALLOWED_HOSTS");
    }
  }

  @Test
  void requestForTheHostOfAContainerIsServed() throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), api.port())) {
      String request = "GET /none HTTP/1.0\r\nHost: host.docker.internal\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(UTF_8));
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .startsWith("HTTP/1.1 404");
    }
  }
}
