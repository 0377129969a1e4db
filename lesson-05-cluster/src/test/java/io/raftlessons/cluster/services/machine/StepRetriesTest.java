package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.CANCEL;
import static io.raftlessons.cluster.services.machine.ServiceMessages.proposal;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Error;
import io.raftlessons.cluster.services.wire.Control.Action;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.RetryPolicy;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the retries of steps that have their own policy, and their cancellation. */
class StepRetriesTest {
  private static final long HOUR = 3_600_000;

  /** The error of a step whose own policy wants another attempt in an hour. */
  private static final Frame RETRY_LATER =
      Frame.of(MessageType.ERROR, Error.newBuilder().setCode(500).setNextRetryDelay(HOUR).build());

  private final Replica replica = new Replica();

  @BeforeEach
  void useLatestRules() {
    RuleLevel.LATEST.writeTo(replica.room).setRetention(60_000).setOutputBytes(1 << 20);
  }

  @ParameterizedTest
  @CsvSource({"V0_8, 70", "V0_9, 100"})
  void stepGetsMoreAttemptsThanTheDefaultFrom09On(RuleLevel level, int attempts) {
    level.writeTo(replica.room);
    String id = beginStep();
    for (int i = 0; i < 100 && replica.machine.start(id).isPresent(); i++) {
      assertThat(Replica.startMessage(replica.start(id)).getRetryCountSinceLastStoredEntry())
          .isEqualTo(i);
      replica.tell(id, RETRY_LATER);
      replica.passTo(replica.time + HOUR);
    }
    assertThat(replica.statusOf(id).getFailures()).isEqualTo(attempts);
  }

  @Test
  void policyOfTheHandlerCountsOnlyTheOtherFailures() {
    String id = beginStepWithTwoAttempts();
    failStep(id, 5);
    replica.fail(id, "connection reset");
    assertThat(replica.nextDue).isEqualTo(replica.time + 500);
    replica.passTo(replica.nextDue);
    failStep(id, 1);
    replica.fail(id, "connection reset");
    assertThat(activity(id)).isEqualTo("paused");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void resumeAndProgressGiveTheHandlerNoMoreThanItsAttempts(boolean resumes) {
    String id = beginStepWithTwoAttempts();
    failStep(id, 5);
    if (resumes) {
      replica.control(id, Action.PAUSE, "");
      assertThat(replica.machine.isOutOfAttempts(replica.machine.invocation(id).orElseThrow()))
          .isFalse();
      replica.control(id, Action.RESUME, "");
      replica.start(id);
    } else {
      replica.tell(id, proposal(1, "paid"));
    }
    replica.fail(id, "connection reset");
    replica.passTo(replica.nextDue);
    replica.start(id);
    replica.fail(id, "connection reset");
    assertThat(activity(id)).isEqualTo("paused");
  }

  @Test
  void refusalsForLackOfMemoryDoNotUseUpTheAttemptsOfTheHandler() {
    String id = beginStepWithTwoAttempts();
    for (int i = 0; i < 3; i++) {
      Frame write = ServiceMessages.setState("count", "1");
      replica.apply(replica.told(id, i + 1, 2, write).setFull(true));
      replica.passTo(replica.nextDue);
      replica.start(id);
    }
    replica.fail(id, "connection reset");
    assertThat(replica.statusOf(id).getFailures()).isEqualTo(4);
    assertThat(activity(id)).isEqualTo("backing-off");
  }

  @ParameterizedTest
  @CsvSource({"V0_8, backing-off", "V0_9, running"})
  void cancellationEndsARetryDelayFrom09On(RuleLevel level, String activity) {
    level.writeTo(replica.room);
    String id = beginStep();
    replica.tell(id, RETRY_LATER);
    replica.signal(id, CANCEL.toByteString());
    assertThat(activity(id)).isEqualTo(activity);
  }

  @Test
  void attemptThatFailsWithoutHavingSeenTheCancellationIsRetriedAtOnceButOnlyOnce() {
    String id = beginStep();
    replica.requestEnded = true;
    replica.signal(id, CANCEL.toByteString());
    replica.tell(id, run(2), RETRY_LATER);
    replica.passTo(replica.time + 1);
    assertThat(activity(id)).isEqualTo("running");
    replica.start(id);
    replica.tell(id, RETRY_LATER);
    assertThat(replica.nextDue).isEqualTo(replica.time + HOUR);
  }

  @Test
  void stepThatCleansUpAfterACancellationKeepsItsDelay() {
    String id = beginStep();
    replica.signal(id, CANCEL.toByteString());
    replica.tell(id, run(2), RETRY_LATER);
    assertThat(replica.nextDue).isEqualTo(replica.time + HOUR);
  }

  private String beginStepWithTwoAttempts() {
    Deployment.Builder deployment = Replica.deployment("dp_2").toBuilder();
    deployment
        .getServicesBuilder(1)
        .getHandlersBuilder(0)
        .setRetryPolicy(RetryPolicy.newBuilder().setMaxAttempts(2));
    replica.register(deployment.build());
    return beginStep();
  }

  private String beginStep() {
    String id = replica.callAndStart("Counter/a/add");
    replica.tell(id, run(1));
    return id;
  }

  /** Fails the step several times, and starts the next attempt. */
  private void failStep(String id, int times) {
    for (int i = 0; i < times; i++) {
      replica.start(id);
      replica.tell(id, RETRY_LATER);
      assertThat(activity(id)).isEqualTo("backing-off");
      replica.passTo(replica.time + HOUR);
    }
    replica.start(id);
  }

  private String activity(String id) {
    return replica.machine.invocation(id).orElseThrow().activity();
  }
}
