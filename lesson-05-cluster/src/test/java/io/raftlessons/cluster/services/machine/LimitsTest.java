package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.END;
import static io.raftlessons.cluster.services.machine.ServiceMessages.attach;
import static io.raftlessons.cluster.services.machine.ServiceMessages.completePromise;
import static io.raftlessons.cluster.services.machine.ServiceMessages.output;
import static io.raftlessons.cluster.services.machine.ServiceMessages.proposal;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static io.raftlessons.cluster.services.machine.ServiceMessages.setState;
import static io.raftlessons.cluster.services.machine.ServiceMessages.suspension;
import static io.raftlessons.cluster.services.machine.ServiceMessages.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Failure;
import io.raftlessons.cluster.services.protocol.wire.Signal;
import io.raftlessons.cluster.services.wire.ClearState;
import io.raftlessons.cluster.services.wire.Due;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.PutDeployment;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LimitsTest {
  private static final String FULL =
      "the journals of all running calls have reached the limit of 20000 bytes; wait until calls end,"
          + " or kill some";

  private final Replica replica = new Replica(Replica.SMALL);

  @Test
  void newCallsAreRefusedWhileTheJournalsAreFull() {
    String first = replica.call("Greeter/greet");
    ServiceReply refused = fillWithCalls();
    assertThat(refused.getText()).isEqualTo(FULL);
    replica.kill(first);
    assertThat(replica.apply(replica.invoke("Greeter/greet")).getStatus()).isEqualTo(Status.OK);
  }

  @Test
  void longInputIsRefused() {
    Invoke options = Invoke.newBuilder().setInput(zeros(1_001)).build();
    assertThat(replica.apply(replica.invoke("Greeter/greet", options)).getText())
        .isEqualTo("the input has 1001 bytes; at most 1000 are allowed");
  }

  @Test
  void fullJournalEndsTheInvocation() {
    String id = begin("Greeter/greet");
    for (int entries = 1; entries < Replica.SMALL.maxJournalEntries(); entries++) {
      replica.tell(id, run(entries));
    }
    assertThat(replica.journalSize(id)).isEqualTo(20);
    replica.tell(id, run(99));
    assertThat(failure(id).getCode()).isEqualTo(429);
    assertThat(failure(id).getMessage())
        .isEqualTo("the journal is full: it has 20 entries. Divide the work among several calls");
  }

  @Test
  void fullJournalTakesTheOutput() {
    String id = begin("Greeter/greet");
    for (int entries = 1; entries < Replica.SMALL.maxJournalEntries(); entries++) {
      replica.tell(id, run(entries));
    }
    replica.finish(id, "done");
    assertThat(replica.textOf(id)).isEqualTo("done");
  }

  @Test
  void largeObjectEndsTheInvocationAndKeepsItsState() {
    String id = begin("Counter/a/add");
    replica.tell(id, setState("a", "x".repeat(500)), setState("a", "y".repeat(501)));
    replica.tell(id, setState("b", "z".repeat(500)));
    assertThat(failure(id).getCode()).isEqualTo(429);
    assertThat(failure(id).getMessage())
        .isEqualTo(
            "the state of Counter/a would be larger than 1000 bytes; keep less in one object");
    assertThat(Replica.startMessage(replica.start(replica.call("Counter/a/add"))).getStateMapList())
        .hasSize(1);
  }

  @Test
  void callThatNeedsMoreStateThanAllObjectsMayHaveWaitsUntilStateIsCleared() {
    for (String key : List.of("a", "b", "c", "d")) {
      String id = begin("Counter/" + key + "/add");
      replica.tell(id, setState("s", "x".repeat(900)));
      replica.finish(id, "done");
    }
    String waiting = begin("Counter/e/add");
    replica.tell(waiting, setState("s", "x".repeat(900)));
    assertThat(replica.statusOf(waiting).getLastError())
        .isEqualTo(
            "the state of all objects would be larger than 5000 bytes; clear state that is no"
                + " longer needed, and this call continues, or kill it");

    String clearing = begin("Counter/a/add");
    replica.tell(clearing, new Frame(MessageType.CLEAR_ALL_STATE, 0, ByteString.EMPTY));
    replica.passTo(replica.nextDue);
    replica.start(waiting);
    assertThat(replica.tell(waiting, setState("s", "x".repeat(900))).getStatus())
        .isEqualTo(Status.OK);
  }

  @Test
  void fullClusterLetsHandlersClearStateButAddNone() {
    String id = begin("Counter/a/add");
    replica.tell(id, setState("s", "x"));
    replica.apply(
        replica
            .told(id, 1, 1, new Frame(MessageType.CLEAR_ALL_STATE, 0, ByteString.EMPTY))
            .setFull(true));
    assertThat(replica.statusOf(id).getLastError()).isEmpty();
    replica.apply(replica.told(id, 1, 1, setState("s", "x")).setFull(true));
    assertThat(replica.statusOf(id).getLastError())
        .isEqualTo("the cluster is full; delete data, and this call continues, or kill it");
    assertThat(replica.journalSize(id)).isEqualTo(3);
  }

  @Test
  void limitOfAllStateGrowsWithTheHeapThatTheLeaderReports() throws IOException {
    for (String key : List.of("a", "b", "c", "d")) {
      replica.tell(begin("Counter/" + key + "/add"), setState("s", "x".repeat(900)));
    }
    String waiting = begin("Counter/e/add");
    replica.tell(waiting, setState("s", "x".repeat(900)));
    assertThat(replica.statusOf(waiting).getLastError()).startsWith("the state of all objects");
    assertThat(replica.machine.hasLimitsOfOtherHeap(512)).isTrue();

    replica.apply(
        ServiceCommand.newBuilder()
            .setEpoch(replica.epoch)
            .setHeap(512)
            .setDue(Due.getDefaultInstance()));
    assertThat(replica.machine.hasLimitsOfOtherHeap(512)).isFalse();
    assertThat(replica.machine.hasLimitsOfOtherHeap(0)).isFalse();
    replica.passTo(replica.nextDue);
    Replica.restore(replica.machine, replica.snapshot());
    replica.start(waiting);
    assertThat(replica.tell(waiting, setState("s", "x".repeat(900))).getStatus())
        .isEqualTo(Status.OK);
  }

  @Test
  void clusterKeepsTheLimitsWithWhichItBegan() throws IOException {
    String key = "k".repeat(Replica.SMALL.maxKeyLength() + 1);
    ServiceMachine machine = new ServiceMachine(Replica.SMALL, new ReferenceSuspensionRules());
    PutDeployment first =
        PutDeployment.newBuilder().setDeployment(Replica.deployment("dp_1")).build();
    machine.apply(ServiceCommand.newBuilder().setPutDeployment(first).build(), 1);
    ServiceCommand call = replica.invoke("Counter/" + key + "/add").build();
    assertThat(replica.apply(call.toBuilder()).getStatus()).isEqualTo(Status.INVALID);
    assertThat(machine.apply(call, 2).getStatus()).isEqualTo(Status.OK);

    byte[] snapshot = Replica.snapshot(machine);
    ServiceMachine restored = new ServiceMachine(Replica.SMALL, new ReferenceSuspensionRules());
    Replica.restore(restored, snapshot);
    ServiceCommand second = replica.invoke("Counter/" + key + "2/add").build();
    assertThat(restored.apply(second, 3).getStatus()).isEqualTo(Status.OK);
  }

  @Test
  void restoredMachineHasTheSameLimitOfAllState() throws IOException {
    for (String key : List.of("a", "b", "c", "d")) {
      replica.tell(begin("Counter/" + key + "/add"), setState("s", "x".repeat(900)));
    }
    String id = begin("Counter/e/add");
    Replica.restore(replica.machine, replica.snapshot());
    replica.tell(id, setState("s", "x".repeat(900)));
    assertThat(replica.statusOf(id).getLastError()).startsWith("the state of all objects");
  }

  @Test
  void longKeyIsRefused() {
    assertThat(replica.apply(replica.invoke("Counter/" + "k".repeat(31) + "/add")).getText())
        .isEqualTo("the key has 31 characters; at most 30 are allowed");
    Invoke options = Invoke.newBuilder().setIdempotencyKey("k".repeat(32)).build();
    assertThat(replica.apply(replica.invoke("Greeter/greet", options)).getText())
        .isEqualTo("the key has 32 characters; at most 30 are allowed");
  }

  @Test
  void resultsWithoutAClosureAreRefusedWhenTheJournalIsFull() {
    String id = begin("Greeter/greet");
    for (int entries = 1; entries <= 2 * Replica.SMALL.maxJournalEntries(); entries++) {
      replica.tell(id, proposal(entries, "r"));
    }
    assertThat(failure(id).getMessage()).startsWith("the journal is full");
  }

  @Test
  void furtherOutputsAreRefusedWhenTheJournalIsFull() {
    String id = begin("Greeter/greet");
    for (int entries = 1; entries <= Replica.SMALL.maxJournalEntries(); entries++) {
      replica.tell(id, output("again"));
    }
    assertThat(failure(id).getMessage()).startsWith("the journal is full");
  }

  @Test
  void signalsAreRefusedWhileTheJournalsAreFull() {
    String id = begin("Greeter/approval");
    ServiceReply reply = ServiceReply.getDefaultInstance();
    for (int awakeable = 17; reply.getStatus() == Status.OK; awakeable++) {
      assertThat(awakeable).as("signals of 2000 bytes").isLessThan(40);
      Signal signal =
          Signal.newBuilder().setIdx(awakeable).setValue(value("x".repeat(2_000))).build();
      reply = replica.signal(id, signal.toByteString());
    }
    assertThat(reply.getStatus()).isEqualTo(Status.BUSY);
    assertThat(reply.getText()).isEqualTo(FULL);
  }

  @Test
  void outputWaitsWhileItsCopiesForAllCallersWouldNotFit() {
    String callee = begin("Greeter/greet");
    for (int i = 0; i < 15; i++) {
      replica.tell(begin("Greeter/relay"), attach(1, callee));
    }
    replica.tell(callee, output("x".repeat(900)), END);
    assertThat(replica.statusOf(callee).getLastError()).isEqualTo(FULL);
  }

  @Test
  void serviceCannotWaitForMoreResultsThanAJournalHolds() {
    String id = begin("Greeter/greet");
    replica.tell(id, suspension(IntStream.range(0, 21).boxed().toArray(Integer[]::new)));
    assertThat(failure(id).getMessage())
        .isEqualTo("the service waits for 22 results at once; at most 20 are allowed");
  }

  @Test
  void runningInvocationWaitsWhileTheJournalsAreAQuarterOverTheirLimit() {
    String waiting = begin("Greeter/greet");
    String growing = begin("Greeter/greet");
    fillWithCalls();
    for (int entries = 1; replica.statusOf(growing).getFailures() == 0; entries++) {
      replica.tell(growing, largeRun(entries));
    }
    replica.tell(waiting, largeRun(1));
    assertThat(replica.statusOf(waiting).getLastError()).isEqualTo(FULL);
    replica.kill(growing);
    replica.passTo(replica.nextDue);
    replica.start(waiting);
    assertThat(replica.tell(waiting, largeRun(1)).getStatus()).isEqualTo(Status.OK);
  }

  private static Frame largeRun(int completion) {
    Frame run = run(completion);
    // Field 99 is unknown to this server.
    ByteString unknownField = ByteString.fromHex("9a06d00f").concat(zeros(2_000));
    return new Frame(run.type(), 0, run.content().concat(unknownField));
  }

  private static ByteString zeros(int bytes) {
    return ByteString.copyFrom(new byte[bytes]);
  }

  @Test
  void outputsAreDeletedAfterTheirTimeAndThoseWithAKeyLater() {
    String plain = begin("Greeter/greet");
    replica.finish(plain, "plain");
    Invoke options = Invoke.newBuilder().setIdempotencyKey("k").build();
    String keyed = replica.apply(replica.invoke("Greeter/greet", options)).getId();
    replica.start(keyed);
    replica.finish(keyed, "keyed");

    replica.passTo(replica.time + Replica.SMALL.outputRetentionMillis() - 1);
    assertThat(replica.machine.output(plain)).isPresent();
    replica.passTo(replica.time + 1);
    assertThat(replica.machine.output(plain)).isEmpty();
    assertThat(replica.machine.output(keyed)).isPresent();
    replica.passTo(replica.time + Replica.SMALL.keyedRetentionMillis());
    assertThat(replica.machine.output(keyed)).isEmpty();
    assertThat(replica.apply(replica.invoke("Greeter/greet", options)).getCreated()).isTrue();
  }

  @Test
  void outputsThatNeedTooMuchSpaceAreDeletedEarly() {
    String first = begin("Greeter/greet");
    replica.finish(first, "x".repeat(900));
    for (int i = 0; i < 20; i++) {
      replica.finish(begin("Greeter/greet"), "x".repeat(900));
    }
    assertThat(replica.machine.output(first)).isEmpty();
  }

  @Test
  void stateOfAWorkflowIsDeletedWithItsOutput() {
    String run = begin("Signup/me/run");
    replica.tell(run, setState("email", "a@b"));
    replica.finish(run, "done");
    assertThat(stateOfSignup()).isEqualTo(1);
    replica.passTo(replica.time + Replica.SMALL.keyedRetentionMillis());
    assertThat(stateOfSignup()).isEqualTo(0);
  }

  @Test
  void promisesOfAWorkflowThatNeverRunsAreDeletedAfterTheRetentionTime() {
    String click = begin("Signup/me/click");
    replica.tell(click, completePromise(1, "link", "clicked"));
    replica.finish(click, "done");
    replica.passTo(replica.time + Replica.SMALL.keyedRetentionMillis() - 1);
    assertThat(replica.machine.objects().size()).isEqualTo(1);
    replica.passTo(replica.time + 1);
    assertThat(replica.machine.objects().size()).isZero();
  }

  @Test
  void promisesStayWhileTheirWorkflowRuns() {
    String click = begin("Signup/me/click");
    replica.tell(click, completePromise(1, "link", "clicked"));
    replica.finish(click, "done");
    begin("Signup/me/run");
    replica.passTo(replica.time + Replica.SMALL.keyedRetentionMillis());
    assertThat(replica.machine.output(click)).isEmpty();
    assertThat(replica.machine.objects().size()).isEqualTo(1);
  }

  @Test
  void operatorCanClearTheStateOfObjectsThatNoCallUses() {
    for (String key : List.of("a", "b")) {
      String id = begin("Counter/" + key + "/add");
      replica.tell(id, setState("s", "x"));
      replica.finish(id, "done");
    }
    String user = begin("Counter/b/add");
    assertThat(clear("Counter", "").getText())
        .isEqualTo("invocation " + user + " uses this state; wait for its end or kill it");
    assertThat(clear("Counter", "a").getStatus()).isEqualTo(Status.OK);
    assertThat(replica.machine.objects().size()).isEqualTo(1);
    replica.finish(user, "done");
    clear("Counter", "");
    assertThat(replica.machine.objects().size()).isZero();
  }

  private ServiceReply clear(String service, String key) {
    return replica.apply(
        ServiceCommand.newBuilder()
            .setClearState(ClearState.newBuilder().setService(service).setKey(key)));
  }

  @Test
  void tooManyDeploymentsAreRefused() {
    replica.register("dp_2");
    replica.register("dp_3");
    assertThat(replica.register("dp_4").getStatus()).isEqualTo(Status.BUSY);
    assertThat(replica.register("dp_3").getStatus()).isEqualTo(Status.OK);
  }

  @Test
  void limitsAreAtLeastOne() {
    assertThatThrownBy(() -> new Limits(1, 1, 1, 1, 0, 1, 1, 1, 1, 1))
        .hasMessage("maxJournalEntries is 0, but must be at least 1");
  }

  private String begin(String target) {
    String id = replica.callAndStart(target);
    return id;
  }

  /** Calls until the machine refuses a call, and returns its reply. */
  private ServiceReply fillWithCalls() {
    ServiceReply reply = ServiceReply.getDefaultInstance();
    while (reply.getStatus() == Status.OK) {
      reply = replica.apply(replica.invoke("Greeter/greet"));
    }
    assertThat(reply.getStatus()).isEqualTo(Status.BUSY);
    return reply;
  }

  private Failure failure(String id) {
    return replica.outputOf(id).getFailure();
  }

  private int stateOfSignup() {
    return Replica.startMessage(replica.start(replica.call("Signup/me/click"))).getStateMapCount();
  }
}
