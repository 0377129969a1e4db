package io.raftlessons.course.play;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which requests the server of a play answers. */
class PlayServerTest {
  @AutoClose private PlayServer server;
  private URI address;

  @BeforeEach
  void start() throws IOException {
    LessonPlay lesson = new ElectionPlay();
    server = PlayCommand.start(lesson, "", 0);
    address = URI.create(server.get());
  }

  /** Sends a request as text, because Java's HTTP client does not allow another Host header. */
  private String answer(String request, String host, String body) throws IOException {
    try (Socket socket = new Socket(address.getHost(), address.getPort())) {
      String text =
          request
              + " HTTP/1.1\r\nConnection: close\r\nHost: "
              + host
              + "\r\nContent-Length: "
              + body.length()
              + "\r\n\r\n"
              + body;
      socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private String post(String body) throws IOException {
    return answer("POST /play?" + address.getQuery(), address.getAuthority(), body);
  }

  @Test
  void pageAndPlayAreServed() throws IOException {
    assertThat(answer("GET /?" + address.getQuery(), address.getAuthority(), ""))
        .startsWith("HTTP/1.1 200")
        .contains("Free play", "connect-src 'self'");
    assertThat(post("lesson-01-election free\ncluster n1 n2\ntimeout n1"))
        .startsWith("HTTP/1.1 200")
        .contains("\"place\":\"n1 \\u003e n2\"");
  }

  @Test
  void requestWithoutTokenOrWithAnotherHostIsRefused() throws IOException {
    String play = "POST /play?" + address.getQuery();
    assertThat(answer(play, "example.org", "-1")).startsWith("HTTP/1.1 403");
    assertThat(answer("POST /play", address.getAuthority(), "-1")).startsWith("HTTP/1.1 403");
    assertThat(answer("POST /play?token=1", address.getAuthority(), "-1"))
        .startsWith("HTTP/1.1 403");
    assertThat(answer("GET /", address.getAuthority(), ""))
        .contains("Open the address that ./lab play has printed.");
  }

  @Test
  void invalidPlayIsExplained() throws IOException {
    assertThat(post("")).contains("the first line must be");
    assertThat(post("lesson-01-election first\nheal")).contains("the first line must be");
    assertThat(post("lesson-01-election 7\nheal")).contains("there is no scene 7");
    assertThat(post("lesson-01-election free" + "\nheal".repeat(PlayAnswers.MAX_LINES + 1)))
        .contains("at most 2000 moves");
    assertThat(post("-1\n" + "x".repeat(70_000))).startsWith("HTTP/1.1 413");
    assertThat(answer("GET /other?" + address.getQuery(), address.getAuthority(), ""))
        .startsWith("HTTP/1.1 404");
  }
}
