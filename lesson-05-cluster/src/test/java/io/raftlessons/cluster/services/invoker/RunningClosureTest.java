package io.raftlessons.cluster.services.invoker;

import static io.raftlessons.cluster.services.machine.ServiceMessages.END;
import static io.raftlessons.cluster.services.machine.ServiceMessages.call;
import static io.raftlessons.cluster.services.machine.ServiceMessages.output;
import static io.raftlessons.cluster.services.machine.ServiceMessages.proposal;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static io.raftlessons.cluster.services.machine.ServiceMessages.sleep;
import static io.raftlessons.cluster.services.machine.ServiceMessages.suspension;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.services.invoker.ScriptedClient.ScriptedStream;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.wire.Handler;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests that a running closure postpones a suspension, but not the abort. */
class RunningClosureTest {
  private static final int RUN_COMPLETION = MessageType.completionOf(MessageType.RUN);
  private static final Handler HANDLER =
      Handler.newBuilder()
          .setName("greet")
          .setInactivityTimeout(10_000)
          .setAbortTimeout(20_000)
          .build();

  private InvokerFixture test = new InvokerFixture(HANDLER, false, 1);

  /** Starts a handler that leaves closure 1 running and waits for timer 2. */
  private ScriptedStream sleepBesideClosure() {
    ScriptedStream stream = test.callAndAccept();
    stream.says(run(1), sleep(2, test.millis() + 3_600_000));
    test.settle();
    return stream;
  }

  private void assertNextCallWaitsForClosure() {
    ScriptedStream stream = sleepBesideClosure();
    String next = test.call();
    test.pass(Duration.ofSeconds(5));
    assertThat(stream.requestEnded).isFalse();
    assertThat(test.service.streams).containsExactly(stream);

    stream.says(proposal(1, "paid"));
    test.settle();
    assertThat(stream.typesReceived()).endsWith(RUN_COMPLETION);
    test.pass(Duration.ofMillis(600));
    assertThat(stream.requestEnded).isTrue();
    stream.says(suspension(2));
    test.settle();
    assertThat(test.service.latest().id).isEqualTo(next);
  }

  @Test
  void j28CallWaitsForASlotUntilTheClosureHasEnded() {
    assertNextCallWaitsForClosure();
  }

  @Test
  void j28CallWaitsForAFileDescriptorUntilTheClosureHasEnded() {
    test = new InvokerFixture(HANDLER, false, AttemptOptions.DEFAULTS.withMaxStreams(1));
    assertNextCallWaitsForClosure();
  }

  @Test
  void j28HandlerThatPollsBesideItsClosureKeepsItsSlotBeyondBothTimeouts() {
    ScriptedStream stream = test.callAndAccept();
    stream.says(run(1));
    test.call();
    for (int timer = 2; timer < 42; timer++) {
      stream.says(sleep(timer, test.millis() + 900));
      test.pass(Duration.ofSeconds(1));
    }
    assertThat(stream.requestEnded).isFalse();
    assertThat(test.service.streams).containsExactly(stream);
  }

  @Test
  void j28InactivityCountsFromTheEndOfTheClosure() {
    ScriptedStream stream = sleepBesideClosure();
    test.pass(Duration.ofSeconds(28));
    stream.says(proposal(1, "paid"));
    test.pass(Duration.ofSeconds(9));
    assertThat(stream.requestEnded).isFalse();
    test.pass(Duration.ofSeconds(2));
    assertThat(stream.requestEnded).isTrue();
    assertThat(stream.aborted).isFalse();
  }

  @Test
  void handlerWithoutAClosureGivesUpItsSlotFirst() {
    test = new InvokerFixture(HANDLER, false, 8);
    for (int i = 0; i < 7; i++) {
      sleepBesideClosure();
    }
    ScriptedStream idle = test.callAndAccept();
    idle.says(sleep(1, test.millis() + 3_600_000));
    test.call();
    test.pass(Duration.ofMillis(600));
    assertThat(test.service.streams)
        .filteredOn(stream -> stream.requestEnded)
        .containsExactly(idle);
  }

  @Test
  void secondResultOfOneClosureDoesNotCountAsTheEndOfAnother() {
    ScriptedStream stream = sleepBesideClosure();
    stream.says(run(3));
    test.call();
    test.pass(Duration.ofSeconds(1));
    stream.says(proposal(3, "first"), proposal(3, "second"));
    test.pass(Duration.ofSeconds(1));
    assertThat(stream.typesReceived()).endsWith(RUN_COMPLETION);
    assertThat(stream.requestEnded).isFalse();
  }

  @Test
  void closureThatNeverEndsIsAbortedAfterBothTimeouts() {
    ScriptedStream stream = sleepBesideClosure();
    String next = test.call();
    test.pass(Duration.ofMillis(29_900));
    assertThat(stream.aborted).isFalse();

    test.pass(Duration.ofMillis(200));
    assertThat(stream.aborted).isTrue();
    assertThat(test.status(stream.id).getLastError()).isEqualTo("no message for 20 s");
    assertThat(test.service.latest().id).isEqualTo(next);
  }

  @Test
  void handlerThatDoesNotRunItsReplayedClosureSuspendsWithoutAFailure() {
    sleepBesideClosure();
    test.loseLeadership();
    test.lead(2);
    ScriptedStream replay = test.service.latest().answers(200);
    test.pass(Duration.ofMillis(28_900));
    assertThat(replay.requestEnded).isFalse();
    test.pass(Duration.ofMillis(200));
    assertThat(replay.requestEnded).isTrue();

    replay.says(suspension(2));
    test.pass(Duration.ofSeconds(5));
    assertThat(test.status(replay.id).getStatus().name()).isEqualTo("SUSPENDED");
    assertThat(test.status(replay.id).getFailures()).isZero();
  }

  @Test
  void callsThatAreNestedDeeperThanTheSlotsEndAfterTheirClosures() {
    int callers = 3;
    String outermost = test.call();
    for (int i = 0; i < callers; i++) {
      ScriptedStream caller = test.service.latest().answers(200);
      caller.says(run(1), call(2, "Greeter/greet"));
      test.pass(Duration.ofSeconds(2));
      assertThat(caller.requestEnded).isFalse();
      caller.says(proposal(1, "paid"));
      test.pass(Duration.ofMillis(600));
      assertThat(caller.requestEnded).isTrue();
      caller.says(suspension(2));
      test.settle();
    }
    for (int i = 0; i <= callers; i++) {
      test.service.latest().answers(200).says(output("done"), END);
      test.settle();
    }
    assertThat(test.output(outermost)).isEqualTo("done");
  }
}
