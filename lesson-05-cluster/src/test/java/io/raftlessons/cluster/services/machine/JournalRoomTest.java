package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.END;
import static io.raftlessons.cluster.services.machine.ServiceMessages.output;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.CallCommand;
import io.raftlessons.cluster.services.protocol.wire.OneWayCallCommand;
import io.raftlessons.cluster.services.protocol.wire.SendSignalCommand;
import io.raftlessons.cluster.services.protocol.wire.Signal;
import io.raftlessons.cluster.services.protocol.wire.Suspension;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Due;
import io.raftlessons.cluster.services.wire.RetryPolicy;
import io.raftlessons.cluster.services.wire.SendSignal;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Lets clients fill the journals while the service is down. When the service returns, its handlers
 * need more room, and all accepted calls must end.
 */
class JournalRoomTest {
  private static final int JOURNALS = 1_000_000;
  private static final String DOCUMENT = "x".repeat(10_000);
  private static final ByteString BYTES = ByteString.copyFromUtf8(DOCUMENT);

  private final LocalPartitions cluster =
      new LocalPartitions(
          1, 3, new Limits(20_000, 30, 1_000, 5_000, 500, JOURNALS, JOURNALS, 3, 600_000, 600_000));
  private final List<String> accepted = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private ByteString nestedInput = BYTES;

  JournalRoomTest() {
    // With this policy, each failure that counts kills the call.
    Deployment.Builder deployment = Replica.deployment("dp_1").toBuilder();
    RetryPolicy kill = RetryPolicy.newBuilder().setMaxAttempts(1).setKill(true).build();
    deployment
        .getServicesBuilderList()
        .forEach(s -> s.getHandlersBuilderList().forEach(handler -> handler.setRetryPolicy(kill)));
    RuleLevel.LATEST.writeTo(
        cluster.room.setRetention(600_000).setOutputBytes(JOURNALS).setPinnedBytes(JOURNALS));
    cluster.register(deployment.build());
  }

  private void fill() {
    for (int call = 0; call < 200; call++) {
      var reply = cluster.invoke("Greeter/relay", "", DOCUMENT);
      if (reply.getCreated()) {
        accepted.add(reply.getId());
      }
    }
    assertThat(accepted).hasSizeBetween(60, 100);
  }

  /**
   * Runs all handlers side by side, each one step in each round, until no call is left.
   *
   * @param step returns the step of a handler that has taken so many; other handlers only end
   */
  private void runUntilAllEnd(int steps, BiFunction<Invocation, Integer, Frame> step) {
    for (int round = 0; round < 3_000 && !cluster.running().isEmpty(); round++) {
      for (Invocation call : cluster.running()) {
        int taken = call.journal().commands() - 1;
        boolean isRelay = call.state().getHandler().equals("relay");
        if (!call.canRun(cluster.time) || waitsForCallee(call)) {
          continue;
        }
        if (isRelay && taken < steps) {
          cluster.says(call.id(), step.apply(call, taken));
        } else if (!isRelay && taken == 0) {
          cluster.says(call.id(), run(1), ServiceMessages.proposal(1, DOCUMENT));
        } else {
          cluster.says(call.id(), output("done"), END);
        }
      }
      cluster.time += 50;
      for (Place place : Place.partitions(3)) {
        cluster.apply(place, ServiceCommand.newBuilder().setDue(Due.getDefaultInstance()));
      }
      cluster.deliverAll();
      assertThat(cluster.machines.runningBytes()).isLessThan(2 * JOURNALS);
    }
    assertThat(cluster.running().size()).as("calls that have not ended").isZero();
    assertThat(accepted).allMatch(id -> cluster.invocation(id).state().getLastError().isEmpty());
  }

  private boolean waitsForCallee(Invocation call) {
    return call.journal().last(MessageType.CALL) != null
        && cluster.running().stream()
            .anyMatch(other -> other.state().getCaller().equals(call.id()));
  }

  private Frame callOf(String service, String key, String handler, int step) {
    return Frame.of(
        MessageType.CALL,
        CallCommand.newBuilder()
            .setServiceName(service)
            .setKey(key)
            .setHandlerName(handler)
            .setParameter(nestedInput)
            .setResultCompletionId(2 * step + 1)
            .setInvocationIdNotificationIdx(2 * step + 2)
            .build());
  }

  @Test
  void handlersThatWaitBetweenLongStepsEndWithinOneReserve() {
    takeLongSteps(40, 3);
    assertThat(accepted).allMatch(id -> outputOf(id).contains("done"));
  }

  @Test
  void callsThatCanNeverFitFailWithTheLimit() {
    takeLongSteps(3, 40);
    assertThat(accepted)
        .allMatch(id -> outputOf(id).contains("the limit for all journals is 1750000 bytes"));
  }

  @Test
  void stacksThatFitOnlyInTurnFinish() {
    nestedCallsThatFitFinish(8, 15, 1);
  }

  @Tag("slow")
  @Tag("release")
  @ParameterizedTest
  @CsvSource({"1, 80, 1", "60, 15, 1", "1, 2, 120", "1, 3, 15"})
  void nestedCallsThatFitFinish(int roots, int depth, int width) {
    startRelays(roots);
    runNestedCalls(depth, width);
    assertThat(cluster.running().size()).isZero();
    assertThat(failures).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1, 200", "10, 30"})
  void stacksThatCannotFitFailWithTheLimit(int roots, int depth) {
    startRelays(roots);
    runNestedCalls(depth, 1);
    assertThat(cluster.running().size()).isZero();
    assertThat(failures)
        .hasSizeBetween(1, 3)
        .allMatch(failure -> failure.contains("the limit for all journals is 1750000 bytes"));
  }

  @Test
  void stackWaitsForTheRoomOfACallerWhoseCalleeIsSlow() throws IOException {
    String caller = cluster.call("Counter/one/get", "");
    cluster.says(caller, callOf("Greeter", "", "greet", 0));
    cluster.says(caller, run(3), ServiceMessages.proposal(3, DOCUMENT.repeat(60)));
    startRelays(1);
    runNestedCalls(70, 1);
    assertThat(cluster.invocation(accepted.get(0)).hasEnded()).isFalse();

    cluster.restore(cluster.snapshot());
    cluster.says(caller, output("done"), END);
    runNestedCalls(70, 1);
    assertThat(outputOf(accepted.get(0))).contains("done");
    assertThat(failures).isEmpty();
  }

  @Test
  void stackThatCanNeverFitFailsBesideASlowCallee() {
    CallCommand small =
        CallCommand.newBuilder()
            .setServiceName("Greeter")
            .setHandlerName("greet")
            .setResultCompletionId(1)
            .setInvocationIdNotificationIdx(2)
            .build();
    cluster.says(cluster.call("Counter/one/get", ""), Frame.of(MessageType.CALL, small));
    startRelays(1);
    runNestedCalls(200, 1);
    assertThat(failures).hasSize(1);
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void manyStacksWithShortInputsEndOrFailWithTheLimit() {
    cluster.room.setRetention(Integer.MAX_VALUE);
    String bystander = cluster.call("Counter/one/get", "");
    nestedInput = BYTES.substring(0, 3_500);
    startRelays(60);
    runNestedCalls(12, 1);
    assertThat(cluster.running().size()).as("calls beside " + bystander).isOne();
    assertThat(failures).allMatch(failure -> failure.contains("the limit for all journals"));
  }

  @Test
  void lockHolderGetsTheRestOfTheReserveIfALargerStackWaitsForItsLock() {
    String holder = holderWithLargeCallerInItsInbox();
    assertThat(insist(holder, ServiceMessages.proposal(1, DOCUMENT.repeat(10)))).isEmpty();
  }

  @Test
  void lockHolderThatCanNeverFitFailsWithTheLimit() {
    String holder = holderWithLargeCallerInItsInbox();
    insist(holder, ServiceMessages.proposal(1, DOCUMENT.repeat(30)));
    assertThat(cluster.invocation(holder).hasEnded()).isTrue();
    assertThat(outputOf(holder)).contains("the limit for all journals is 1750000 bytes");
  }

  @Test
  void lockHolderWaitsForTheRoomOfAnIndependentCall() {
    String other = cluster.call("Greeter/greet", "");
    cluster.says(other, run(1), ServiceMessages.proposal(1, DOCUMENT.repeat(10)));
    String holder = holderWithLargeCallerInItsInbox();
    Frame result = ServiceMessages.proposal(1, DOCUMENT.repeat(10));
    assertThat(insist(holder, result)).contains("wait until calls end");
    cluster.says(other, output("done"), END);
    assertThat(insist(holder, result)).isEmpty();
  }

  /** Returns a call that holds a lock, for which a call stack of 1.6 MB waits. */
  private String holderWithLargeCallerInItsInbox() {
    cluster.room.setRetention(Integer.MAX_VALUE);
    String holder = cluster.call("Counter/hot/add", "");
    cluster.says(holder, run(1));
    String caller = cluster.call("Greeter/relay", "");
    cluster.says(caller, run(3), ServiceMessages.proposal(3, DOCUMENT.repeat(80)));
    cluster.says(caller, run(4), ServiceMessages.proposal(4, DOCUMENT.repeat(80)));
    assertThat(insist(caller, callOf("Counter", "hot", "add", 0))).isEmpty();
    cluster.deliverAll();
    return holder;
  }

  /** Repeats a refused step a few times, and returns the text of the last refusal, or "". */
  private String insist(String id, Frame step) {
    String refusal;
    int attempts = 0;
    do {
      cluster.time += 60_000;
      refusal = retry(id, step);
    } while (++attempts < 5
        && cluster.invocation(id).waitsForRoom()
        && !cluster.invocation(id).hasEnded());
    return refusal;
  }

  private void startRelays(int count) {
    cluster.room.setRetention(Integer.MAX_VALUE);
    for (int root = 0; root < count; root++) {
      accepted.add(cluster.invoke("Greeter/relay", "key-" + root, DOCUMENT).getId());
    }
  }

  /**
   * Runs the relays, which pass their input to {@code width} callees at once and wait for them. The
   * relays at the given depth store a long result instead.
   */
  private void runNestedCalls(int depth, int width) {
    // The longest retry delay is 12 rounds, so 30 rounds without a change mean a stall.
    for (int idle = 0; idle < 30; ) {
      long before = cluster.machines.runningBytes();
      List<Invocation> running = cluster.running();
      List<String> callers = running.stream().map(call -> call.state().getCaller()).toList();
      for (Invocation call : running) {
        if (!call.canRun(cluster.time) || !call.state().getHandler().equals("relay")) {
          continue;
        }
        int taken = call.journal().commands() - 1;
        boolean isLeaf = depthOf(call) == depth;
        if (isLeaf && taken == 0) {
          takeStep(call, run(1));
        } else if (isLeaf && call.journal().size() == 2) {
          takeStep(call, ServiceMessages.proposal(1, DOCUMENT));
        } else if (!isLeaf && taken < width) {
          while (taken < width && takeStep(call, callOf("Greeter", "", "relay", taken))) {
            taken++;
          }
        } else if (!callers.contains(call.id())) {
          cluster.says(call.id(), output("done"), END);
        }
      }
      assertThat(cluster.machines.runningBytes()).isLessThan(JOURNALS * 9 / 5);
      cluster.time += 5_000;
      for (Place place : Place.partitions(3)) {
        cluster.apply(place, ServiceCommand.newBuilder().setDue(Due.getDefaultInstance()));
      }
      cluster.deliverAll();
      cluster.log.clear();
      cluster.machines.measure();
      idle = cluster.machines.runningBytes() == before ? idle + 1 : 0;
    }
  }

  /** Returns whether the step was stored, and records a refusal that has ended the call. */
  private boolean takeStep(Invocation call, Frame step) {
    String refusal = cluster.says(call.id(), step).getText();
    if (cluster.invocation(call.id()).hasEnded()) {
      failures.add(refusal);
    }
    return refusal.isEmpty();
  }

  private int depthOf(Invocation call) {
    String caller = call.state().getCaller();
    return caller.isEmpty() ? 1 : 1 + depthOf(cluster.invocation(caller));
  }

  private String outputOf(String id) {
    return cluster.machineOf(id).output(id).orElseThrow().toStringUtf8();
  }

  /** Runs handlers whose steps have long results and take so long that tickets expire. */
  private void takeLongSteps(int calls, int steps) {
    cluster.room.setRetention(Integer.MAX_VALUE);
    String result = DOCUMENT.repeat(8);
    for (int call = 0; call < calls; call++) {
      accepted.add(cluster.call("Greeter/greet", "key-" + call));
    }
    for (int round = 0; round < 1_000 && !cluster.running().isEmpty(); round++) {
      for (Invocation call : cluster.running()) {
        int entries = call.journal().size();
        if (entries > 2 * steps) {
          cluster.says(call.id(), output("done"), END);
        } else if (entries % 2 == 1) {
          cluster.says(call.id(), run(entries));
        } else {
          cluster.says(call.id(), ServiceMessages.proposal(entries - 1, result));
        }
      }
      cluster.time += 61_000;
      cluster.log.clear();
      assertThat(cluster.machines.runningBytes()).isLessThan(JOURNALS * 9 / 5);
    }
    assertThat(cluster.running()).isEmpty();
  }

  @Test
  void handlersThatCallObjectsEnd() {
    fill();
    runUntilAllEnd(6, (call, step) -> callOf("Counter", call.id().substring(10), "add", step));
  }

  @Test
  void handlersThatCallOneObjectEnd() {
    fill();
    runUntilAllEnd(1, (call, step) -> callOf("Counter", "hot", "add", step));
  }

  @Test
  void handlersThatSendEnd() {
    fill();
    OneWayCallCommand.Builder send =
        OneWayCallCommand.newBuilder()
            .setServiceName("Greeter")
            .setHandlerName("greet")
            .setParameter(BYTES);
    runUntilAllEnd(
        4,
        (call, step) ->
            Frame.of(MessageType.ONE_WAY_CALL, send.setInvocationIdNotificationIdx(step).build()));
  }

  @Test
  void overfullJournalsTakeTheSmallResultOfAClosureAndTheSignalsForWhichAllCallsWait() {
    List<String> ids = new ArrayList<>();
    for (int call = 0; call < 30; call++) {
      ids.add(cluster.invoke("Counter/one/get", "", "").getId());
      cluster.says(ids.get(call), run(1), run(2));
    }
    String large = "x".repeat(JOURNALS / 20);
    ids.forEach(id -> cluster.says(id, ServiceMessages.proposal(1, large)));
    String first =
        ids.stream()
            .filter(id -> cluster.invocation(id).state().getTicket() > 0)
            .findFirst()
            .orElseThrow();
    cluster.time += 1_000;
    cluster.apply(
        cluster.placeOf(first), ServiceCommand.newBuilder().setDue(Due.getDefaultInstance()));
    assertThat(cluster.says(first, ServiceMessages.proposal(1, large + large)).getText()).isEmpty();
    cluster.machines.measure();
    assertThat(cluster.machines.runningBytes()).isGreaterThan(JOURNALS * 5L / 4);

    assertThat(cluster.says(ids.get(0), ServiceMessages.proposal(2, "paid")).getText()).isEmpty();
    assertThat(signal(ids.get(0), "yes")).isEqualTo(Status.OK);
    assertThat(signal(ids.get(0), DOCUMENT)).as("other calls can still end").isEqualTo(Status.BUSY);
    Frame wait =
        Frame.of(MessageType.SUSPENSION, Suspension.newBuilder().addWaitingSignals(99).build());
    ids.forEach(id -> cluster.says(id, wait));
    assertThat(signal(ids.get(1), DOCUMENT)).isEqualTo(Status.OK);
  }

  @Test
  void handlerMaySendASmallSignalToACallThatOverfillsAnotherPartition() {
    cluster.room.clear().setRetention(600_000); // The cluster begins with older rules.
    String waiting = cluster.invoke("Counter/one/get", "", "").getId();
    String sender =
        Stream.generate(() -> cluster.invoke("Greeter/greet", "", "").getId())
            .filter(id -> !cluster.placeOf(id).equals(cluster.placeOf(waiting)))
            .findFirst()
            .orElseThrow();
    Frame large = ServiceMessages.proposal(1, "x".repeat(JOURNALS * 7 / 5));
    cluster.says(waiting, run(1), large);
    assertThat(retry(waiting, large)).as("refusal with the reserve").isEmpty();
    cluster.machines.measure();
    Frame signal =
        Frame.of(
            MessageType.SEND_SIGNAL,
            SendSignalCommand.newBuilder()
                .setTargetInvocationId(waiting)
                .setIdx(17)
                .setValue(ServiceMessages.value("yes"))
                .build());

    RuleLevel.V0_7.writeTo(cluster.room);
    assertThat(retry(sender, signal)).contains("have reached the limit");
    RuleLevel.V0_8.writeTo(cluster.room);
    assertThat(retry(sender, signal)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"V0_9, false", "V0_17, true"})
  void refusedCallThatSuspendsPassesItsTurnOnFrom017(RuleLevel level, boolean passesTurn) {
    level.writeTo(cluster.room.clear().setRetention(600_000));
    String first = cluster.invoke("Counter/one/get", "", "").getId();
    String second = cluster.invoke("Counter/one/get", "", "").getId();
    String largest = cluster.invoke("Counter/one/get", "", "").getId();
    cluster.says(largest, run(1), ServiceMessages.proposal(1, "x".repeat(JOURNALS * 6 / 5)));
    Frame needsReserve = ServiceMessages.proposal(1, "x".repeat(JOURNALS / 5));
    for (String id : List.of(first, second)) {
      assertThat(cluster.says(id, run(1), needsReserve).getText())
          .contains("have reached the limit");
    }

    Frame wait =
        Frame.of(MessageType.SUSPENSION, Suspension.newBuilder().addWaitingSignals(99).build());
    assertThat(retry(second, needsReserve)).contains("have reached the limit");
    assertThat(cluster.says(first, wait).getText()).isEmpty();

    assertThat(cluster.invocation(second).canRun(cluster.time)).as("woken").isEqualTo(passesTurn);
    assertThat(retry(second, needsReserve).isEmpty()).as("the step fits").isEqualTo(passesTurn);
  }

  /** Sends a step after the retry delay, and returns the text of the refusal, or "". */
  private String retry(String id, Frame step) {
    cluster.time += 1_000;
    cluster.apply(
        cluster.placeOf(id), ServiceCommand.newBuilder().setDue(Due.getDefaultInstance()));
    return cluster.says(id, step).getText();
  }

  private Status signal(String id, String value) {
    Signal signal = Signal.newBuilder().setIdx(17).setValue(ServiceMessages.value(value)).build();
    SendSignal.Builder send = SendSignal.newBuilder().setId(id).setSignal(signal.toByteString());
    return cluster
        .apply(cluster.placeOf(id), ServiceCommand.newBuilder().setSignal(send))
        .getStatus();
  }

  @Test
  void handlersThatSignalEndAlthoughClientsHaveSentSignalsUntilTheyWereRefused() {
    fill();
    List<Status> answers = accepted.stream().map(id -> signal(id, DOCUMENT)).toList();
    assertThat(answers).startsWith(Status.OK).endsWith(Status.BUSY);
    runUntilAllEnd(
        2,
        (call, step) ->
            Frame.of(
                MessageType.SEND_SIGNAL,
                SendSignalCommand.newBuilder()
                    .setTargetInvocationId(accepted.get(accepted.indexOf(call.id()) / 2))
                    .setIdx(18 + step)
                    .setValue(ServiceMessages.value(DOCUMENT))
                    .build()));
  }
}
