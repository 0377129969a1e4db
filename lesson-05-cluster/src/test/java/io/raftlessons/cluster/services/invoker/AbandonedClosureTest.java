package io.raftlessons.cluster.services.invoker;

import static io.raftlessons.cluster.services.machine.ServiceMessages.END;
import static io.raftlessons.cluster.services.machine.ServiceMessages.output;
import static io.raftlessons.cluster.services.machine.ServiceMessages.proposal;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static io.raftlessons.cluster.services.machine.ServiceMessages.sleep;
import static io.raftlessons.cluster.services.machine.ServiceMessages.suspension;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.services.invoker.ScriptedClient.ScriptedStream;
import io.raftlessons.cluster.services.monitor.PostponedSlots;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.wire.Handler;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a closure without a result keeps other calls waiting only for a limited time. */
class AbandonedClosureTest {
  private static final Handler HANDLER =
      Handler.newBuilder()
          .setName("greet")
          .setInactivityTimeout(10_000)
          .setAbortTimeout(20_000)
          .build();
  private static final Handler USUAL_TIMEOUTS = Handler.newBuilder().setName("greet").build();
  private static final long HOUR = 3_600_000;

  private InvokerFixture test = new InvokerFixture(HANDLER, false, 1);

  private void allowOneAttempt(boolean lacksFiles) {
    if (lacksFiles) {
      test = new InvokerFixture(HANDLER, false, AttemptOptions.DEFAULTS.withMaxStreams(1));
    }
  }

  /** Starts a handler that announces closure 1 and timer 2. */
  private ScriptedStream announceClosure(long sleepMillis) {
    ScriptedStream stream = test.callAndAccept();
    stream.says(run(1), sleep(2, test.millis() + sleepMillis));
    test.settle();
    return stream;
  }

  /** Returns the second attempt of a handler that has left closure 1 behind, and awaits timer 2. */
  private ScriptedStream replayClosure() {
    ScriptedStream first = test.callAndAccept();
    first.says(run(1), sleep(99, test.millis()));
    test.pass(ofMillis(20));
    first.says(sleep(2, test.millis() + HOUR));
    test.settle();
    test.loseLeadership();
    test.lead(2);
    return test.service.latest().answers(200);
  }

  private Optional<String> problem() {
    return test.queue.postponedSlots().problem();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void j28ClosureKeepsItsSlotForTheInactivityTimeoutAlthoughATimerIsDueLater(boolean lacksFiles) {
    allowOneAttempt(lacksFiles);
    ScriptedStream stream = announceClosure(25_000);
    String next = test.call();
    test.pass(ofMillis(9_900));
    assertThat(stream.requestEnded).isFalse();
    test.pass(ofMillis(400));
    assertThat(stream.requestEnded).isTrue();

    stream.says(suspension(2));
    test.settle();
    assertThat(test.service.latest().id).isEqualTo(next);
  }

  @Test
  void silenceBeforeTheArrivalOfTheWaitingCallCounts() {
    ScriptedStream stream = announceClosure(HOUR);
    test.pass(ofSeconds(15));
    test.call();
    test.pass(ofMillis(300));
    assertThat(stream.requestEnded).isTrue();
  }

  @Test
  void j28ReplayedClosureKeepsItsSlotForTheInactivityTimeout() {
    ScriptedStream replay = replayClosure();
    String next = test.call();
    test.pass(ofMillis(9_900));
    assertThat(replay.requestEnded).isFalse();
    test.pass(ofMillis(400));
    assertThat(replay.requestEnded).isTrue();

    replay.says(suspension(2));
    test.settle();
    assertThat(test.service.latest().id).isEqualTo(next);
  }

  @Test
  void replayedClosureThatIsAwaitedHasBothTimeoutsToFinish() {
    ScriptedStream replay = replayClosure();
    test.call();
    test.pass(ofMillis(29_900));
    replay.says(proposal(1, "paid"), suspension(2));
    test.settle();
    assertThat(replay.aborted).isFalse();
    assertThat(test.journal(replay.id)).hasSize(6);
  }

  @Test
  void j29AttemptThatMissesACancellationIsReplacedInItsSlotWithoutAFailure() {
    ScriptedStream deaf = replayClosure();
    String waiting = test.call();
    test.pass(ofSeconds(11));
    test.cancel(deaf.id);
    test.settle();
    assertThat(deaf.aborted).isTrue();
    assertThat(test.status(deaf.id).getFailures()).isZero();
    ScriptedStream next = test.service.latest().answers(200);
    assertThat(next.id).isEqualTo(deaf.id);
    assertThat(next.typesReceived()).endsWith(MessageType.SIGNAL);

    next.says(output("undone"), END);
    test.settle();
    assertThat(test.service.latest().id).isEqualTo(waiting);
  }

  @Test
  void resultsThatHaveArrivedAreStoredAlthoughACancellationAbortsTheAttempt() {
    ScriptedStream deaf = replayClosure();
    test.call();
    test.pass(ofSeconds(11));
    deaf.says(run(3), proposal(3, "paid"));
    deaf.says(proposal(1, "shipped"));
    test.run();
    test.cancel(deaf.id);
    test.settle();
    assertThat(test.service.latest().typesReceived())
        .filteredOn(type -> type == MessageType.completionOf(MessageType.RUN))
        .hasSize(2);
  }

  @Test
  void slotIsFreedIfTheCallEndsBeforeItsNextAttemptTakesTheSlotOver() {
    ScriptedStream deaf = replayClosure();
    String waiting = test.call();
    test.pass(ofSeconds(11));
    deaf.says(proposal(1, "paid"));
    test.run();
    test.cancel(deaf.id);
    test.kill(deaf.id);
    assertThat(test.service.latest().id).isEqualTo(waiting);
  }

  @Test
  void drainWaitsForAReplayedClosureWhileACallWaits() {
    ScriptedStream replay = replayClosure();
    replay.says(run(3));
    test.call();
    test.pass(ofSeconds(1));
    test.drain();
    replay.says(proposal(3, "shipped"));
    test.pass(ofSeconds(1));
    assertThat(replay.requestEnded).isFalse();
  }

  @Test
  void oneWaitingCallSuspendsOnlyOneHandlerWithAClosure() {
    test = new InvokerFixture(HANDLER, false, 3);
    for (int i = 0; i < 3; i++) {
      announceClosure(HOUR);
    }
    test.call();
    test.pass(ofMillis(10_600));
    test.service.streams.stream()
        .filter(stream -> stream.requestEnded)
        .toList()
        .forEach(stream -> stream.says(suspension(2)));
    test.pass(ofSeconds(5));
    assertThat(test.service.streams).hasSize(4).filteredOn(s -> s.requestEnded).hasSize(1);
  }

  @Test
  void waitOfHalfAMinuteIsReportedWithTheHandlersThatHoldTheSlots() {
    test = new InvokerFixture(USUAL_TIMEOUTS, false, 1);
    announceClosure(HOUR);
    String waiting = test.callService("Mailer");
    test.pass(ofSeconds(29));
    assertThat(problem()).isEmpty();
    test.pass(ofSeconds(2));
    assertThat(problem().orElseThrow()).contains("calls of Greeter/greet hold all slots");
    assertThat(test.status(waiting).getLastError()).isEqualTo(PostponedSlots.WAITS);
    assertThat(test.lastFailure.getSlotsPostponed()).isTrue();

    test.kill(waiting);
    test.pass(ofSeconds(1));
    assertThat(problem()).isEmpty();
  }

  @Test
  void waitIsStillReportedWhileAClosureOutlastsTheRequestToSuspend() {
    test = new InvokerFixture(USUAL_TIMEOUTS, false, 1);
    ScriptedStream stream = announceClosure(HOUR);
    test.call();
    test.pass(ofSeconds(70));
    assertThat(stream.requestEnded).isTrue();
    assertThat(problem()).isPresent();
  }

  @Test
  void formerLeaderReportsNoWait() {
    test = new InvokerFixture(USUAL_TIMEOUTS, false, 1);
    announceClosure(HOUR);
    test.call();
    test.pass(ofSeconds(31));
    assertThat(problem()).isPresent();
    test.loseLeadership();
    assertThat(problem()).isEmpty();
  }

  @Test
  void waitIsNotReportedIfAnAttemptWithoutAClosureHoldsASlot() {
    test = new InvokerFixture(USUAL_TIMEOUTS, false, 2);
    announceClosure(HOUR);
    test.callAndAccept();
    test.call();
    test.pass(ofSeconds(31));
    assertThat(problem()).isEmpty();
  }
}
