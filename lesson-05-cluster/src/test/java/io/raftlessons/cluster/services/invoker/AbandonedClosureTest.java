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

  /** Starts a handler whose closure 1 has outlasted a first timer, and that announces timer 2. */
  private ScriptedStream outlastTimer(long sleepMillis) {
    ScriptedStream stream = test.callAndAccept();
    stream.says(run(1), sleep(99, test.millis()));
    test.pass(ofMillis(20));
    stream.says(sleep(2, test.millis() + sleepMillis));
    test.settle();
    return stream;
  }

  /** Returns the second attempt of a handler that has left closure 1 behind, and awaits timer 2. */
  private ScriptedStream replayClosure() {
    outlastTimer(HOUR);
    return nextAttempt();
  }

  private ScriptedStream nextAttempt() {
    test.loseLeadership();
    test.lead(2);
    return test.service.latest().answers(200);
  }

  private Optional<String> problem() {
    return test.queue.postponedSlots().problem();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void j28ReplayedClosureDoesNotPostponeTheSuspension(boolean lacksFiles) {
    allowOneAttempt(lacksFiles);
    ScriptedStream replay = replayClosure();
    String next = test.call();
    test.pass(ofMillis(600));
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
  void j28RetriedClosureHearsAResultThatMayEndItsWait() {
    ScriptedStream first = test.callAndAccept();
    first.says(run(1));
    test.pass(ofSeconds(1));
    ScriptedStream retry = nextAttempt();
    test.call();
    test.pass(ofSeconds(10));
    assertThat(retry.requestEnded).isFalse();
    test.pass(ofMillis(600));
    assertThat(retry.requestEnded).isTrue();
  }

  @Test
  void j28PostponementLastsUntilTheTimeLimitAndAMomentForTheNextStep() {
    ScriptedStream stream = announceClosure(25_000);
    test.call();
    test.pass(ofMillis(25_900));
    assertThat(stream.typesReceived()).endsWith(MessageType.completionOf(MessageType.SLEEP));
    assertThat(stream.requestEnded).isFalse();
    test.pass(ofMillis(500));
    assertThat(stream.requestEnded).isTrue();
  }

  @Test
  void timerOfAFinishedStepDoesNotExtendThePostponementForAnAbandonedClosure() {
    ScriptedStream stream = test.callAndAccept();
    stream.says(run(3), sleep(4, test.millis() + 25_000), proposal(3, "paid"));
    test.settle();
    stream.says(run(1), sleep(2, test.millis() + 100));
    test.call();
    test.pass(ofMillis(10_600));
    assertThat(stream.requestEnded).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 3_000})
  void postponementForAnAbandonedClosureEndsBetweenStepsWithTimeLimits(int stepMillis) {
    ScriptedStream stream = outlastTimer(HOUR);
    test.call();
    long deadline = test.millis() + 10_600 + stepMillis;
    for (int step = 100; !stream.requestEnded && test.millis() < deadline; step += 2) {
      stream.says(run(step), sleep(step + 1, test.millis() + 5_000));
      test.pass(ofMillis(stepMillis));
      assertThat(stream.requestEnded).as("a step must hear its time limit").isFalse();
      stream.says(proposal(step, "pending"));
      test.settle();
    }
    assertThat(stream.requestEnded).isTrue();
  }

  @Test
  void cancelledHandlerHearsItsCancellationAndThenGivesUpItsSlotDespiteARetriedClosure() {
    announceClosure(25_000);
    ScriptedStream retry = nextAttempt();
    test.call();
    test.pass(ofSeconds(1));
    test.cancel(retry.id);
    assertThat(retry.typesReceived()).endsWith(MessageType.SIGNAL);
    test.pass(ofMillis(600));
    assertThat(retry.requestEnded).isTrue();
  }

  @Test
  void j29AttemptThatMissesACancellationIsReplacedInItsSlotWithoutAFailure() {
    ScriptedStream deaf = replayClosure();
    String waiting = test.call();
    test.pass(ofSeconds(1));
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
    test.pass(ofSeconds(1));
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
    test.pass(ofSeconds(1));
    deaf.says(proposal(1, "paid"));
    test.run();
    test.cancel(deaf.id);
    test.kill(deaf.id);
    assertThat(test.service.latest().id).isEqualTo(waiting);
  }

  @Test
  void resultOfAReplayedClosureDoesNotEndThePostponementForANewOne() {
    ScriptedStream replay = replayClosure();
    replay.says(run(3));
    test.call();
    test.pass(ofSeconds(1));
    replay.says(proposal(1, "paid"));
    test.pass(ofSeconds(1));
    assertThat(replay.requestEnded).isFalse();

    replay.says(proposal(3, "shipped"));
    test.settle();
    assertThat(replay.requestEnded).isTrue();
  }

  @Test
  void drainWaitsForAReplayedClosureAfterAPostponement() {
    ScriptedStream replay = replayClosure();
    replay.says(run(3));
    test.call();
    test.pass(ofSeconds(1));
    test.drain();
    replay.says(proposal(3, "shipped"));
    test.pass(ofSeconds(1));
    assertThat(replay.requestEnded).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void j28PostponementEndsAfterTheInactivityTimeoutAlthoughTheHandlerPolls(boolean lacksFiles) {
    allowOneAttempt(lacksFiles);
    ScriptedStream stream = announceClosure(900);
    test.call();
    for (int timer = 3; timer < 13; timer++) {
      test.pass(ofSeconds(1));
      assertThat(stream.requestEnded).isFalse();
      stream.says(sleep(timer, test.millis() + 900));
    }
    test.pass(ofMillis(600));
    assertThat(stream.requestEnded).isTrue();
    assertThat(stream.aborted).isFalse();
  }

  @Test
  void resultThatTheServiceNoLongerGetsStillDelaysTheAbort() {
    ScriptedStream stream = outlastTimer(15_000);
    test.call();
    test.pass(ofSeconds(11));
    assertThat(stream.requestEnded).isTrue();
    test.pass(ofMillis(33_900));
    assertThat(stream.aborted).isFalse();
    test.pass(ofMillis(200));
    assertThat(stream.aborted).isTrue();
  }

  @Test
  void attemptThatMissesAResultAlsoGetsTheTimeOfThoseThatWereAbortedSo() {
    ScriptedStream first = outlastTimer(15_000);
    test.call();
    test.pass(ofMillis(45_100));
    assertThat(first.aborted).isTrue();
    test.kill(test.service.latest().id);
    test.pass(ofSeconds(2));

    ScriptedStream second = test.service.latest().answers(200);
    assertThat(second.id).isEqualTo(first.id);
    second.says(sleep(3, test.millis() + 1_000));
    test.call();
    test.pass(ofMillis(75_500));
    assertThat(second.requestEnded).isTrue();
    assertThat(second.aborted).isFalse();
    test.pass(ofSeconds(1));
    assertThat(second.aborted).isTrue();
  }

  @Test
  void postponementBeginsAnewAfterATimeWithoutWaitingCalls() {
    ScriptedStream stream = announceClosure(HOUR);
    String gone = test.call();
    test.pass(ofSeconds(5));
    test.kill(gone);
    test.pass(ofSeconds(10));
    test.call();
    test.pass(ofSeconds(10));
    assertThat(stream.requestEnded).isFalse();
    test.pass(ofMillis(600));
    assertThat(stream.requestEnded).isTrue();
  }

  @Test
  void oneWaitingCallEndsOnlyOnePostponement() {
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
