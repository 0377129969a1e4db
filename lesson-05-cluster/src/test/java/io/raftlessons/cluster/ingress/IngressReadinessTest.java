package io.raftlessons.cluster.ingress;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("release")
class IngressReadinessTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  /** With this time for a request to arrive, the ingress is not ready after one second. */
  private static final Duration ARRIVAL = Duration.ofSeconds(2);

  @Test
  void ingressWhoseThreadHangsIsNotReadyUntilItAnswersAgain() {
    CompletableFuture<Void> goOn = new CompletableFuture<>();
    try (IngressFixture http = new IngressFixture(64, 64, MINUTE, MINUTE, ARRIVAL)) {
      assertThat(http.ingress.notReady()).isEmpty();
      http.loop.breakWith(goOn::join);
      // The selector's thread serves a request without a body, so all other clients wait.
      CompletableFuture<HttpResponse<String>> call =
          CompletableFuture.supplyAsync(
              () -> http.get("/Counter/k/get"), Thread.ofPlatform().daemon()::start);
      try {
        await().until(() -> http.ingress.notReady().isPresent());
        assertThat(http.ingress.notReady().orElseThrow()).contains("ingress does not answer");
      } finally {
        goOn.complete(null);
      }
      assertThat(call.join().statusCode()).isEqualTo(200);
      await().until(() -> http.ingress.notReady().isEmpty());
    }
  }

  @Test
  void ingressAtItsLimitsOfConnectionsAndCallsStaysReady() throws IOException {
    try (IngressFixture http = new IngressFixture(1, 1, MINUTE, MINUTE, ARRIVAL);
        Socket only = http.connect()) {
      http.group.hold();
      only.getOutputStream()
          .write("GET /Counter/k/get HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(US_ASCII));
      await().until(() -> http.group.held() > 0);
      await()
          .during(Duration.ofMillis(1_500))
          .failFast(() -> http.ingress.notReady().isPresent())
          .until(() -> http.group.held() > 0);
      http.group.release();
    }
  }
}
