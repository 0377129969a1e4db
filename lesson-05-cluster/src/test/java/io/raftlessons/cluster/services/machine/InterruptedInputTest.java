package io.raftlessons.cluster.services.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.services.machine.InterruptedPartitions.Fault;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Interrupts calls whose input has three parts, and retries them with another body. */
class InterruptedInputTest {
  private static final int PARTS = 3;
  private static final ByteString FIRST = body("a");
  private static final ByteString SECOND = body("b");
  private static final String WORKFLOW = "Signup/me/run";

  private final Replica commands = new Replica();
  private InterruptedPartitions cluster = new InterruptedPartitions(Limits.defaults());

  private static ByteString body(String letter) {
    return ByteString.copyFromUtf8(letter.repeat((PARTS - 1) * Limits.PART_BYTES + 1));
  }

  private ServiceCommand.Builder call(String target, ByteString input) {
    String key = target.equals(WORKFLOW) ? "" : "key";
    return commands.invoke(
        target, Invoke.newBuilder().setIdempotencyKey(key).setInput(input).build());
  }

  /** Crashes the sender of a workflow's input before the last part, and returns the call's id. */
  private String storeHalf() {
    assertThat(cluster.send(call(WORKFLOW, FIRST), Fault.CRASH_BEFORE, PARTS - 1)).isNotDone();
    return cluster.node.running().get(0).id();
  }

  private void assertRunsAlone(CompletableFuture<ServiceReply> reply, ByteString input) {
    assertThat(reply).isCompleted();
    String id = reply.join().getId();
    assertThat(cluster.node.running()).extracting(Invocation::id).containsExactly(id);
    Invocation invocation = cluster.node.invocation(id);
    assertThat(invocation.activity()).isEqualTo("running");
    Object stored = invocation.input().orElseThrow().getValue().getContent();
    assertThat(stored).isEqualTo(input);
  }

  @Test
  void retryOfAHalfStoredCallRuns() {
    storeHalf();
    assertRunsAlone(cluster.send(call(WORKFLOW, FIRST)), FIRST);
  }

  @ParameterizedTest
  @EnumSource(Fault.class)
  void oneWholeBodyRunsAfterAFaultAtAnyPart(Fault fault) {
    for (String target : List.of("Greeter/greet", WORKFLOW)) {
      for (int part = 0; part < PARTS; part++) {
        cluster = new InterruptedPartitions(Limits.defaults());
        CompletableFuture<ServiceReply> first = cluster.send(call(target, FIRST), fault, part);
        CompletableFuture<ServiceReply> retry = cluster.send(call(target, SECOND));
        cluster.resume();
        cluster.passAMinute();

        boolean firstWins =
            fault.isLeaderChange() || (fault == Fault.CRASH_AFTER && part == PARTS - 1);
        assertRunsAlone(retry, firstWins ? FIRST : SECOND);
        assertThat(retry.join().getCreated()).isEqualTo(!firstWins);
        if (fault == Fault.REFUSAL) {
          assertThatThrownBy(() -> first.getNow(null)).hasMessageEndingWith("it was not done");
        } else if (fault.isLeaderChange() || fault == Fault.DELAY) {
          assertRunsAlone(first, firstWins ? FIRST : SECOND);
        }
      }
    }
  }

  @Test
  void slowCallSurvivesARetryThatCrashes() {
    CompletableFuture<ServiceReply> slow = cluster.send(call(WORKFLOW, SECOND), Fault.DELAY, 1);
    storeHalf();
    cluster.resume();
    assertRunsAlone(slow, SECOND);
  }

  @Test
  void callRunsOnceIfTheRuleLevelFallsBetweenItsParts() {
    CompletableFuture<ServiceReply> slow = cluster.send(call(WORKFLOW, FIRST), Fault.DELAY, 1);
    cluster.use(RuleLevel.V0_7);
    CompletableFuture<ServiceReply> retry = cluster.send(call(WORKFLOW, SECOND));
    cluster.resume();
    assertRunsAlone(retry, SECOND);
    assertRunsAlone(slow, SECOND);
  }

  @Test
  void backupWithAHalfStoredInputLeavesTheKeyFreeInAnotherCluster() throws IOException {
    storeHalf();
    LocalPartitions other = new LocalPartitions(2, 3, Limits.defaults());
    other.room.mergeFrom(cluster.node.room.build());
    other.restore(cluster.node.snapshot()).deliverAll();
    assertThat(other.invoke(WORKFLOW, "", "short").getCreated()).isTrue();
    assertThat(other.running()).extracting(Invocation::activity).containsExactly("running");
  }

  @Test
  void halfStoredCallIsUnknownToClientsAndExpiresWithoutATrace() {
    String id = storeHalf();
    ServiceMachine machine = cluster.node.machineOf(id);
    assertThat(machine.find("Signup", "me", "", "")).isEmpty();
    assertThat(machine.isRunning(id)).isFalse();
    cluster.passAMinute();
    assertThat(machine.heapBytes()).isZero();
    assertThat(machine.keys().size()).isZero();
  }

  @Test
  void handlerCanStartAWorkflowWhoseInputIsHalfStored() {
    storeHalf();
    String caller = cluster.node.call("Greeter/relay", "");
    cluster.node.says(caller, ServiceMessages.call(1, WORKFLOW));
    cluster.node.deliverAll();
    assertThat(cluster.node.running())
        .extracting(Invocation::activity)
        .containsExactly("running", "running");
  }

  @Test
  void retryTakesTheRoomOfAHalfStoredInputIfTheJournalsAreFull() {
    storeHalf();
    Invoke other = Invoke.newBuilder().setInput(FIRST).build();
    int calls = 0;
    while (!cluster.send(commands.invoke("Signup/me/click", other), Fault.DELAY, 1).isDone()) {
      assertThat(++calls).isLessThan(100);
    }
    assertThat(cluster.send(call(WORKFLOW, SECOND)))
        .isCompletedWithValueMatching(ServiceReply::getCreated);
  }

  @ParameterizedTest
  @CsvSource({"V0_7", "V0_8", "V0_9"})
  void callWhoseInputHasTimedOutIsNotConfirmed(RuleLevel level) {
    cluster.use(level);
    cluster.node.room.clearOutputBytes(); // The journal of the failed call is evicted.
    CompletableFuture<ServiceReply> late = cluster.send(call(WORKFLOW, FIRST), Fault.DELAY, 2);
    cluster.passAMinute();
    cluster.resume();
    assertThatThrownBy(() -> late.getNow(null)).hasMessageEndingWith("send the call again");
    assertRunsAlone(cluster.send(call(WORKFLOW, SECOND)), SECOND);
  }

  @Test
  void retryInAMixedClusterIsNotConfirmedWhileAHalfStoredCallHoldsTheKey() {
    cluster.use(RuleLevel.V0_7);
    storeHalf();
    CompletableFuture<ServiceReply> retry = cluster.send(call(WORKFLOW, SECOND));
    assertThatThrownBy(() -> retry.getNow(null)).hasMessageEndingWith("try again in a minute");
  }

  @ParameterizedTest
  @CsvSource({"V0_7, true", "V0_8, true", "V0_8, false"})
  void retryReplacesAHalfStoredCallOfVersion07(RuleLevel level, boolean hasTimedOut) {
    cluster.use(RuleLevel.V0_7);
    String id = storeHalf();
    if (hasTimedOut) {
      cluster.passAMinute();
    }
    cluster.restart();
    assertThat(cluster.node.invocation(id).input()).as("input for restart-as-new").isEmpty();
    cluster.use(level);
    assertRunsAlone(cluster.send(call(WORKFLOW, SECOND)), SECOND);
  }
}
