package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.attach;
import static io.raftlessons.cluster.services.machine.ServiceMessages.call;
import static io.raftlessons.cluster.services.machine.ServiceMessages.completePromise;
import static io.raftlessons.cluster.services.machine.ServiceMessages.getPromise;
import static io.raftlessons.cluster.services.machine.ServiceMessages.send;
import static io.raftlessons.cluster.services.machine.ServiceMessages.suspension;
import static io.raftlessons.cluster.services.machine.ServiceMessages.value;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.course.Expectations.expectAtLeast;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.services.AttemptStart;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.CallCommand;
import io.raftlessons.cluster.services.protocol.wire.CompleteAwakeableCommand;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.protocol.wire.GetInvocationOutputCommand;
import io.raftlessons.cluster.services.protocol.wire.PeekPromiseCommand;
import io.raftlessons.cluster.services.protocol.wire.SendSignalCommand;
import io.raftlessons.cluster.services.protocol.wire.Signal;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.course.Section;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallCommandsTest {
  private final Replica replica = new Replica();

  @Points(value = 4, section = Section.SCENARIOS)
  @Exercise("5.6")
  @Rule("JN-4")
  @Bugs("J04-wake")
  @Test
  void callerContinuesWithTheOutputOfTheCallee() {
    String caller = replica.begin("Greeter/relay");
    replica.tell(caller, call(1, "Greeter/greet"));
    String callee = replica.takeReady().get(0);
    replica.tell(caller, suspension(1));

    replica.start(callee);
    replica.finish(callee, "Hello");
    String situation = "A handler was suspended until its call ends, and the call has ended.";
    expect(
        situation, "The list of invocations that continue", replica.takeReady(), List.of(caller));
    List<Frame> journal = Replica.frames(replica.start(caller));
    expectAtLeast(situation, "The length of the caller's journal", journal.size(), 5);
    expect(
        situation,
        "The id of the callee in that journal",
        completion(journal.get(3)).getInvocationId(),
        callee);
    expect(
        situation,
        "The result in that journal",
        completion(journal.get(4)).getValue(),
        value("Hello"));
  }

  @Test
  void callerGetsTheTerminalErrorOfTheCallee() {
    String caller = replica.begin("Greeter/relay");
    replica.tell(caller, call(1, "Greeter/greet"));
    String callee = replica.takeReady().get(0);
    replica.kill(callee);
    List<Frame> notified = replica.takeNotified(caller);
    assertThat(completion(notified.get(0)).getFailure().getMessage()).isEqualTo("killed");
  }

  @Test
  void killEndsCalleesButNotMessages() {
    String caller = replica.begin("Greeter/relay");
    replica.tell(caller, call(1, "Greeter/relay"));
    String callee = replica.takeReady().get(0);
    replica.start(callee);
    replica.tell(callee, call(1, "Counter/a/add"));
    String indirect = replica.takeReady().get(0);
    replica.tell(caller, send(3, "Greeter/greet", 0));
    String message = replica.takeReady().get(0);

    replica.kill(caller);
    assertThat(replica.machine.invocations(Integer.MAX_VALUE))
        .extracting(Invocation::id)
        .containsExactly(message);
    assertThat(replica.outputOf(indirect).getFailure().getMessage()).isEqualTo("killed");
  }

  @Test
  void messageWithADelayBeginsLater() {
    String caller = replica.begin("Greeter/relay");
    replica.tell(caller, send(1, "Greeter/greet", replica.time + 500));
    assertThat(replica.takeReady()).isEmpty();
    replica.passTo(replica.nextDue);
    assertThat(replica.takeReady()).hasSize(1);
  }

  @Test
  void callOfAnUnknownServiceIsRepeatedUntilItIsRegistered() {
    String caller = replica.begin("Greeter/relay");
    assertThat(replica.tell(caller, call(1, "Later/add")).getText())
        .isEqualTo("no registered service has the handler Later/add");
    assertThat(replica.statusOf(caller).getLastError()).contains("Later/add");
    assertThat(replica.journalSize(caller)).isEqualTo(1);
    replica.passTo(replica.nextDue);
    assertThat(replica.takeReady()).containsExactly(caller);
  }

  @Test
  void callsWithOneIdempotencyKeyShareAnInvocation() {
    Invoke options = Invoke.newBuilder().setIdempotencyKey("order 7").build();
    String fromClient = replica.apply(replica.invoke("Greeter/greet", options)).getId();
    assertThat(replica.apply(replica.invoke("Greeter/greet", options)).getId())
        .isEqualTo(fromClient);
    assertThat(replica.machine.find("Greeter", "", "greet", "order 7")).contains(fromClient);

    String caller = replica.begin("Greeter/relay");
    Frame call =
        Frame.of(
            MessageType.CALL,
            CallCommand.newBuilder()
                .setServiceName("Greeter")
                .setHandlerName("greet")
                .setIdempotencyKey("order 7")
                .setResultCompletionId(1)
                .setInvocationIdNotificationIdx(2)
                .build());
    replica.tell(caller, call);
    replica.start(fromClient);
    replica.events.clear();
    replica.finish(fromClient, "Hello");
    assertThat(completion(replica.takeNotified(caller).get(0)).getValue())
        .isEqualTo(value("Hello"));
  }

  @Test
  void attachWaitsForTheOutput() {
    String other = replica.begin("Greeter/greet");
    String waiting = replica.begin("Greeter/relay");
    replica.tell(waiting, attach(1, other));
    assertThat(replica.takeNotified(waiting)).isEmpty();
    replica.finish(other, "Hello");
    assertThat(completion(replica.takeNotified(waiting).get(0)).getValue())
        .isEqualTo(value("Hello"));

    replica.tell(waiting, attach(2, other), attach(3, "inv_unknown"));
    List<Frame> notified = replica.takeNotified(waiting);
    assertThat(completion(notified.get(0)).getValue()).isEqualTo(value("Hello"));
    assertThat(completion(notified.get(1)).getFailure().getCode()).isEqualTo(404);
  }

  @Test
  void outputOfARunningInvocationIsVoid() {
    String other = replica.begin("Greeter/greet");
    String asking = replica.begin("Greeter/relay");
    replica.tell(asking, getOutput(1, other));
    assertThat(completion(replica.takeNotified(asking).get(0)).hasVoid()).isTrue();
    replica.finish(other, "Hello");
    replica.events.clear();
    replica.tell(asking, getOutput(2, other));
    assertThat(completion(replica.takeNotified(asking).get(0)).getValue())
        .isEqualTo(value("Hello"));
  }

  @Test
  void awakeableIsCompletedOnceByItsId() {
    String waiting = replica.call("Greeter/approval");
    AttemptStart start = replica.start(waiting);
    // This is how the SDKs make the id.
    ByteBuffer id = ByteBuffer.allocate(20);
    id.put(Replica.startMessage(start).getId().toByteArray()).putInt(17);
    String text = "sign_1" + Base64.getUrlEncoder().withoutPadding().encodeToString(id.array());
    replica.events.clear();

    String other = replica.begin("Greeter/greet");
    replica.tell(other, completeAwakeable(text, "yes"), completeAwakeable(text, "no"));
    List<Frame> notified = replica.takeNotified(waiting);
    assertThat(notified).hasSize(1);
    Signal signal = Replica.parse(Signal.getDefaultInstance(), notified.get(0).content());
    assertThat(signal.getIdx()).isEqualTo(17);
    assertThat(signal.getValue()).isEqualTo(value("yes"));
  }

  @Test
  void wrongAwakeableIdEndsTheInvocation() {
    String id = replica.begin("Greeter/greet");
    replica.tell(id, completeAwakeable("sign_1abc", "yes"));
    assertThat(replica.outputOf(id).getFailure().getMessage())
        .isEqualTo("\"sign_1abc\" is not an awakeable id");
  }

  @Test
  void namedSignalReachesTheOtherInvocation() {
    String waiting = replica.begin("Greeter/greet");
    String other = replica.begin("Greeter/greet");
    replica.tell(
        other,
        Frame.of(
            MessageType.SEND_SIGNAL,
            SendSignalCommand.newBuilder()
                .setTargetInvocationId(waiting)
                .setSignalName("go")
                .setValue(value("now"))
                .build()));
    Frame notified = replica.takeNotified(waiting).get(0);
    assertThat(Replica.parse(Signal.getDefaultInstance(), notified.content()))
        .isEqualTo(Signal.newBuilder().setName("go").setValue(value("now")).build());
  }

  @Test
  void promiseHasOneResultForAllHandlersOfAWorkflow() {
    String run = replica.begin("Signup/me/run");
    replica.tell(run, peekPromise(1, "link"), getPromise(2, "link"));
    assertThat(completion(replica.takeNotified(run).get(0)).hasVoid()).isTrue();

    String click = replica.begin("Signup/me/click");
    replica.tell(click, completePromise(1, "link", "first"));
    assertThat(completion(replica.takeNotified(run).get(0)).getValue()).isEqualTo(value("first"));
    replica.tell(click, completePromise(2, "link", "second"));
    assertThat(completion(replica.takeNotified(click).get(0)).getFailure().getMessage())
        .isEqualTo("the promise link was already completed");
    replica.tell(run, peekPromise(3, "link"));
    assertThat(completion(replica.takeNotified(run).get(0)).getValue()).isEqualTo(value("first"));
  }

  @Test
  void workflowRunsOnceForEachKey() {
    String run = replica.call("Signup/me/run");
    assertThat(replica.apply(replica.invoke("Signup/me/run")).getId()).isEqualTo(run);
    assertThat(replica.call("Signup/you/run")).isNotEqualTo(run);
    assertThat(replica.machine.find("Signup", "me", "", "")).contains(run);
  }

  @Test
  void handlerThatStartsAWorkflowAgainGetsError409AndNoOutputOfTheFirstCall() {
    String run = replica.call("Signup/me/run");
    String caller = replica.begin("Greeter/relay");
    replica.tell(caller, call(1, "Signup/me/run"));
    List<Frame> notified = replica.takeNotified(caller);
    assertThat(completion(notified.get(0)).getInvocationId()).isEqualTo(run);
    assertThat(completion(notified.get(1)).getFailure().getCode()).isEqualTo(409);

    replica.start(run);
    replica.finish(run, "welcome Ann");
    assertThat(replica.takeNotified(caller)).isEmpty();
    replica.tell(caller, call(3, "Signup/me/run"));
    assertThat(completion(replica.takeNotified(caller).get(1)).getFailure().getCode())
        .isEqualTo(409);
  }

  private static Frame getOutput(int completion, String invocation) {
    return Frame.of(
        MessageType.GET_INVOCATION_OUTPUT,
        GetInvocationOutputCommand.newBuilder()
            .setInvocationId(invocation)
            .setResultCompletionId(completion)
            .build());
  }

  private static Frame completeAwakeable(String id, String result) {
    return Frame.of(
        MessageType.COMPLETE_AWAKEABLE,
        CompleteAwakeableCommand.newBuilder().setAwakeableId(id).setValue(value(result)).build());
  }

  private static Frame peekPromise(int completion, String name) {
    return Frame.of(
        MessageType.PEEK_PROMISE,
        PeekPromiseCommand.newBuilder().setKey(name).setResultCompletionId(completion).build());
  }

  private static Completion completion(Frame frame) {
    return Replica.parse(Completion.getDefaultInstance(), frame.content());
  }
}
