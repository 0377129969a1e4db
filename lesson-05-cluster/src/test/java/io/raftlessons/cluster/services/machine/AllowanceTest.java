package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.END;
import static io.raftlessons.cluster.services.machine.ServiceMessages.completePromise;
import static io.raftlessons.cluster.services.machine.ServiceMessages.getPromise;
import static io.raftlessons.cluster.services.machine.ServiceMessages.output;
import static io.raftlessons.cluster.services.machine.ServiceMessages.proposal;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static io.raftlessons.cluster.services.machine.ServiceMessages.sleep;
import static io.raftlessons.cluster.services.machine.ServiceMessages.suspension;
import static io.raftlessons.cluster.services.machine.ServiceMessages.value;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Failure;
import io.raftlessons.cluster.services.protocol.wire.SendSignalCommand;
import io.raftlessons.cluster.services.protocol.wire.Signal;
import io.raftlessons.cluster.services.wire.SendSignal;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fills the journals and their whole reserve with waiting calls, and lets these calls continue. */
class AllowanceTest {
  private static final int JOURNALS = 1_000_000;
  private static final int CEILING = JOURNALS * 7 / 4;
  private static final int ALLOWANCE = JOURNALS / 8;
  private static final String SMALL = "x".repeat(4_000);
  private static final long NEVER = Long.MAX_VALUE / 2;

  private final LocalPartitions cluster =
      new LocalPartitions(
          1,
          3,
          new Limits(20_000, 30, 9_000, 90_000, 500, JOURNALS, JOURNALS, 3, 600_000, 600_000));

  /** The keys of the workflows. All of them are in partition 0, beside the largest call. */
  private final List<String> keys = new ArrayList<>();

  /** The workflows, which wait for the promise "ok", in the order of {@link #keys}. */
  private final List<String> workflows = new ArrayList<>();

  /** A running call in each partition, by the number of the partition. */
  private final List<String> senders = new ArrayList<>();

  /** The call that has filled the journals. It holds the lock of its object and waits. */
  private final String largest;

  AllowanceTest() {
    RuleLevel.LATEST.writeTo(
        cluster.room.setRetention(600_000).setOutputBytes(JOURNALS).setPinnedBytes(JOURNALS));
    cluster.register(Replica.deployment("dp_1"));
    for (int number = 0; keys.size() < 12; number++) {
      if (cluster.placement().of("Signup", "w" + number, "", "") == 0) {
        String id = cluster.call("Signup/w" + number + "/run", "");
        takes(id, getPromise(1, "ok"), suspension(1));
        keys.add("w" + number);
        workflows.add(id);
      }
    }
    for (Place place : Place.partitions(3)) {
      senders.add(cluster.call("Counter/" + cluster.keyAt("Counter", place) + "/get", ""));
    }
    largest = cluster.call("Counter/" + cluster.keyAt("Counter", Place.of(0)) + "/add", "");
    takes(largest, run(1), run(2), proposal(1, "x".repeat(JOURNALS)));
    takes(largest, proposal(2, "x".repeat((int) (CEILING - used() - 10))), suspension(99));
    assertThat(used()).isGreaterThan(CEILING);
  }

  @Test
  void eachWorkflowIsApprovedThroughASharedHandlerAndTakesItsLastSteps() {
    for (int number = 0; number < keys.size(); number++) {
      approve(number);
    }
  }

  @Test
  void sharedHandlerGetsInOnlyWithASmallInputAndBesideAnUnfinishedCall() {
    String object = "Counter/" + cluster.invocation(largest).state().getKey();
    assertThat(cluster.invoke(object + "/get", "", SMALL).getCreated()).isTrue();
    assertThat(
            Stream.of(
                cluster.invoke(click(0), "", SMALL + SMALL),
                cluster.invoke(object + "/add", "", ""),
                cluster.invoke("Counter/idle/get", "", ""),
                cluster.invoke("Signup/unknown/click", "", ""),
                cluster.invoke("Greeter/greet", "", "")))
        .allMatch(reply -> reply.getStatus() == Status.BUSY);
  }

  @Test
  void recordOfVersion08RefusesTheApproval() {
    RuleLevel.V0_8.writeTo(cluster.room);
    assertThat(cluster.invoke(click(0), "", "").getStatus()).isEqualTo(Status.BUSY);
  }

  @Test
  void approvalWithAKeyGetsIntoAFullClusterOnce() {
    cluster.room.setRefuseCalls(true).setRefuseKeys(true);
    String id = cluster.call(click(0), "once");
    assertThat(cluster.call(click(0), "once")).isEqualTo(id);
    assertThat(cluster.invoke("Greeter/greet", "", "").getStatus()).isEqualTo(Status.FULL);

    cluster.room.setRefuseKeysOfHandlers(true);
    assertThat(cluster.invoke(click(0), "twice", "").getCreated()).isFalse();
  }

  @Test
  void fullClusterStoresOnlyThePromiseThatACallAwaits() {
    String approval = cluster.call(click(0), "");
    cluster.isFull = true;
    takes(approval, completePromise(1, "ok", "yes"));
    assertThat(cluster.says(approval, completePromise(2, "other", "yes")).getText())
        .contains("the cluster is full");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void handlerCallsTheSharedHandlerAndEnds(int partition) {
    String sender = senders.get(partition);
    takes(sender, ServiceMessages.call(1, click(0)));
    takes(calleeOf(sender), completePromise(1, "ok", SMALL), output(SMALL), END);
    assertThat(cluster.invocation(sender).waitsForCallee()).isFalse();
    takes(sender, output("sent"), END);
    finish(workflows.get(0));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void handlerResolvesRejectsAndCancels(int partition) {
    SendSignalCommand.Builder signal =
        SendSignalCommand.newBuilder().setTargetInvocationId(workflows.get(0));
    int entries = cluster.invocation(workflows.get(0)).journal().size();
    for (SendSignalCommand command :
        List.of(
            signal.setIdx(17).setValue(value(SMALL.substring(1_000))).build(),
            signal.setIdx(18).setFailure(Failure.newBuilder().setMessage("no")).build(),
            signal.setIdx(1).setVoid(ServiceMessages.CANCEL.getVoid()).build())) {
      takes(senders.get(partition), Frame.of(MessageType.SEND_SIGNAL, command));
    }
    assertThat(cluster.invocation(workflows.get(0)).journal().size()).isEqualTo(entries + 3);
    finish(workflows.get(0));
  }

  @Test
  void clientResolvesRejectsAndCancels() {
    Signal.Builder rejection =
        Signal.newBuilder().setIdx(17).setFailure(Failure.newBuilder().setMessage(SMALL));
    assertThat(signal(workflows.get(0), awakeable(17))).isTrue();
    assertThat(signal(workflows.get(1), rejection.build())).isTrue();
    assertThat(signal(workflows.get(2), ServiceMessages.CANCEL)).isTrue();
    finish(workflows.get(2));
  }

  @Test
  void floodOfSleepingSharedHandlersLeavesRoomForOtherHandlers() throws IOException {
    String reader = "Counter/" + cluster.invocation(largest).state().getKey() + "/get";
    flood(number -> beginsAndSleeps(reader));
    cluster.restore(cluster.snapshot());
    assertThat(beginsAndSleeps(reader)).isFalse();
    approve(0);
  }

  @Test
  void floodOfOneWorkflowLeavesRoomForTheSameHandlerOfAnother() {
    flood(number -> beginsAndSleeps(click(1)));
    approve(0);
  }

  @Test
  void floodOfApprovalsEndsAndFreesTheAllowance() {
    for (int round = 0; round < 3; round++) {
      flood(number -> cluster.invoke(click(number % keys.size()), "", "").getCreated());
      for (Invocation call : cluster.running()) {
        if (call.state().getHandler().equals("click")) {
          takes(call.id(), completePromise(1, "ok", "yes"), output(""), END);
        }
      }
    }
  }

  @Test
  void floodOfDelayedApprovalsLeavesRoomForImmediateOnes() {
    flood(number -> sends(1 + number % 2, click(number % keys.size()), NEVER, number));
    approve(0);
  }

  @Test
  void floodFromOtherPartitionsLeavesRoomForOtherHandlers() {
    String reader = "Counter/" + cluster.invocation(largest).state().getKey() + "/get";
    flood(number -> sends(1 + number % 2, reader, 0, number));
    approve(0);
  }

  @Test
  void floodOfSignalsLeavesRoomForApprovals() {
    flood(number -> signal(workflows.get(1), awakeable(17 + number)));
    approve(0);
  }

  @Test
  void callThatHasUsedUpItsPartOfTheAllowanceCanBeCancelled() {
    Signal.Builder empty = ServiceMessages.CANCEL.toBuilder();
    flood(number -> signal(workflows.get(1), empty.setIdx(17 + number).build()));

    assertThat(signal(workflows.get(1), ServiceMessages.CANCEL)).isTrue();
    assertThat(signal(workflows.get(1), ServiceMessages.CANCEL)).as("a second cancel").isFalse();
  }

  @Test
  void messagesThatNoPartitionReceivesStayWithinTheAllowance() {
    String elsewhere = "Counter/" + cluster.keyAt("Counter", Place.of(1)) + "/add";
    flood(
        number -> {
          ServiceReply reply = cluster.invoke(click(0), "", "");
          Frame send = ServiceMessages.send(1, elsewhere, 0);
          return reply.getCreated()
              && cluster.says(reply.getId(), send, output(""), END).getStatus() == Status.OK;
        });
  }

  @Test
  void resultIsNotCopiedToMoreWaitersThanTheAllowanceHolds() {
    String waiter = cluster.call(click(0), "");
    for (int completion = 1; completion < 40; completion++) {
      takes(waiter, getPromise(completion, "ok"));
    }
    assertThat(cluster.says(cluster.call(click(0), ""), completePromise(1, "ok", SMALL)).getText())
        .contains("the journals of all running calls");
  }

  /** Repeats an action until it is refused, and checks the size of the journals. */
  private void flood(IntPredicate isAdmitted) {
    int admitted = 0;
    while (isAdmitted.test(admitted)) {
      admitted++;
      assertThat(used()).isLessThan(CEILING + ALLOWANCE);
    }
    assertThat(admitted).isGreaterThan(1);
  }

  private boolean beginsAndSleeps(String target) {
    ServiceReply reply = cluster.invoke(target, "", "");
    if (reply.getCreated()) {
      takes(reply.getId(), sleep(1, NEVER), suspension(1));
    }
    return reply.getCreated();
  }

  private boolean sends(int partition, String target, long time, int number) {
    Frame send = ServiceMessages.send(1 + number, target, time);
    boolean isStored = cluster.says(senders.get(partition), send).getStatus() == Status.OK;
    cluster.deliverAll();
    return isStored;
  }

  private void approve(int workflow) {
    ServiceReply reply = cluster.invoke(click(workflow), "", SMALL);
    assertThat(reply.getCreated()).as(reply.getText()).isTrue();
    takes(reply.getId(), completePromise(1, "ok", "yes"), output(""), END);
    finish(workflows.get(workflow));
  }

  /** Lets a call store a result and some state, call a service, and end. */
  private void finish(String id) {
    takes(id, run(2), proposal(2, "paid"), ServiceMessages.setState("status", "approved"));
    takes(id, ServiceMessages.call(3, "Greeter/greet"));
    takes(calleeOf(id), run(1), proposal(1, "mailed"), output(""), END);
    takes(id, output("done"), END);
    assertThat(cluster.machineOf(id).output(id).map(ByteString::toStringUtf8).orElseThrow())
        .contains("done");
  }

  private String click(int workflow) {
    return "Signup/" + keys.get(workflow) + "/click";
  }

  private String calleeOf(String caller) {
    return cluster.running().stream()
        .filter(call -> call.state().getCaller().equals(caller))
        .findFirst()
        .orElseThrow()
        .id();
  }

  /** Applies steps that must be stored at the first attempt, and delivers their messages. */
  private void takes(String id, Frame... steps) {
    assertThat(cluster.says(id, steps).getText()).isEmpty();
    cluster.deliverAll();
  }

  private static Signal awakeable(int index) {
    return Signal.newBuilder().setIdx(index).setValue(value(SMALL)).build();
  }

  private boolean signal(String id, Signal signal) {
    SendSignal.Builder send = SendSignal.newBuilder().setId(id).setSignal(signal.toByteString());
    return cluster
            .apply(cluster.placeOf(id), ServiceCommand.newBuilder().setSignal(send))
            .getStatus()
        == Status.OK;
  }

  private long used() {
    cluster.machines.measure();
    return cluster.machines.runningBytes();
  }
}
