package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HttpApiTest {
  private final List<String> commands = new CopyOnWriteArrayList<>();

  /** Its store applies only writes, so reads time out. */
  private final HttpApi api;

  HttpApiTest() throws IOException {
    api =
        new HttpApi(
            0,
            Duration.ofMillis(20),
            (command, answer) -> {
              commands.add(command);
              if (command.contains(" PUT ")) {
                answer.complete(Answer.OK);
              }
            });
  }

  @AfterEach
  void close() {
    api.close();
  }

  private Answer call(String method, String path, byte... body) throws IOException {
    return ClusterConsole.call(method, "http://127.0.0.1:" + api.port() + path, body);
  }

  @Test
  void requestBecomesACommand() throws IOException {
    assertThat(call("PUT", "/kv/color", "light grün".getBytes(UTF_8))).isEqualTo(Answer.OK);
    assertThat(commands).singleElement().asString().matches("\\S+ PUT color light grün");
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
    assertThat(call("GET", "/kv/two%20words").status()).isEqualTo(400);
    assertThat(call("GET", "/kv/" + "k".repeat(65)).status()).isEqualTo(400);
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
          .startsWith("HTTP/1.1 403");
    }
  }
}
