package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.group.Place.GROUP;
import static io.raftlessons.cluster.services.machine.ServiceMessages.END;
import static io.raftlessons.cluster.services.machine.ServiceMessages.attach;
import static io.raftlessons.cluster.services.machine.ServiceMessages.call;
import static io.raftlessons.cluster.services.machine.ServiceMessages.output;
import static io.raftlessons.cluster.services.machine.ServiceMessages.send;
import static io.raftlessons.cluster.services.machine.ServiceMessages.setState;
import static io.raftlessons.cluster.services.machine.ServiceMessages.suspension;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.services.ServiceEvent;
import io.raftlessons.cluster.services.machine.LocalPartitions.Logged;
import io.raftlessons.cluster.services.machine.wire.InvocationState.Status;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Divide;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.Kill;
import io.raftlessons.cluster.services.wire.PutDeployment;
import io.raftlessons.cluster.services.wire.RemoveDeployment;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the messages between partitions. Objects A and B are in the first and the second partition.
 */
class MessagesTest {
  private static final Place FIRST = Place.of(0);
  private static final Place SECOND = Place.of(1);

  private LocalPartitions node = start(Limits.defaults());
  private final String a = "Counter/" + node.keyAt("Counter", FIRST) + "/add";
  private final String b = "Counter/" + node.keyAt("Counter", SECOND) + "/add";

  private static LocalPartitions start(Limits limits) {
    return new LocalPartitions(1, 3, limits).register(Replica.deployment("dp_1"));
  }

  /** Returns the invocations of B that have not ended. */
  private List<String> callsOfB() {
    return node.running().stream()
        .filter(call -> call.target().equals(b))
        .map(Invocation::id)
        .toList();
  }

  /** Starts a call of A that calls B and waits for its result, which has the completion id 1. */
  private String callerOfB() {
    String caller = node.call(a, "");
    node.says(caller, call(1, b), suspension(1));
    return caller;
  }

  private Completion resultOf(String id, int completion) {
    Frame stored =
        node.invocation(id).journal().notification(NotificationId.completion(completion));
    return Replica.parse(Completion.getDefaultInstance(), stored.content());
  }

  private void assertResumedWith(String caller, String result) {
    assertThat(node.invocation(caller).status()).isEqualTo(Status.READY);
    assertThat(resultOf(caller, 1).getValue().getContent().toStringUtf8()).isEqualTo(result);
  }

  private Logged receiveAt(Place place) {
    return new Logged(place, node.machines.receiveAll(place).orElseThrow(), node.time);
  }

  @Test
  void callOfAnotherPartitionGetsItsIdAndItsResultThroughTheOutboxes() {
    String caller = callerOfB();
    assertThat(callsOfB()).isEmpty();

    node.deliverAll();
    String callee = callsOfB().get(0);
    assertThat(resultOf(caller, 2).getInvocationId()).isEqualTo(callee);
    assertThat(node.invocation(caller).status()).isEqualTo(Status.SUSPENDED);

    node.says(callee, output("7"), END);
    node.deliverAll();
    assertResumedWith(caller, "7");
    assertThat(node.machines.at(FIRST).isDelivered()).isTrue();
  }

  @Test
  void receiverTakesOnlyTheMessagesWhoseNumbersItsRecordHas() {
    String sender = node.call(a, "");
    node.says(sender, send(1, b, 0));
    Logged first = receiveAt(SECOND);
    node.says(sender, send(2, b, 0));

    node.apply(first);
    node.apply(first);
    assertThat(callsOfB())
        .as("calls after a late and a repeated record for the first one")
        .hasSize(1);

    node.receive(SECOND);
    assertThat(callsOfB()).hasSize(2);
    assertThat(node.invocation(callsOfB().get(0)).status())
        .isNotEqualTo(node.invocation(callsOfB().get(1)).status());
  }

  @Test
  void messageStaysInTheOutboxIfTheRecordOfItsReceiverIsLost() {
    callerOfB();
    receiveAt(SECOND); // The leader appends this record, and crashes.

    node.receive(SECOND);
    assertThat(callsOfB()).as("calls that the next leader has received").hasSize(1);
  }

  @Test
  void resultFollowsItsCommandInTheJournal() {
    String ended = node.call("Counter/" + node.keyAt("Counter", FIRST) + "/get", "");
    node.says(ended, output("7"), END);
    String id = node.call(a, "");

    node.says(id, attach(1, ended));

    assertThat(node.invocation(id).journal().entries())
        .extracting(entry -> entry.value().type())
        .containsExactly(
            MessageType.INPUT,
            MessageType.ATTACH_INVOCATION,
            MessageType.completionOf(MessageType.ATTACH_INVOCATION));
  }

  @Test
  void recordWaitsUntilItsMessageIsSentOnThisNode() {
    LocalPartitions follower = start(Limits.defaults());
    int known = node.log.size();
    callerOfB();
    ServiceCommand receive = receiveAt(SECOND).command();

    assertThat(follower.machines.mustWait(SECOND, receive)).isTrue();
    node.log.subList(known, node.log.size()).forEach(follower::apply);
    assertThat(follower.machines.mustWait(SECOND, receive)).isFalse();
  }

  @Test
  void invocationForgetsAWaiterInAnotherPartitionThatHasEnded() {
    String awaited = node.call(b, "");
    String waiter = node.call(a, "");
    node.says(waiter, attach(1, awaited));
    node.deliverAll();
    assertThat(node.invocation(awaited).state().getWaitersList()).hasSize(1);

    node.says(waiter, output("gave up"), END);
    node.deliverAll();
    assertThat(node.invocation(awaited).state().getWaitersList()).isEmpty();
  }

  @Test
  void killEndsACalleeWhoseIdHasNotArrivedYet() {
    String caller = callerOfB();
    node.apply(FIRST, ServiceCommand.newBuilder().setKill(Kill.newBuilder().setId(caller)));
    node.deliverAll();

    assertThat(node.running()).isEmpty();
    assertThat(node.machines.at(SECOND).endedInvocations())
        .extracting(call -> call.state().getLastError())
        .containsExactly("killed");
  }

  @Test
  void partitionReceivesADeploymentBeforeTheCallThatNeedsIt() {
    Deployment.Builder second = Replica.deployment("dp_2").toBuilder();
    second.getServicesBuilder(1).addHandlersBuilder().setName("reset");
    node.apply(
        GROUP,
        ServiceCommand.newBuilder()
            .setPutDeployment(PutDeployment.newBuilder().setDeployment(second)));
    node.receive(FIRST);
    node.says(node.call(a, ""), send(1, b.replace("add", "reset"), 0));

    node.receive(SECOND);

    assertThat(node.machines.at(SECOND).invocations(9))
        .extracting(call -> call.state().getDeployment())
        .containsExactly("dp_2");
  }

  @Test
  void callsEndIfTheirDeploymentIsRemovedAtTheSameTime() {
    String running = node.call(b, "");
    String caller = callerOfB();
    removeWithoutCheck("dp_1");

    assertThat(node.running()).isEmpty();
    assertThat(List.of(running, caller))
        .extracting(id -> node.invocation(id).state().getLastError())
        .containsOnly("deployment dp_1 was removed");
  }

  @Test
  void callsWithoutStepsMoveFromARemovedDeploymentToTheRemainingOne() {
    RuleLevel.LATEST.writeTo(node.room).setRetention(60_000).setOutputBytes(1 << 20);
    node.register(Replica.deployment("dp_2"));
    String withStep = node.call(a, "");
    node.says(withStep, ServiceMessages.sleep(1, 60_000));
    String running = node.call(b, "");
    String queued = node.call(b, "");
    node.machines.at(SECOND).takeEvents();
    removeWithoutCheck("dp_2");

    assertThat(node.running()).extracting(Invocation::id).containsOnly(running, queued);
    assertThat(node.running())
        .extracting(call -> call.state().getDeployment())
        .containsOnly("dp_1");
    assertThat(node.machines.at(SECOND).takeEvents())
        .containsSubsequence(new ServiceEvent.Stopped(running), new ServiceEvent.Ready(running))
        .doesNotContain(new ServiceEvent.Ready(queued));

    removeWithoutCheck("dp_1");
    assertThat(node.running()).isEmpty();
  }

  @Test
  void callOfARemovedDeploymentDoesNotMoveUnderTheRulesOf07() {
    RuleLevel.V0_7.writeTo(node.room).setRetention(60_000).setOutputBytes(1 << 20);
    node.register(Replica.deployment("dp_2")).call(b, "");
    removeWithoutCheck("dp_2");
    assertThat(node.running()).isEmpty();
  }

  private void removeWithoutCheck(String deployment) {
    node.apply(
        GROUP,
        ServiceCommand.newBuilder()
            .setRemoveDeployment(RemoveDeployment.newBuilder().setId(deployment)));
    node.deliverAll();
  }

  @Test
  void fullOutboxDelaysItsSendersAndNoOtherCall() {
    node = start(Replica.SMALL);
    String error = "";
    for (int calls = 0; error.isEmpty(); calls++) {
      assertThat(calls).isLessThan(100);
      String sender = node.call("Counter/" + node.keyAt("Counter", FIRST) + "/get", "");
      node.says(sender, send(1, b, 0), output(""), END);
      error = node.invocation(sender).state().getLastError();
    }
    assertThat(error).startsWith("the journals of all running calls have reached the limit");

    String local = node.call(a, "");
    assertThat(node.says(local, output("7"), END).getStatus()).isEqualTo(ServiceReply.Status.OK);
  }

  @Test
  void partitionMayUseTheRoomThatOthersLeaveAndAlwaysItsOwnPart() {
    node = start(Replica.SMALL);
    String id = "";
    int objects = 0;
    for (int key = 0; id.isEmpty() || node.invocation(id).state().getLastError().isEmpty(); key++) {
      if (node.placement().of("Counter", "o" + key, "", "") == 0) {
        id = node.call("Counter/o" + key + "/add", "");
        node.says(id, setState("s", "x".repeat(900)));
        objects++;
      }
    }
    assertThat(objects - 1).as("objects of about 1 000 bytes in a limit of 5 000").isEqualTo(4);
    assertThat(node.says(node.call(b, ""), setState("s", "x".repeat(900))).getText()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void backupWithAMessageOnItsWayRestoresIntoOtherPartitions(int steps) throws IOException {
    String caller = callerOfB();
    List<Runnable> way =
        List.of(
            () -> node.receive(SECOND),
            () -> node.receive(FIRST),
            () -> node.says(callsOfB().get(0), output("7"), END));
    way.subList(0, steps).forEach(Runnable::run);
    byte[] backup = node.snapshot();
    assertThat(new LocalPartitions(3).restore(backup).snapshot()).isEqualTo(backup);

    node = new LocalPartitions(2, 5, Limits.defaults()).restore(backup);
    node.deliverAll();
    assertThat(callsOfB()).hasSize(steps == 3 ? 0 : 1);
    callsOfB().forEach(callee -> node.says(callee, output("7"), END));
    node.deliverAll();
    assertResumedWith(caller, "7");
  }

  @Test
  void nodeThatTakesOnlyTheReceiverFromASnapshotEmptiesTheOutboxOfTheSender() throws IOException {
    callerOfB();
    LocalPartitions behind = new LocalPartitions(3).restore(node.snapshot());
    node.receive(SECOND);

    behind.machines.catchUp(node.machines.states(), place -> place.equals(SECOND));

    assertThat(behind.snapshot()).isEqualTo(node.snapshot());
  }

  @Test
  void snapshotWithDeploymentsThatThisNodeLacksIsRefused() {
    LocalPartitions behind = start(Limits.defaults());
    node.register(Replica.deployment("dp_2"));

    assertThatThrownBy(() -> behind.machines.requireCauses(node.machines.states(), place -> true))
        .hasMessage("the Raft group of this node is behind the snapshot");
  }

  @Test
  void callsWithoutAKeyAreSpreadOverThePartitions() {
    for (int call = 0; call < 300; call++) {
      node.call("Greeter/greet", call % 2 == 0 ? "" : "key-" + call);
    }
    assertThat(Place.partitions(3))
        .allSatisfy(
            place -> assertThat(node.machines.at(place).invocationCount()).isBetween(75, 125));
  }

  @Test
  void invocationsOfTheRaftGroupGoOnInThePartitions() throws IOException {
    Replica earlier = new Replica();
    String caller = earlier.callAndStart(a);
    earlier.tell(caller, setState("s", "1"), call(1, b), suspension(1));
    List<String> keys = IntStream.range(0, 9).mapToObj(number -> "key-" + number).toList();
    List<String> ids =
        keys.stream()
            .map(
                key ->
                    earlier
                        .apply(
                            earlier.invoke(
                                "Greeter/greet",
                                Invoke.newBuilder().setIdempotencyKey(key).build()))
                        .getId())
            .toList();

    node = new LocalPartitions(3).restore(earlier.snapshot());
    node.deliverAll();
    node = new LocalPartitions(3).restore(node.snapshot());

    assertThat(keys).map(key -> node.call("Greeter/greet", key)).isEqualTo(ids);
    assertThat(node.machines.at(FIRST).objects().size()).isEqualTo(1);
    assertThat(node.machines.at(GROUP).invocationCount()).isZero();
    node.says(callsOfB().get(0), output("7"), END);
    node.deliverAll();
    assertResumedWith(caller, "7");
  }

  @Test
  void partitionRefusesCommandsUntilItHasItsFirstMessage() throws IOException {
    Replica earlier = new Replica();
    ServiceCommand.Builder call = earlier.invoke(a);
    node = new LocalPartitions(3).restore(earlier.snapshot());

    assertThat(node.apply(FIRST, call).getStatus()).isEqualTo(ServiceReply.Status.NOT_BEGUN);
    node.apply(GROUP, ServiceCommand.newBuilder().setDivide(Divide.getDefaultInstance()));
    assertThat(node.apply(FIRST, call).getStatus()).isEqualTo(ServiceReply.Status.NOT_BEGUN);
    node.receive(FIRST);
    assertThat(node.apply(FIRST, call).getCreated()).isTrue();
  }
}
