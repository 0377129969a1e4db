package io.raftlessons.cluster.services.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.services.machine.InterruptedPartitions.Fault;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.wire.Signal;
import io.raftlessons.cluster.services.wire.ClearState;
import io.raftlessons.cluster.services.wire.Control;
import io.raftlessons.cluster.services.wire.PutDeployment;
import io.raftlessons.cluster.services.wire.RemoveDeployment;
import io.raftlessons.cluster.services.wire.SendSignal;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.Told;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Interrupts the operations that take several commands, or whose command a node repeats. For long
 * inputs, see {@link InterruptedInputTest}.
 */
class InterruptedOperationsTest {
  private static final List<Place> PARTITIONS = Place.partitions(2);

  private final InterruptedPartitions cluster = new InterruptedPartitions(Limits.defaults());
  private final LocalPartitions node = cluster.node;

  /** Sends a request that meets a fault, and repeats the request if its command was not applied. */
  private void complete(ServiceCommand.Builder request, Fault fault, int number) {
    CompletableFuture<ServiceReply> reply = cluster.send(request, fault, number);
    cluster.resume();
    if (fault == Fault.REFUSAL || fault == Fault.CRASH_BEFORE) {
      assertThat(reply).isNotCompleted();
      assertThat(cluster.send(request)).isCompleted();
    } else if (fault != Fault.CRASH_AFTER) {
      assertThat(reply).isCompleted();
    }
  }

  private static ServiceCommand.Builder command() {
    return ServiceCommand.newBuilder();
  }

  @ParameterizedTest
  @EnumSource(Fault.class)
  void registrationAndRemovalReachAllPartitionsOnce(Fault fault) {
    PutDeployment.Builder put =
        PutDeployment.newBuilder().setDeployment(Replica.deployment("dp_2"));
    complete(command().setPutDeployment(put), fault, 0);
    complete(command().setRemoveDeployment(RemoveDeployment.newBuilder().setId("dp_1")), fault, 0);
    for (Place place : PARTITIONS) {
      assertThat(node.machines.at(place).directory().deployments().values())
          .extracting(deployment -> deployment.getServices(0).getRevision())
          .containsExactly(2);
    }
  }

  @ParameterizedTest
  @EnumSource(Fault.class)
  void awakeableAndCancellationEnterTheJournalOnce(Fault fault) {
    Signal awakeable = Signal.newBuilder().setIdx(17).setValue(ServiceMessages.value("x")).build();
    for (Signal signal : List.of(awakeable, ServiceMessages.CANCEL)) {
      String id = node.call("Greeter/greet", "");
      SendSignal.Builder send = SendSignal.newBuilder().setId(id).setSignal(signal.toByteString());
      complete(command().setSignal(send), fault, 0);
      assertThat(node.invocation(id).journal().size()).isEqualTo(2);
    }
  }

  @Test
  void signalThatHasFilledTheJournalIsNotReportedAsRefused() {
    InterruptedPartitions small = new InterruptedPartitions(Replica.SMALL);
    String id = small.node.call("Greeter/greet", "");
    for (int step = 2; step < Replica.SMALL.maxJournalEntries(); step++) {
      small.node.says(id, ServiceMessages.run(step));
    }
    Signal signal = Signal.newBuilder().setIdx(17).setValue(ServiceMessages.value("x")).build();
    SendSignal.Builder send = SendSignal.newBuilder().setId(id).setSignal(signal.toByteString());
    assertThat(small.send(command().setSignal(send), Fault.LOST_REPLY, 0)).isCompleted();
  }

  @ParameterizedTest
  @EnumSource(Fault.class)
  void purgeDeletesTheCallAndSucceeds(Fault fault) {
    String id = storeState(PARTITIONS.get(0));
    Control.Builder purge = Control.newBuilder().setId(id).setAction(Control.Action.PURGE);
    complete(command().setControl(purge), fault, 0);
    assertThat(node.machineOf(id).hasEnded(id)).isFalse();
  }

  private String counterAt(Place place) {
    return "Counter/" + node.keyAt("Counter", place) + "/add";
  }

  private String storeState(Place place) {
    String id = node.call(counterAt(place), "");
    node.says(
        id, ServiceMessages.setState("n", "1"), ServiceMessages.output(""), ServiceMessages.END);
    assertThat(node.machines.at(place).objects()).hasSize(1);
    return id;
  }

  private static ServiceCommand.Builder clearCounters() {
    return command().setClearState(ClearState.newBuilder().setService("Counter"));
  }

  @ParameterizedTest
  @EnumSource(Fault.class)
  void stateIsClearedAfterAFaultInAnyPartition(Fault fault) {
    for (int number = 0; number < PARTITIONS.size(); number++) {
      PARTITIONS.forEach(this::storeState);
      complete(clearCounters(), fault, number);
      PARTITIONS.forEach(place -> assertThat(node.machines.at(place).objects()).isEmpty());
    }
  }

  @Test
  void conflictInOnePartitionSaysThatOthersMayHaveClearedTheirState() {
    PARTITIONS.forEach(this::storeState);
    CompletableFuture<ServiceReply> reply = cluster.send(clearCounters(), Fault.DELAY, 1);
    node.call(counterAt(PARTITIONS.get(1)), "");
    cluster.resume();
    assertThatThrownBy(() -> reply.getNow(null)).hasMessageEndingWith("may have been deleted");
  }

  /** The ways in which an attempt ends in the middle of a message. */
  enum Cut {
    SERVICE_FAILS,
    LEADER_CHANGES,
    NODE_RESTARTS,
    PART_IS_REFUSED
  }

  private static List<Frame> messagesWith(String value) {
    return List.of(
        ServiceMessages.proposal(1, value),
        ServiceMessages.setState("n", value),
        ServiceMessages.completePromise(2, "p", value),
        ServiceMessages.call(2, "Counter/" + value + "/add"),
        ServiceMessages.output(value));
  }

  @ParameterizedTest
  @EnumSource(Cut.class)
  void messageThatIsCutAfterAnyByteLeavesNothingForTheNextAttempt(Cut cut) throws IOException {
    for (int kind = 0; kind < messagesWith("").size(); kind++) {
      ByteString first = messagesWith("old").get(kind).toBytes();
      Frame second = messagesWith("new").get(kind);
      Replica undisturbed = new Replica();
      String id = startWorkflow(undisturbed);
      undisturbed.tell(id, second);
      for (int stored = 1; stored < first.size() - 1; stored++) {
        Replica replica = new Replica();
        startWorkflow(replica);
        replica.apply(part(id, 1, 1, first.substring(0, stored)));
        switch (cut) {
          case SERVICE_FAILS -> replica.fail(id, "the connection broke");
          case LEADER_CHANGES -> replica.lead(2);
          case NODE_RESTARTS -> {
            Replica.restore(replica.machine, replica.snapshot());
            replica.lead(2);
          }
          case PART_IS_REFUSED -> {
            ByteString next = first.substring(stored, stored + 1);
            assertThat(replica.apply(part(id, 1, 1, next).setFull(true)).getText()).isNotEmpty();
          }
        }
        replica.passTo(replica.time + 60_000);
        long attempt = replica.epoch == 1 ? 2 : 1;
        replica.apply(part(id, replica.epoch, attempt, second.toBytes().substring(0, stored)));
        replica.apply(part(id, 1, 1, first.substring(stored))); // The old part arrives late.
        replica.apply(part(id, replica.epoch, attempt, second.toBytes().substring(stored)));

        assertThat(journal(replica, id)).isEqualTo(journal(undisturbed, id));
        assertThat(replica.machine.usage()).isEqualTo(undisturbed.machine.usage());
      }
    }
  }

  private static String startWorkflow(Replica replica) {
    RuleLevel.LATEST.writeTo(replica.room.setRetention(3_600_000));
    String id = replica.callAndStart("Signup/me/run");
    replica.tell(id, ServiceMessages.run(1));
    return id;
  }

  private static ServiceCommand.Builder part(
      String id, long epoch, long attempt, ByteString bytes) {
    return command()
        .setEpoch(epoch)
        .setTold(Told.newBuilder().setId(id).setAttempt(attempt).setFrames(bytes));
  }

  private static List<ByteString> journal(Replica replica, String id) {
    return Replica.frames(replica.start(id)).stream().skip(1).map(Frame::toBytes).toList();
  }

  @Test
  void messagesBetweenPartitionsArriveOnceIfEachReceiveIsLostAndRepeated() {
    String caller = node.call(counterAt(PARTITIONS.get(0)), "");
    node.says(caller, ServiceMessages.call(1, counterAt(PARTITIONS.get(1))));
    receiveWithFaults(PARTITIONS.get(1));
    receiveWithFaults(PARTITIONS.get(0));
    assertThat(node.running()).hasSize(2);
    node.says(node.running().get(1).id(), ServiceMessages.output("1"), ServiceMessages.END);
    receiveWithFaults(PARTITIONS.get(0));

    assertThat(node.running()).hasSize(1);
    assertThat(node.invocation(caller).journal().size()).as("input, call, id, result").isEqualTo(4);
    PARTITIONS.forEach(place -> assertThat(node.machines.at(place).isDelivered()).isTrue());
  }

  private void receiveWithFaults(Place place) {
    ServiceCommand delayed = node.machines.receiveAll(place).orElseThrow();
    cluster.restart();
    assertThat(node.receive(place)).isTrue();
    cluster.restart();
    node.apply(place, delayed.toBuilder());
  }
}
