package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.END;
import static io.raftlessons.cluster.services.machine.ServiceMessages.completePromise;
import static io.raftlessons.cluster.services.machine.ServiceMessages.output;
import static io.raftlessons.cluster.services.machine.ServiceMessages.setState;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.log.wire.Room;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.CallCommand;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.wire.Control.Action;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import io.raftlessons.cluster.services.wire.Usage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the keys of registered services when outputs or keys fill their room. */
class CallKeysTest {
  private static final long RETENTION = Replica.SMALL.keyedRetentionMillis();
  private static final long MINUTE = 60_000;
  private static final Invoke SEND = Invoke.newBuilder().setSend(true).build();

  private static final Usage NO_OTHERS = Usage.getDefaultInstance();

  private final Replica replica = new Replica(Replica.SMALL);

  CallKeysTest() {
    replica.room.setRetention(RETENTION);
  }

  private ServiceReply call(String target, String key) {
    return replica.apply(
        replica.invoke(target, Invoke.newBuilder().setIdempotencyKey(key).build()));
  }

  private String done(ServiceReply accepted, Frame... steps) {
    assertThat(accepted.getCreated()).as(accepted::toString).isTrue();
    replica.start(accepted.getId());
    replica.tell(accepted.getId(), steps);
    replica.finish(accepted.getId(), "x".repeat(900));
    return accepted.getId();
  }

  private void fillOutputs() {
    for (int number = 0; number < 20; number++) {
      done(call("Greeter/greet", "filler " + replica.time++));
    }
  }

  @Test
  void repeatedCallWhoseOutputWasDeletedDoesNotRunAgain() throws IOException {
    String payment = done(call("Counter/a/add", "k"));
    String workflow = done(call("Signup/me/run", ""));
    fillOutputs();
    Replica.restore(replica.machine, replica.snapshot());
    assertThat(replica.machine.output(payment)).isEmpty();
    assertThat(replica.machine.hasEnded(payment)).isTrue();
    assertThat(call("Counter/a/add", "k")).isEqualTo(Replies.gone(payment));
    assertThat(call("Signup/me/run", "")).isEqualTo(Replies.gone(workflow));
    assertThat(replica.machine.invocationCount()).isZero();
    replica.passTo(replica.time + RETENTION);
    assertThat(replica.machine.keys().size()).isZero();
    assertThat(call("Counter/a/add", "k").getCreated()).isTrue();
  }

  @Test
  void handlerThatRepeatsACallWhoseOutputWasDeletedGetsError410() {
    done(call("Counter/a/add", "k"));
    fillOutputs();
    String caller = replica.callAndStart("Greeter/relay");
    replica.events.clear();
    replica.tell(caller, keyedCall("k"));
    Frame result = replica.takeNotified(caller).get(1);
    assertThat(
            Replica.parse(Completion.getDefaultInstance(), result.content()).getFailure().getCode())
        .isEqualTo(410);
    assertThat(replica.machine.invocationCount()).isOne();
  }

  private static Frame keyedCall(String key) {
    CallCommand call =
        Replica.parse(
            CallCommand.getDefaultInstance(), ServiceMessages.call(1, "Counter/a/add").content());
    return Frame.of(MessageType.CALL, call.toBuilder().setIdempotencyKey(key).build());
  }

  @Test
  void commandThatTheIngressRepeatsAfterItsOutputWasDeletedDoesNotRunAgain() {
    ServiceCommand.Builder command =
        replica.invoke("Greeter/greet", Invoke.newBuilder().setTimeout(10_000).build());
    String id = done(replica.apply(command));
    fillOutputs();
    assertThat(replica.apply(command)).isEqualTo(Replies.gone(id));
  }

  @Test
  void outputOfASendStaysForAMinuteAndFurtherSendsAreRefused() {
    List<String> sent = new ArrayList<>();
    String large = replica.apply(replica.invoke("Greeter/greet", SEND)).getId();
    String late = replica.apply(replica.invoke("Greeter/greet", SEND)).getId();
    ServiceReply reply = replica.apply(replica.invoke("Greeter/greet", SEND));
    while (reply.getCreated() && sent.size() < 50) {
      sent.add(done(reply));
      reply = replica.apply(replica.invoke("Greeter/greet", SEND));
    }
    assertThat(reply.getStatus()).isEqualTo(Status.BUSY);
    assertThat(reply.getText()).contains("/send");
    replica.start(large);
    replica.finish(large, "x".repeat(9_000));
    replica.start(late);
    assertThat(replica.tell(late, output("x".repeat(9_000)), END).getText()).contains("/send");
    long ended = replica.time;
    fillOutputs();
    replica.passTo(ended + MINUTE - 1);
    assertThat(sent).hasSizeGreaterThan(5).allMatch(id -> replica.machine.output(id).isPresent());
    assertThat(replica.machine.isOutdated(ended + MINUTE, replica.room.build(), NO_OTHERS))
        .isTrue();
    replica.passTo(ended + MINUTE);
    replica.start(late);
    replica.finish(late, "x".repeat(9_000));
    done(replica.apply(replica.invoke("Greeter/greet", SEND)));
  }

  @Test
  void fullRoomForKeysRefusesOnlyNewKeysAndClientsBeforeHandlers() {
    String first = done(call("Counter/a/add", "old"));
    replica.room.setRefuseKeys(true);
    assertThat(call("Counter/a/add", "new").getStatus()).isEqualTo(Status.BUSY);
    assertThat(call("Signup/me/run", "").getText()).contains("idempotency-retention");
    assertThat(call("Counter/a/add", "old").getId()).isEqualTo(first);
    String caller = replica.callAndStart("Greeter/relay");
    assertThat(replica.tell(caller, keyedCall("one")).getStatus()).isEqualTo(Status.OK);
    replica.room.setRefuseKeysOfHandlers(true);
    assertThat(replica.tell(caller, keyedCall("two")).getText()).contains("idempotency keys");
    assertThat(replica.machine.isRunning(caller)).isTrue();
  }

  @Test
  void fullClusterAnswersARepeatedCall() {
    String first = done(call("Counter/a/add", "old"));
    replica.room.setRefuseCalls(true);
    assertThat(call("Counter/a/add", "old")).isEqualTo(Replies.invocation(first, false));
    assertThat(call("Counter/a/add", "new").getStatus()).isEqualTo(Status.FULL);
  }

  @Test
  void shorterRetentionAppliesToKeysOfVersion04AndStartsAWorkflowWithoutItsOldState() {
    replica.room = Room.newBuilder();
    String payment = done(call("Counter/a/add", "k"));
    done(call("Signup/me/run", ""), setState("step", "last"));
    String running = call("Counter/b/add", "k").getId();
    replica.room.setRetention(RETENTION);
    replica.time += 5_000;
    assertThat(call("Counter/a/add", "k").getId()).isEqualTo(payment);
    replica.room.setRetention(5_000);
    assertThat(call("Counter/a/add", "k").getCreated()).isTrue();
    assertThat(call("Counter/b/add", "k").getId()).isEqualTo(running);
    assertThat(call("Signup/me/run", "").getCreated()).isTrue();
    assertThat(replica.machine.objects()).isEmpty();
  }

  private ServiceReply call(String target, String key, long retention) {
    Invoke call = Invoke.newBuilder().setIdempotencyKey(key).setRetention(retention).build();
    return replica.apply(replica.invoke(target, call));
  }

  private void useRulesOf06() {
    replica.room.setVersion06(true).setOutputBytes(1 << 20).setPinnedBytes(1 << 20);
  }

  @Test
  void keyAndWorkflowExpireAfterTheRetentionThatTheirClientWants() throws IOException {
    useRulesOf06();
    ServiceReply accepted = call("Counter/a/add", "k", 2_000);
    Replica.restore(replica.machine, replica.snapshot());
    String payment = done(accepted);
    String workflow = done(call("Signup/me/run", "", 2_000));
    long expiry = replica.time + 2_000;
    assertThat(replica.machine.expiry(payment)).isEqualTo(expiry);
    replica.passTo(expiry - 1);
    assertThat(call("Counter/a/add", "k").getId()).isEqualTo(payment);
    assertThat(call("Signup/me/run", "").getId()).isEqualTo(workflow);
    replica.passTo(expiry);
    assertThat(call("Counter/a/add", "k").getCreated()).isTrue();
    assertThat(call("Signup/me/run", "").getCreated()).isTrue();
    assertThat(replica.machine.expiry(payment)).isZero();
  }

  @Test
  void outputStaysForALongerRetentionOfItsClientOnceAllMembersRunVersion07() {
    useRulesOf06();
    String of06 = done(call("Counter/a/add", "old", 7 * RETENTION));
    replica.room.setVersion07(true);
    String payment = done(call("Counter/a/add", "k", 7 * RETENTION));
    long expiry = replica.time + 7 * RETENTION;
    replica.passTo(replica.time + 6 * RETENTION);
    assertThat(call("Counter/a/add", "old")).isEqualTo(Replies.gone(of06));
    replica.passTo(expiry - 1);
    assertThat(call("Counter/a/add", "k")).isEqualTo(Replies.invocation(payment, false));
    replica.passTo(expiry);
    assertThat(call("Counter/a/add", "k").getCreated()).isTrue();
  }

  @Test
  void knownKeyIsAnsweredBeforeALongInputIsRefusedOnceAllMembersRunVersion07() {
    useRulesOf06();
    String payment = done(call("Counter/a/add", "k"));
    Invoke repeated = Invoke.newBuilder().setIdempotencyKey("k").setMissing(1 << 30).build();
    Invoke fresh = repeated.toBuilder().setIdempotencyKey("new").build();
    assertThat(replica.apply(replica.invoke("Counter/a/add", repeated)).getText())
        .contains("the input has");
    replica.room.setVersion07(true);
    assertThat(replica.apply(replica.invoke("Counter/a/add", repeated)).getId()).isEqualTo(payment);
    assertThat(replica.apply(replica.invoke("Counter/a/add", fresh)).getText())
        .contains("the input has");
  }

  @Test
  void newOutputWithAShortRetentionOutlastsOlderOutputsWhenTheRoomIsFull() {
    useRulesOf06();
    fillOutputs();
    String payment = done(call("Counter/a/add", "k", 2_000));
    done(call("Counter/a/add", "later"));
    assertThat(call("Counter/a/add", "k")).isEqualTo(Replies.invocation(payment, false));
  }

  @Test
  void wantedRetentionHasNoEffectWhileAReplicaOfVersion05WouldIgnoreIt() {
    String payment = done(call("Counter/a/add", "k", 2_000));
    assertThat(replica.machine.expiry(payment)).isEqualTo(replica.time + RETENTION);
    replica.passTo(replica.time + 2_000);
    assertThat(call("Counter/a/add", "k").getId()).isEqualTo(payment);
  }

  @Test
  void endedCallsOfAllPartitionsStayWithinTheRoomThatTheLeaderNames() {
    LocalPartitions cluster = new LocalPartitions(1, 4, Limits.defaults());
    cluster.room.setRetention(RETENTION).setVersion06(true).setOutputBytes(50_000);
    cluster.register(Replica.deployment("dp_1"));
    List<String> ids = new ArrayList<>();
    for (int number = 0; number < 300; number++) {
      ids.add(cluster.call(target(number), "k" + number));
      cluster.says(ids.get(number), output("1"), END);
    }
    cluster.machines.measure();
    assertThat(cluster.machines.endedBytes()).isBetween(45_000L, 55_000L);
    assertThat(cluster.invoke(target(0), "k0", "")).isEqualTo(Replies.gone(ids.get(0)));
  }

  @Test
  void lastOutputOfAPartitionGivesWayOnlyInANearlyFullCluster() {
    useRulesOf06();
    String id = done(call("Counter/a/add", "k"));
    replica.room.setOutputBytes(100);
    replica.passTo(replica.time + 1);
    assertThat(replica.machine.output(id)).isPresent();
    replica.room.setShrinkOutputs(true);
    assertThat(replica.machine.isOutdated(replica.time, replica.room.build(), NO_OTHERS)).isTrue();
    replica.passTo(replica.time + 1);
    assertThat(replica.machine.output(id)).isEmpty();
  }

  @Test
  void sendsAreRefusedWhenTheirOutputsFillTheRoomThatTheLeaderNames() {
    useRulesOf06();
    replica.room.setPinnedBytes(2_000);
    done(replica.apply(replica.invoke("Greeter/greet", SEND)));
    assertThat(replica.apply(replica.invoke("Greeter/greet", SEND)).getText()).contains("/send");
  }

  @Test
  void promiseOfAWorkflowThatHasNotBegunSurvivesTheOutputOfItsCall() {
    String click = done(call("Signup/me/click", ""), completePromise(1, "clicked", "yes"));
    fillOutputs();
    assertThat(replica.machine.output(click)).isEmpty();
    assertThat(replica.machine.objects()).hasSize(1);
  }

  @Test
  void purgeFreesAKeyWhoseOutputWasDeleted() {
    String id = done(call("Counter/a/add", "k"));
    fillOutputs();
    assertThat(replica.control(id, Action.PURGE, "").getStatus()).isEqualTo(Status.OK);
    assertThat(call("Counter/a/add", "k").getCreated()).isTrue();
  }

  @Test
  void backupHasKeysWithoutOutputsAlsoInAClusterWithOtherPartitions() throws IOException {
    LocalPartitions old = new LocalPartitions(1, 2, Replica.SMALL);
    old.room.setRetention(RETENTION);
    old.register(Replica.deployment("dp_1"));
    List<String> ids = new ArrayList<>();
    for (int number = 0; number < 60; number++) {
      ids.add(old.call(target(number), "k" + number));
      old.says(ids.get(number), output("x".repeat(900)), END);
    }
    assertThat(old.machineOf(ids.get(0)).output(ids.get(0))).isEmpty();
    LocalPartitions restored = new LocalPartitions(2, 5, Replica.SMALL).restore(old.snapshot());
    restored.deliverAll();
    for (int number = 0; number < 60; number++) {
      assertThat(restored.invoke(target(number), "k" + number, "").getId())
          .isEqualTo(ids.get(number));
    }
  }

  private static String target(int number) {
    return number % 2 == 0 ? "Greeter/greet" : "Counter/c" + number + "/add";
  }
}
