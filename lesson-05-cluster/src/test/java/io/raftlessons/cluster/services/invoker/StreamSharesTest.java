package io.raftlessons.cluster.services.invoker;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.AttemptStart;
import io.raftlessons.cluster.services.invoker.AttemptQueue.Lack;
import io.raftlessons.cluster.services.invoker.AttemptQueue.Ticket;
import io.raftlessons.cluster.services.machine.ServiceMessages;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.runtime.CapturedLog;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests a node that has file descriptors for only 25 attempts. */
class StreamSharesTest {
  private final InvokerFixture test =
      new InvokerFixture(
          Handler.newBuilder().setName("greet").build(),
          false,
          AttemptOptions.DEFAULTS.withMaxStreams(25));

  /** Starts attempts in another partition than the fixture's, and returns those that may run. */
  private List<Ticket> start(String deployment, int attempts) {
    AttemptQueue.Slots slots = new AttemptQueue.Slots(() -> 1_000);
    AttemptStart start =
        new AttemptStart(
            "inv_1",
            Deployment.newBuilder().setId(deployment).build(),
            Handler.getDefaultInstance(),
            "/greet",
            () -> ByteString.EMPTY,
            1,
            0);
    List<Ticket> tickets =
        Stream.generate(() -> test.queue.newTicket(start)).limit(attempts).toList();
    tickets.forEach(ticket -> ticket.requestStart(slots, 0, () -> {}));
    return tickets.stream().filter(ticket -> !ticket.isWaiting()).toList();
  }

  @Test
  void optionsKnowHowManyAttemptsOneDeploymentGets() {
    AttemptOptions options = AttemptOptions.DEFAULTS.withMaxStreams(25);

    assertThat(start("dp_1", 30)).hasSize(options.reachableAttempts());
    assertThat(options.withMaxAttempts(7).reachableAttempts()).isEqualTo(7);
  }

  @Test
  void busyDeploymentsShareTheLimitAndEachOneRuns() {
    List<Ticket> first = start("dp_1", 30);
    assertThat(first).hasSize(20);
    assertThat(start("dp_2", 30)).hasSize(4);
    assertThat(start("dp_3", 30)).hasSize(1);
    assertThat(test.queue.waiting(Lack.FILES)).isEqualTo(65);

    first.forEach(Ticket::close);
    assertThat(test.queue.waiting(Lack.FILES)).isBetween(45, 48);
  }

  @Test
  void callThatLacksADescriptorSaysSoAndTheNodeWarnsOnce() {
    try (CapturedLog log = new CapturedLog(AttemptQueue.class)) {
      start("dp_1", 20);
      List<String> ids = test.fillSlots(3);
      test.pass(Duration.ofSeconds(11));
      assertThat(test.status(ids.get(0)).getLastError()).contains("ulimit -Hn");
      assertThat(log.warnings()).singleElement().asString().contains("share 25 connections");
    }
  }

  @Test
  void silentAttemptSuspendsForACallOfAnotherPartition() {
    for (int i = 0; i < 20; i++) {
      test.callAndAccept().says(ServiceMessages.sleep(1, test.millis() + 3_600_000));
    }
    test.pass(Duration.ofSeconds(1));
    assertThat(test.service.streams).noneMatch(stream -> stream.requestEnded);

    assertThat(start("dp_1", 1)).isEmpty();
    test.pass(Duration.ofSeconds(1));
    assertThat(test.service.streams).anyMatch(stream -> stream.requestEnded);
  }
}
