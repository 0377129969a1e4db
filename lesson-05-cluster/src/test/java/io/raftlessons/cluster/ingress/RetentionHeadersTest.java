package io.raftlessons.cluster.ingress;

import static io.raftlessons.cluster.ingress.IngressFixture.assertError;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.Service;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests the headers for the retention of keys in a cluster that keeps keys for 90 minutes. */
class RetentionHeadersTest {
  @AutoClose
  private final IngressFixture ingress =
      new IngressFixture(
          Deployment.newBuilder()
              .setId("dp_1")
              .addServices(
                  Service.newBuilder()
                      .setName("Bank")
                      .addHandlers(Handler.newBuilder().setName("pay"))
                      .addHandlers(Handler.newBuilder().setName("keep").setRetention(86_400_000)))
              .build());

  private HttpResponse<String> post(String path, String retention) {
    return ingress.send(
        path,
        "POST",
        BodyPublishers.ofString("1"),
        "idempotency-key",
        "k",
        "x-idempotency-retention",
        retention);
  }

  @Test
  void tooLongOrUnreadableRetentionIsRefusedWithTheLimit() {
    for (String path : List.of("/Counter/a/add", "/Bank/pay", "/Bank/pay/send")) {
      for (String retention : List.of("367d", "nonsense", "1M", "0s")) {
        HttpResponse<String> refused = post(path, retention);
        assertError(refused, 400, "ingress");
        assertThat(refused.body()).contains("'" + retention + "'", "1s to 366d");
      }
    }
    assertThat(ingress.services().running()).isZero();
    assertThat(ingress.get("/Counter/a/get").body()).isEqualTo("0");
  }

  @Test
  void headerTakesTheSpellingsOfTheSetting() {
    for (String retention : List.of("1H", "60 minutes", "PT1H", "3600000ms")) {
      assertThat(post("/Counter/a/add", retention).body()).as(retention).isEqualTo("1");
    }
  }

  @Test
  void retentionAboveThatOfTheHandlerIsHonoured() {
    assertThat(post("/Bank/keep/send", "366d").statusCode()).isEqualTo(202);
    ingress.services().finish("paid");
    assertThat(post("/Bank/keep", "5m").headers().firstValue("idempotency-expires"))
        .hasValue("1971-01-02T00:00:01+00:00");
  }

  @Test
  void knownKeyIsAnsweredWhateverTheHeaderSays() {
    assertThat(post("/Counter/a/add", "7d").body()).isEqualTo("1");
    assertThat(post("/Bank/pay/send", "7d").statusCode()).isEqualTo(202);
    ingress.services().finish("paid");
    for (String retention : List.of("7d", "5m", "367d", "nonsense")) {
      assertThat(post("/Counter/a/add", retention).body()).as(retention).isEqualTo("1");
      assertThat(post("/Bank/pay", retention).body()).as(retention).isEqualTo("paid");
    }
  }

  @Test
  void knownKeyKeepsItsStoredRefusalWhateverTheHeaderSays() {
    ingress.send("/Counter/a/add", "POST", BodyPublishers.ofString("" + Long.MAX_VALUE));
    HttpResponse<String> overflow = post("/Counter/a/add", "7d");
    assertError(overflow, 400, "service");
    assertThat(post("/Counter/a/add", "nonsense").body()).isEqualTo(overflow.body());
  }

  @Test
  void answersFromAStoredOutputSayWhenTheKeyExpires() {
    String id = post("/Bank/pay/send", "5m").headers().firstValue("x-restate-id").orElseThrow();
    ingress.services().finish("paid");

    // The log time of the fixture is one second after the beginning of 1970.
    assertThat(
            List.of(
                post("/Bank/pay", "5m"),
                ingress.get("/restate/invocation/" + id + "/attach"),
                ingress.get("/restate/invocation/Bank/pay/k/output")))
        .map(answer -> answer.headers().allValues("idempotency-expires"))
        .containsOnly(List.of("1970-01-01T00:05:01+00:00"));
  }
}
