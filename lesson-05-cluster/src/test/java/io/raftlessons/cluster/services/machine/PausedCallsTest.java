package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.CANCEL;
import static io.raftlessons.cluster.services.machine.ServiceMessages.call;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static io.raftlessons.cluster.services.machine.ServiceMessages.sleep;
import static io.raftlessons.cluster.services.machine.ServiceMessages.suspension;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.services.ServiceEvent;
import io.raftlessons.cluster.services.wire.Control.Action;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Due;
import io.raftlessons.cluster.services.wire.PutDeployment;
import io.raftlessons.cluster.services.wire.RetryPolicy;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import org.junit.jupiter.api.Test;

class PausedCallsTest {
  private static final long DAY = 86_400_000;

  private final Replica replica = new Replica();

  /** Returns a deployment whose handler {@code greet} has one attempt. */
  private static Deployment oneAttempt() {
    Deployment.Builder deployment = Replica.deployment("dp_2").toBuilder();
    deployment
        .getServicesBuilder(0)
        .getHandlersBuilder(0)
        .setRetryPolicy(RetryPolicy.newBuilder().setMaxAttempts(1));
    return deployment.build();
  }

  @Test
  void callPausesAfterItsLastAttemptUntilItIsResumed() {
    replica.register(oneAttempt());
    String id = replica.begin("Greeter/greet");
    replica.fail(id, "the bank does not answer");
    assertThat(activity(id)).isEqualTo("paused");
    assertThat(replica.nextDue).isEqualTo(Long.MAX_VALUE);
    replica.passTo(replica.time + DAY);
    assertThat(replica.machine.start(id)).isEmpty();

    assertThat(replica.control(id, Action.RESUME, "").getStatus()).isEqualTo(Status.OK);
    assertThat(replica.takeReady()).containsExactly(id);
    replica.start(id);
    replica.finish(id, "paid");
    assertThat(replica.textOf(id)).isEqualTo("paid");
  }

  @Test
  void logOfAnEarlierVersionRetriesEveryMinuteUntilTheLeaderRaisesTheVersion() {
    ServiceMachine machine = new ServiceMachine(Limits.defaults(), new ReferenceSuspensionRules());
    Replica old = new Replica(machine);
    old.apply(
        ServiceCommand.newBuilder()
            .setPutDeployment(PutDeployment.newBuilder().setDeployment(oneAttempt()).setLimits(1)));
    old.lead(1);

    String id = old.callAndStart("Greeter/greet");
    old.fail(id, "the bank does not answer");
    assertThat(old.statusOf(id).getNotBefore()).isEqualTo(old.time + 60_000);
    assertThat(old.control(id, Action.PAUSE, "").getStatus()).isEqualTo(Status.BUSY);

    old.apply(
        ServiceCommand.newBuilder().setEpoch(1).setDue(Due.newBuilder().setLimits(Limits.NEWEST)));
    assertThat(old.nextDue).isEqualTo(old.time + 60_000);
    old.passTo(old.nextDue);
    old.start(id);
    old.fail(id, "the bank does not answer");
    assertThat(old.statusOf(id).getNotBefore()).isEqualTo(Invocation.PAUSED);
  }

  @Test
  void pauseStopsTheAttemptAndResultsDoNotContinueTheCall() {
    String id = replica.begin("Greeter/greet");
    replica.tell(id, sleep(1, replica.time + 1_000));
    replica.control(id, Action.PAUSE, "");
    assertThat(replica.events).contains(new ServiceEvent.Stopped(id));
    assertThat(replica.tell(id, run(2)).getStatus()).isEqualTo(Status.INVALID);
    replica.passTo(replica.time + 2_000);
    assertThat(replica.takeReady()).isEmpty();

    replica.control(id, Action.RESUME, "");
    assertThat(replica.start(id).journalSize()).as("with the result of the sleep").isEqualTo(3);
  }

  @Test
  void suspendedCallCanBePausedAndResumed() {
    String id = replica.begin("Greeter/greet");
    replica.tell(id, sleep(1, replica.time + 1_000), suspension(1));
    replica.control(id, Action.PAUSE, "");
    replica.passTo(replica.time + 2_000);
    assertThat(activity(id)).isEqualTo("paused");
    replica.control(id, Action.RESUME, "");
    assertThat(activity(id)).isEqualTo("running");
  }

  @Test
  void callContinuesInAnotherDeployment() {
    String id = replica.begin("Greeter/greet");
    replica.tell(id, run(1));
    replica.register("dp_2");
    assertThat(replica.control(id, Action.RESUME, "dp_3").getText())
        .isEqualTo("deployment dp_3 does not have the handler Greeter/greet");
    replica.events.clear();
    replica.control(id, Action.RESUME, "");
    assertThat(replica.events).as("the call is running already").isEmpty();

    replica.control(id, Action.RESUME, "latest");
    assertThat(replica.events).contains(new ServiceEvent.Stopped(id), new ServiceEvent.Ready(id));
    assertThat(replica.start(id).deployment().getId()).isEqualTo("dp_2");
  }

  @Test
  void resumeEndsTheDelayAfterAFailure() {
    String id = replica.begin("Greeter/greet");
    replica.fail(id, "connection reset");
    replica.control(id, Action.RESUME, "");
    assertThat(replica.takeReady()).containsExactly(id);
    replica.start(id);
    replica.passTo(replica.time + 1_000);
    assertThat(replica.takeReady()).as("the old timer").isEmpty();
  }

  @Test
  void cancellationResumesAPausedCallSoThatItCanCleanUp() {
    String id = replica.begin("Greeter/greet");
    replica.control(id, Action.PAUSE, "");
    replica.signal(id, CANCEL.toByteString());
    assertThat(replica.takeReady()).containsExactly(id);
  }

  @Test
  void purgedCallIsForgottenWithItsWorkflow() {
    String id = replica.begin("Signup/me/run");
    assertThat(replica.control(id, Action.PURGE, "").getText())
        .isEqualTo("invocation " + id + " has not ended; cancel or kill it first");
    replica.finish(id, "done");
    assertThat(replica.control(id, Action.PAUSE, "").getStatus()).isEqualTo(Status.CONFLICT);
    replica.control(id, Action.PURGE, "");
    assertThat(replica.machine.invocation(id)).isEmpty();
    assertThat(replica.apply(replica.invoke("Signup/me/run")).getCreated()).isTrue();
  }

  @Test
  void endedCallKeepsItsJournalItsCallerAndItsErrorAsLongAsItsOutput() {
    String caller = replica.begin("Greeter/relay");
    replica.tell(caller, call(1, "Greeter/greet"));
    String id = replica.takeReady().get(0);
    replica.start(id);
    replica.tell(id, run(1));
    replica.kill(id);
    Invocation past = replica.machine.invocation(id).orElseThrow();
    assertThat(past.activity()).isEqualTo("ended");
    assertThat(past.state().getCaller()).isEqualTo(caller);
    assertThat(past.state().getLastError()).isEqualTo("killed");
    assertThat(past.journal().entries().get(1).time()).isEqualTo(replica.time);

    replica.passTo(replica.time + Limits.defaults().outputRetentionMillis());
    assertThat(replica.machine.invocation(id)).isEmpty();
  }

  @Test
  void journalsOfEndedCallsAreDeletedToMakeRoomButTheirErrorsStay() {
    Replica small = new Replica(Replica.SMALL);
    String first = small.call("Greeter/greet");
    small.kill(first);
    for (int i = 0; i < 10; i++) {
      small.kill(small.call("Greeter/greet"));
    }
    Invocation past = small.machine.invocation(first).orElseThrow();
    assertThat(past.journal().size()).isZero();
    assertThat(past.state().getLastError()).isEqualTo("killed");
  }

  @Test
  void callThatHasNotBegunCannotBePaused() {
    replica.begin("Counter/a/add");
    String waiting = replica.call("Counter/a/add");
    assertThat(activity(waiting)).isEqualTo("waiting");
    ServiceReply refused = replica.control(waiting, Action.PAUSE, "");
    assertThat(refused.getText()).isEqualTo("invocation " + waiting + " has not begun");
  }

  private String activity(String id) {
    return replica.machine.invocation(id).orElseThrow().activity();
  }
}
