package io.raftlessons.cluster.ingress;

import static io.raftlessons.cluster.ingress.IngressFixture.assertError;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.http.SlowClient;
import io.raftlessons.cluster.security.TestTls;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which requests the ingress ends because they take long, and which it does not. */
@Tag("slow")
@Tag("release")
class SlowRequestsTest {
  private static final String POST = "POST /KeyValue/k/put HTTP/1.1\r\nHost: x\r\n";
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void slowHeadAndSlowBodyGet408WhileACallWaitsForItsAnswer(
      boolean encrypted, @TempDir Path directory) throws IOException {
    TestTls tls = TestTls.of(encrypted, directory);
    try (IngressFixture http =
            new IngressFixture(64, 64, MINUTE, MINUTE, Duration.ofMillis(400), tls.server());
        Socket calling = tls.client().createSocket("127.0.0.1", http.ingress.port())) {
      http.group.hold();
      String call = POST + "Content-Length: 1\r\nConnection: close\r\n\r\n1";
      calling.getOutputStream().write(call.getBytes(US_ASCII));
      for (String rest : List.of("X-Slow: ", "Content-Length: 1000\r\n\r\n")) {
        try (Socket slow = tls.client().createSocket("127.0.0.1", http.ingress.port())) {
          assertError(SlowClient.answerTo(slow, POST + rest), 408, "ingress");
        }
      }
      http.group.release();
      assertThat(new String(calling.getInputStream().readAllBytes(), US_ASCII))
          .startsWith("HTTP/1.1 200 ");
    }
  }

  @Test
  void largeBodyThatKeepsFlowingMayTakeLongerThanTheLimit() throws IOException {
    byte[] piece = " ".repeat(50_000).getBytes(US_ASCII);
    int pieces = 18;
    try (IngressFixture http = new IngressFixture(64, 64, MINUTE, MINUTE, Duration.ofSeconds(1));
        Socket client = http.connect()) {
      String head =
          POST
              + "Connection: close\r\nContent-Length: "
              + (pieces * piece.length + 1)
              + "\r\n\r\n1";
      client.getOutputStream().write(head.getBytes(US_ASCII));
      AtomicInteger sent = new AtomicInteger();
      await()
          .pollInterval(Duration.ofMillis(80))
          .until(
              () -> {
                client.getOutputStream().write(piece);
                return sent.incrementAndGet() == pieces;
              });
      assertThat(new String(client.getInputStream().readAllBytes(), US_ASCII))
          .startsWith("HTTP/1.1 200 ");
    }
  }
}
