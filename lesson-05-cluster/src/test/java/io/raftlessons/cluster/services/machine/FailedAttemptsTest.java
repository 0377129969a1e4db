package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.END;
import static io.raftlessons.cluster.services.machine.ServiceMessages.call;
import static io.raftlessons.cluster.services.machine.ServiceMessages.error;
import static io.raftlessons.cluster.services.machine.ServiceMessages.output;
import static io.raftlessons.cluster.services.machine.ServiceMessages.proposal;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static io.raftlessons.cluster.services.machine.ServiceMessages.setState;
import static io.raftlessons.cluster.services.machine.ServiceMessages.suspension;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.ServiceEvent;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.CommandAck;
import io.raftlessons.cluster.services.protocol.wire.Error;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.RetryPolicy;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailedAttemptsTest {
  private final Replica replica = new Replica();

  @Test
  void nextAttemptWaitsLongerAfterEachFailure() {
    String id = replica.begin("Greeter/greet");
    for (long delay : List.of(500, 1_000, 2_000, 4_000)) {
      replica.tell(id, error("the database is away"));
      assertThat(replica.nextDue).isEqualTo(replica.time + delay);
      assertThat(replica.machine.start(id)).isEmpty();
      replica.passTo(replica.nextDue);
      assertThat(replica.takeReady()).containsExactly(id);
      replica.start(id);
    }
    assertThat(replica.statusOf(id).getLastError()).isEqualTo("the database is away");
  }

  @Test
  void serviceCanChooseTheDelay() {
    String id = replica.begin("Greeter/flaky");
    Error error = Error.newBuilder().setCode(500).setNextRetryDelay(250).build();
    replica.tell(id, Frame.of(MessageType.ERROR, error));
    assertThat(replica.nextDue).isEqualTo(replica.time + 250);
  }

  @ParameterizedTest
  @CsvSource({"1, 500", "7, 32000", "8, 60000", "69, 60000", "70, 60000"})
  void delaysGrowUpToAMinute(int failures, long delay) {
    assertThat(RetryDelays.afterFailures(RetryPolicy.getDefaultInstance(), failures))
        .isEqualTo(delay);
  }

  @Test
  void policyOfTheHandlerReplacesTheDefaults() {
    RetryPolicy policy =
        RetryPolicy.newBuilder()
            .setInitialInterval(10)
            .setFactor(3)
            .setMaxInterval(100)
            .setMaxAttempts(5)
            .build();
    assertThat(List.of(1, 2, 3, 4, 5))
        .extracting(failures -> RetryDelays.afterFailures(policy, failures))
        .containsExactly(10L, 30L, 90L, 100L, 60_000L);
  }

  @Test
  void invocationEndsAfterTheLastAttemptIfTheServiceWantsIt() {
    Deployment.Builder deployment = Replica.deployment("dp_2").toBuilder();
    deployment
        .getServicesBuilder(0)
        .getHandlersBuilder(0)
        .setRetryPolicy(RetryPolicy.newBuilder().setMaxAttempts(2).setKill(true));
    replica.register(deployment.build());
    String id = replica.begin("Greeter/greet");
    replica.tell(id, error("the database is away"));
    replica.passTo(replica.nextDue);
    replica.start(id);
    replica.tell(id, error("the database is still away"));
    assertThat(replica.outputOf(id).getFailure().getMessage())
        .isEqualTo("the database is still away");
  }

  /** Nothing else would wake the invocation, and the lock of its object would never be free. */
  @Test
  void suspensionBeforeTheEndOfAnOwnStepIsAFailedAttempt() {
    String id = replica.begin("Counter/a/add");
    replica.tell(id, run(1), suspension(1));
    assertThat(replica.statusOf(id).getLastError())
        .isEqualTo("the service has suspended the call before its own step had a result");
    replica.passTo(replica.nextDue);
    replica.start(id);
    replica.tell(id, proposal(1, "paid"), suspension(1));
    assertThat(replica.statusOf(id).getFailures()).as("the step has a result").isZero();
  }

  @ParameterizedTest
  @CsvSource({"0x0402, GetLazyState", "0x0406, GetLazyStateKeys", "0x0450, 0x0450"})
  void unsupportedCommandEndsTheInvocationWithItsName(String type, String name) {
    String id = replica.begin("Counter/a/add");
    replica.tell(id, new Frame(Integer.decode(type), 0, ByteString.EMPTY), output("1"), END);
    assertThat(replica.outputOf(id).getFailure().getCode()).isEqualTo(501);
    assertThat(replica.outputOf(id).getFailure().getMessage())
        .isEqualTo("this server does not support the command " + name);
  }

  @Test
  void messageThatServicesMustNotSendFailsTheAttempt() {
    String id = replica.begin("Greeter/greet");
    assertThat(replica.tell(id, new Frame(0x8011, 0, ByteString.EMPTY)).getText())
        .isEqualTo("a service must not send the message RunCompletion");
    assertThat(replica.statusOf(id).getFailures()).isEqualTo(1);
  }

  @Test
  void messageThatCannotBeReadFailsTheAttempt() {
    String id = replica.begin("Counter/a/add");
    ByteString damaged = setState("a", "b").content().substring(2);
    assertThat(replica.tell(id, new Frame(MessageType.SET_STATE, 0, damaged)).getText())
        .startsWith("the service sent a message that cannot be read");
    assertThat(replica.journalSize(id)).isEqualTo(1);
  }

  /** The machine would throw on every replica if the caller of a handler got such an output. */
  @Test
  void outputThatCannotBeReadFailsTheAttemptAndNotTheCaller() {
    String caller = replica.begin("Greeter/relay");
    replica.tell(caller, call(1, "Greeter/greet"));
    String callee = replica.takeReady().get(0);
    replica.start(callee);
    Frame garbage = new Frame(MessageType.OUTPUT, 0, ByteString.copyFromUtf8("garbage"));
    assertThat(replica.tell(callee, garbage, END).getText())
        .startsWith("the service sent a message that cannot be read");

    replica.passTo(replica.nextDue);
    replica.start(callee);
    replica.finish(callee, "Hello");
    assertThat(replica.takeNotified(caller)).hasSize(1);
  }

  @Test
  void handlerWithoutAKeyHasNoState() {
    String id = replica.begin("Greeter/greet");
    replica.tell(id, setState("a", "b"));
    assertThat(replica.outputOf(id).getFailure().getMessage())
        .isEqualTo("Greeter has no keys, so its handlers cannot use SetState");
  }

  @Test
  void endWithoutAnOutputEndsTheInvocationWithAnError() {
    String id = replica.begin("Greeter/greet");
    replica.tell(id, END);
    assertThat(replica.outputOf(id).getFailure().getMessage())
        .isEqualTo("the service has ended without an output");
  }

  @Test
  void messageOfAnEndedInvocationIsRefused() {
    String id = replica.begin("Greeter/greet");
    replica.finish(id, "Hello");
    assertThat(replica.tell(id, output("again"), END).getStatus()).isEqualTo(Status.NOT_FOUND);
    assertThat(replica.textOf(id)).isEqualTo("Hello");
  }

  @Test
  void commandIsAcknowledgedIfTheServiceRequestsIt() {
    String id = replica.begin("Counter/a/add");
    Frame set = setState("a", "b");
    replica.tell(id, set, new Frame(set.type(), 0x8000, set.content()));
    assertThat(replica.events)
        .contains(
            new ServiceEvent.Notified(
                id,
                List.of(
                    Frame.of(
                        MessageType.COMMAND_ACK,
                        CommandAck.newBuilder().setCommandIndex(2).build())),
                3));
  }
}
