package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.END;
import static io.raftlessons.cluster.services.machine.ServiceMessages.call;
import static io.raftlessons.cluster.services.machine.ServiceMessages.completePromise;
import static io.raftlessons.cluster.services.machine.ServiceMessages.output;
import static io.raftlessons.cluster.services.machine.ServiceMessages.setState;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.idempotency.Refusals;
import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.wire.ClearFinished;
import io.raftlessons.cluster.services.wire.Control;
import io.raftlessons.cluster.services.wire.Kill;
import io.raftlessons.cluster.services.wire.RemoveDeployment;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import io.raftlessons.cluster.services.wire.Told;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the room for the state of all workflows, and the calls that a full cluster still runs. */
class WorkflowRoomTest {
  private static final long RETENTION = Replica.SMALL.keyedRetentionMillis();

  /** A value with which a workflow with a key of two characters needs 1,000 bytes of heap. */
  private static final Frame DOCUMENT = setState("text", "x".repeat(578));

  private final LocalPartitions cluster = new LocalPartitions(1, 3, Replica.SMALL);

  WorkflowRoomTest() {
    RuleLevel.LATEST.writeTo(cluster.room).setRetention(RETENTION).setOutputBytes(1 << 20);
    cluster.workflowRoom = 8_000;
    cluster.register(Replica.deployment("dp_1"));
  }

  /** Starts the workflows w0, w1 and so on, and returns the ids of their runs. */
  private List<String> start(int count) {
    return IntStream.range(0, count)
        .mapToObj(number -> cluster.call("Signup/w" + number + "/run", ""))
        .toList();
  }

  private long workflowBytes() {
    cluster.machines.measure();
    return cluster.machines.workflowBytes();
  }

  private boolean waits(String id) {
    return SharedLimit.WORKFLOWS.blocks(cluster.invocation(id));
  }

  /** Lets the delay of each waiting call pass. */
  private void passRetryDelay() {
    cluster.time += 1_000;
  }

  private List<ServiceReply> clearFinished(String service) {
    ClearFinished clear = ClearFinished.newBuilder().setService(service).build();
    return Place.partitions(3).stream()
        .map(place -> cluster.apply(place, ServiceCommand.newBuilder().setClearFinished(clear)))
        .toList();
  }

  private List<String> keysWithState() {
    List<String> keys = new ArrayList<>();
    for (Place place : Place.partitions(3)) {
      cluster.machines.at(place).objects().forEach(object -> keys.add(object.key().key()));
    }
    return keys;
  }

  private void refuseStarts() {
    cluster.room.setRefuseWorkflows(true).setRefuseWorkflowsOfHandlers(true);
  }

  @Test
  void backlogOfWorkflowsWaitsAtTheLimitWhileObjectsGoOn() {
    List<String> runs = start(10);
    runs.forEach(id -> cluster.says(id, DOCUMENT, output(""), END));

    assertThat(workflowBytes()).isEqualTo(8_000);
    assertThat(runs.subList(8, 10)).allMatch(this::waits);
    cluster.says(cluster.call("Counter/a/add", ""), DOCUMENT, output(""), END);
    assertThat(keysWithState()).contains("a");
  }

  @Test
  void runningWorkflowsTakeNothingFromTheLimitOfTheObjects() {
    start(8).forEach(id -> cluster.says(id, DOCUMENT));
    for (int number = 0; number < 6; number++) {
      cluster.says(cluster.call("Counter/c" + number + "/add", ""), DOCUMENT, output(""), END);
    }
    assertThat(keysWithState()).hasSize(8 + 6);
  }

  @Test
  void workflowInAFullRoomEndsWithTheHeapThatItHadAndMayShrink() {
    List<String> runs = start(8);
    runs.forEach(id -> cluster.says(id, DOCUMENT));
    cluster.says(runs.getFirst(), output(""), END);
    assertThat(workflowBytes()).isEqualTo(8_000);

    cluster.workflowRoom = 1;
    cluster.says(runs.getLast(), setState("text", ""), output(""), END);
    assertThat(workflowBytes()).isEqualTo(8_000 - 578);
  }

  @Test
  void earlyPromiseWaitsInAFullRoom() {
    start(8).forEach(id -> cluster.says(id, DOCUMENT));
    String click = cluster.call("Signup/early/click", "");
    cluster.says(click, completePromise(1, "decision", "approved"));
    assertThat(waits(click)).isTrue();
  }

  @Test
  void handlerThatWaitsToStartAWorkflowGetsNoNewCallsUntilItContinues() throws IOException {
    String waiting = cluster.call("Counter/a/add", "first");
    refuseStarts();
    cluster.says(waiting, call(1, "Signup/me/run"));
    cluster.restore(cluster.snapshot());
    cluster.room.clearRefuseWorkflows().clearRefuseWorkflowsOfHandlers();

    for (Place place : Place.partitions(3)) {
      assertThat(cluster.invoke("Counter/" + cluster.keyAt("Counter", place) + "/add", "", ""))
          .isEqualTo(Replies.refused(Status.BUSY, Refusals.HANDLER_WAITS));
    }
    assertThat(cluster.call("Counter/a/add", "first")).isEqualTo(waiting);
    assertThat(cluster.invoke("Greeter/relay", "", "").getCreated()).isTrue();

    passRetryDelay();
    cluster.says(waiting, call(1, "Signup/me/run"));
    assertThat(cluster.invoke("Counter/b/add", "", "").getCreated()).isTrue();
  }

  @Test
  void workflowThatWaitsToAddStateKeepsNewRunsOutUntilItIsKilled() {
    List<String> runs = start(9);
    runs.forEach(id -> cluster.says(id, DOCUMENT));
    assertThat(cluster.invoke("Signup/new/run", "", "").getStatus()).isEqualTo(Status.BUSY);
    assertThat(cluster.invoke("Signup/w0/click", "", "").getCreated()).isTrue();

    Kill kill = Kill.newBuilder().setId(runs.getLast()).build();
    cluster.apply(cluster.placeOf(kill.getId()), ServiceCommand.newBuilder().setKill(kill));
    assertThat(cluster.invoke("Signup/new/run", "", "").getCreated()).isTrue();
  }

  @Test
  void pausedCallKeepsNoNewCallsOut() {
    refuseStarts();
    String id = cluster.call("Greeter/relay", "");
    cluster.says(id, call(1, "Signup/me/run"));
    Control pause = Control.newBuilder().setId(id).setAction(Control.Action.PAUSE).build();
    cluster.apply(cluster.placeOf(id), ServiceCommand.newBuilder().setControl(pause));
    assertThat(cluster.invoke("Greeter/relay", "", "").getCreated()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"run", "click"})
  void handlerCallsAStartedWorkflowOfAnyPartitionAlthoughNoneMayStart(String handler) {
    start(1);
    refuseStarts();
    for (Place place : Place.partitions(3)) {
      String caller = cluster.call("Counter/" + cluster.keyAt("Counter", place) + "/add", "");
      assertThat(cluster.says(caller, call(1, "Signup/w0/" + handler))).isEqualTo(Replies.OK);
    }
  }

  @Test
  void handlerStartsNoWorkflowTogetherWithOneThatItJoins() {
    start(1);
    refuseStarts();
    String caller = cluster.call("Greeter/relay", "");
    cluster.says(caller, call(1, "Signup/w0/run"), call(3, "Signup/new/run"));
    assertThat(waits(caller)).isTrue();
  }

  @Test
  void deletionOfFinishedWorkflowsSkipsAllOtherStateAndLetsWaitingOnesContinue() {
    cluster.says(cluster.call("Counter/a/add", ""), DOCUMENT, output(""), END);
    cluster.says(
        cluster.call("Signup/early/click", ""), completePromise(1, "p", ""), output(""), END);
    List<String> runs = start(9);
    cluster.says(runs.getFirst(), DOCUMENT);
    runs.subList(1, 8).forEach(id -> cluster.says(id, DOCUMENT, output(""), END));
    assertThat(waits(runs.get(7))).isTrue();

    assertThat(clearFinished("Counter")).containsOnly(Replies.OK);
    assertThat(keysWithState()).hasSize(9);
    assertThat(clearFinished("Signup")).containsOnly(Replies.OK);
    assertThat(keysWithState()).containsExactlyInAnyOrder("a", "early", "w0");
    passRetryDelay();
    assertThat(cluster.says(runs.get(7), DOCUMENT)).isEqualTo(Replies.OK);
  }

  /** A node of version 0.20 applies these records too, and must reach the same state. */
  @Test
  void recordsOfLevel020DeleteNoFinishedWorkflowAndCountRunningOnesAsObjects() {
    RuleLevel.V0_20.writeTo(cluster.room);
    cluster.workflowRoom = 1;
    String key = cluster.keyAt("Counter", Place.of(0));
    cluster.says(cluster.call("Signup/done/run", ""), DOCUMENT, output(""), END);
    assertThat(clearFinished("Signup")).allMatch(reply -> reply.getText().contains("upgrade"));
    assertThat(keysWithState()).containsExactly("done");

    IntStream.range(0, 9)
        .mapToObj(number -> "Signup/" + key + number + "/run")
        .forEach(run -> cluster.says(cluster.call(run, ""), DOCUMENT));
    assertThat(cluster.running()).anyMatch(SharedLimit.OBJECT_STATE::blocks);
  }

  @Test
  void stateCountsAsOnARestoredReplicaAfterItsServiceWasRemoved() throws IOException {
    cluster.says(cluster.call("Signup/done/run", ""), DOCUMENT, output(""), END);
    cluster.says(
        cluster.call("Signup/early/click", ""), completePromise(1, "p", ""), output(""), END);
    RemoveDeployment remove = RemoveDeployment.newBuilder().setId("dp_1").build();
    cluster.apply(Place.GROUP, ServiceCommand.newBuilder().setRemoveDeployment(remove));
    cluster.deliverAll();
    clearFinished("Other");
    long bytes = workflowBytes();

    cluster.restore(cluster.snapshot());
    assertThat(workflowBytes()).isEqualTo(bytes).isEqualTo(1_002);
  }

  @ParameterizedTest
  @CsvSource({"V0_20, FULL", "V0_21, OK"})
  void fullClusterAcceptsOnlySharedHandlersFromLevel021On(RuleLevel level, Status status) {
    level.writeTo(cluster.room).setRefuseCalls(true);
    assertThat(cluster.invoke("Signup/me/click", "", "").getStatus()).isEqualTo(status);
    assertThat(cluster.invoke("Counter/a/get", "", "").getStatus()).isEqualTo(status);
    for (String other : List.of("Signup/me/run", "Counter/a/add", "Greeter/greet")) {
      assertThat(cluster.invoke(other, "", "").getStatus()).as(other).isEqualTo(Status.FULL);
    }
  }

  @Test
  void fullClusterAcceptsSharedHandlersOnlyWithinTheLimitOfTheJournals() {
    cluster.room.setRefuseCalls(true);
    List<Status> replies =
        IntStream.range(0, 30)
            .mapToObj(number -> cluster.invoke("Counter/c" + number + "/get", "", "x".repeat(900)))
            .map(ServiceReply::getStatus)
            .toList();
    assertThat(replies).startsWith(Status.OK).endsWith(Status.BUSY);
  }

  @ParameterizedTest
  @CsvSource({"Counter/a/get, OK", "Counter/a/add, INVALID"})
  void fullClusterTakesTheFirstPartOfALongOutputOnlyFromASharedHandler(
      String target, Status status) {
    String id = cluster.call(target, "");
    cluster.isFull = true;
    Told part =
        Told.newBuilder()
            .setId(id)
            .setAttempt(1)
            .setFrames(output("x".repeat(500)).toBytes().substring(0, 100))
            .build();
    ServiceReply reply =
        cluster.apply(cluster.placeOf(id), ServiceCommand.newBuilder().setEpoch(1).setTold(part));
    assertThat(reply.getStatus()).isEqualTo(status);
  }
}
