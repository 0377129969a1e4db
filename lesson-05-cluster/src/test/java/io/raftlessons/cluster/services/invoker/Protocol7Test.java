package io.raftlessons.cluster.services.invoker;

import static io.raftlessons.cluster.services.machine.ServiceMessages.proposal;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static io.raftlessons.cluster.services.machine.ServiceMessages.sleep;
import static io.raftlessons.cluster.services.machine.ServiceMessages.suspension;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.services.invoker.ScriptedClient.ScriptedStream;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.ProtocolVersion;
import io.raftlessons.cluster.services.protocol.wire.AttachInvocationCommand;
import io.raftlessons.cluster.services.protocol.wire.AwaitingOn;
import io.raftlessons.cluster.services.protocol.wire.CallCommand;
import io.raftlessons.cluster.services.protocol.wire.Error;
import io.raftlessons.cluster.services.protocol.wire.Future;
import io.raftlessons.cluster.services.protocol.wire.IdempotentRequestTarget;
import io.raftlessons.cluster.services.protocol.wire.OneWayCallCommand;
import io.raftlessons.cluster.services.protocol.wire.ProposeRunCompletionAck;
import io.raftlessons.cluster.services.protocol.wire.Start;
import io.raftlessons.cluster.services.protocol.wire.TreeSuspension;
import io.raftlessons.cluster.services.protocol.wire.WorkflowTarget;
import io.raftlessons.cluster.services.wire.Handler;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what version 7 of the service protocol adds, and that version 6 ignores it. */
class Protocol7Test {
  private static final int RUN_COMPLETION = MessageType.completionOf(MessageType.RUN);
  private static final int REQUESTS_ACK = 0x8000;
  private static final ByteString ACME = ByteString.copyFromUtf8("acme");

  private InvokerFixture test = new InvokerFixture();

  @BeforeEach
  void registerVersion7() {
    test.register(ProtocolVersion.V7);
  }

  private static Frame error(Error.Behavior behavior) {
    Error.Builder error = Error.newBuilder().setCode(570).setMessage("frozen");
    return Frame.of(MessageType.ERROR, error.setBehavior(behavior).build());
  }

  private static Frame proposalWithAck(int completion, String result) {
    Frame plain = proposal(completion, result);
    return new Frame(plain.type(), REQUESTS_ACK, plain.content());
  }

  private static CallCommand.Builder call() {
    return CallCommand.newBuilder()
        .setServiceName("Mailer")
        .setHandlerName("greet")
        .setInvocationIdNotificationIdx(1)
        .setResultCompletionId(2);
  }

  /** Lets the service say these messages in a new call, and returns the stream of that call. */
  private ScriptedStream callThatSays(Frame... frames) {
    ScriptedStream stream = test.callAndAccept();
    stream.says(frames);
    test.settle();
    return stream;
  }

  @Test
  void errorThatAsksForAPauseIsNotRetried() {
    ScriptedStream stream = callThatSays(run(1), error(Error.Behavior.PAUSE));
    test.pass(ofMinutes(2));
    assertThat(test.service.streams).containsExactly(stream);
    assertThat(test.status(stream.id).getNotBefore()).isEqualTo(Long.MAX_VALUE);
    assertThat(test.status(stream.id).getLastError()).isEqualTo("frozen");
  }

  @Test
  void errorThatAsksForAFailureEndsTheCall() {
    ScriptedStream stream = callThatSays(error(Error.Behavior.FAIL));
    assertThat(test.failure(stream.id).getCode()).isEqualTo(570);
    assertThat(test.failure(stream.id).getMessage()).isEqualTo("frozen");
  }

  @Test
  void j42AttemptKeepsVersion6AlthoughItsDeploymentIsRegisteredAgain() {
    test.register(ProtocolVersion.V6);
    ScriptedStream stream = test.callAndAccept();
    test.register(ProtocolVersion.V7);
    stream.says(error(Error.Behavior.PAUSE));
    test.pass(ofSeconds(1));
    assertThat(test.service.streams).hasSize(2);
  }

  @Test
  void startHasTheIdempotencyKeyOnlyInVersion7() throws InvalidProtocolBufferException {
    test.callService("Greeter", 0, "order-7");
    assertThat(latestStart().getIdempotencyKey()).isEqualTo("order-7");
    test.call();
    assertThat(latestStart().hasIdempotencyKey()).isFalse();

    test.register(ProtocolVersion.V6);
    test.callService("Greeter", 0, "order-8");
    assertThat(latestStart().hasIdempotencyKey()).isFalse();
  }

  private Start latestStart() throws InvalidProtocolBufferException {
    return Start.parseFrom(test.service.latest().received.getFirst().content());
  }

  @Test
  void suspensionEndsWithAnyLeafOfItsTree() {
    Future.Builder inner =
        Future.newBuilder().addWaitingCompletions(2).addWaitingNamedSignals("go");
    Future.Builder tree =
        Future.newBuilder()
            .addWaitingCompletions(1)
            .addWaitingSignals(1)
            .addNestedFutures(inner.build().toByteString());
    ScriptedStream stream =
        callThatSays(
            sleep(1, test.millis() + 60_000),
            sleep(2, test.millis() + 1_000),
            Frame.of(
                MessageType.SUSPENSION, TreeSuspension.newBuilder().setAwaitingOn(tree).build()));
    assertThat(test.status(stream.id).getAwaitedList())
        .containsExactlyInAnyOrder("completion 1", "completion 2", "signal 1", "named signal go");
    test.pass(ofSeconds(2));
    assertThat(test.service.streams).hasSize(2);
  }

  @Test
  void handlerThatHasCombinedItsFuturesInALoopCanSuspend() {
    Future tree = Future.newBuilder().addWaitingCompletions(1).build();
    for (int depth = 0; depth < 5_000; depth++) {
      tree = Future.newBuilder().addNestedFutures(tree.toByteString()).build();
    }
    ScriptedStream stream =
        callThatSays(
            sleep(1, test.millis() + 60_000),
            Frame.of(
                MessageType.SUSPENSION, TreeSuspension.newBuilder().setAwaitingOn(tree).build()));
    assertThat(test.status(stream.id).getLastError()).isEmpty();
    assertThat(test.status(stream.id).getAwaitedList()).containsExactly("completion 1");
  }

  @Test
  void callThatHasSuspendedInVersion6ContinuesInVersion7() {
    test.register(ProtocolVersion.V6);
    ScriptedStream first = callThatSays(sleep(1, test.millis() + 1_000), suspension(1));
    test.register(ProtocolVersion.V7);
    test.pass(ofSeconds(2));
    test.service.latest().answers(200).says(error(Error.Behavior.FAIL));
    test.settle();
    assertThat(test.failure(first.id).getMessage()).isEqualTo("frozen");
  }

  private static Frame awaitingOn(boolean runsClosures) {
    AwaitingOn report = AwaitingOn.newBuilder().setExecutingSideEffects(runsClosures).build();
    return Frame.of(MessageType.AWAITING_ON, report);
  }

  private void allowOneAttempt() {
    test = new InvokerFixture(Handler.newBuilder().setName("greet").build(), false, 1);
    test.register(ProtocolVersion.V7);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void openClosureHoldsItsSlotUnlessTheServiceReportsThatNoneRuns(boolean runsClosures) {
    allowOneAttempt();
    ScriptedStream stream =
        callThatSays(run(1), sleep(2, test.millis() + 60_000), awaitingOn(runsClosures));
    test.call();
    test.pass(ofSeconds(1));
    assertThat(stream.requestEnded).isEqualTo(!runsClosures);
  }

  @Test
  void reportThatNoClosureRunsEndsWithTheNextResult() {
    allowOneAttempt();
    ScriptedStream stream = callThatSays(run(1), sleep(2, test.millis() + 100), awaitingOn(false));
    test.call();
    test.pass(ofSeconds(5));
    assertThat(stream.requestEnded).isFalse();
  }

  @Test
  void reportThatNoClosureRunsEndsWithTheNextMessageOfTheService() {
    allowOneAttempt();
    ScriptedStream stream = callThatSays(awaitingOn(false), run(1));
    test.call();
    test.pass(ofSeconds(5));
    assertThat(stream.requestEnded).isFalse();
  }

  @Test
  void hintsAboutWaitsNeedNeitherTheLogNorMemory() {
    ScriptedStream stream = test.callAndAccept();
    Frame hint = new Frame(MessageType.AWAITING_ON, 0, ByteString.copyFrom(new byte[1 << 20]));
    for (long sent = 0; sent < 2L * InvokerFixture.MEMORY_BYTES; sent += hint.content().size()) {
      stream.says(hint);
      test.run();
    }
    assertThat(test.proposals).isEmpty();
    assertThat(stream.unread).isZero();
    assertThat(stream.aborted).isFalse();
  }

  @Test
  void hintAboutAWaitFailsAnAttemptOfVersion6() {
    test.register(ProtocolVersion.V6);
    ScriptedStream stream = callThatSays(new Frame(MessageType.AWAITING_ON, 0, ByteString.EMPTY));
    assertThat(test.status(stream.id).getLastError()).contains("a message of type 0x0006");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5, 1_000})
  void storedResultIsAcknowledgedAndItsReplayHasTheValue(int bytesAtATime)
      throws InvalidProtocolBufferException {
    Handler handler = Handler.newBuilder().setName("greet").build();
    test = new InvokerFixture(handler, false, AttemptOptions.DEFAULTS.withPartBytes(bytesAtATime));
    test.register(ProtocolVersion.V7);
    ScriptedStream stream = callThatSays(run(300));
    ByteString bytes = proposalWithAck(300, "paid in full").toBytes();
    for (int from = 0; from < bytes.size(); from += bytesAtATime) {
      stream.says(bytes.substring(from, Math.min(from + bytesAtATime, bytes.size())));
    }
    test.run();
    assertThat(stream.typesReceived()).containsExactly(MessageType.START, MessageType.INPUT);

    test.settle();
    Frame ack = stream.received.getLast();
    assertThat(ack.type()).isEqualTo(MessageType.PROPOSE_RUN_COMPLETION_ACK);
    assertThat(ProposeRunCompletionAck.parseFrom(ack.content()).getCompletionId()).isEqualTo(300);

    test.loseLeadership();
    test.lead(2);
    assertThat(test.service.latest().typesReceived()).endsWith(RUN_COMPLETION);
  }

  @Test
  void resultIsSentBackUnlessItsProposalRequestsAnAcknowledgement() {
    ScriptedStream stream =
        callThatSays(run(1), run(2), proposal(2, "shipped"), proposalWithAck(1, "paid"));
    assertThat(stream.typesReceived())
        .endsWith(RUN_COMPLETION, MessageType.PROPOSE_RUN_COMPLETION_ACK);
  }

  static Stream<Frame> commandsWithAScopeOrALimitKey() {
    OneWayCallCommand send =
        OneWayCallCommand.newBuilder().setServiceName("Mailer").setHandlerName("greet").build();
    AttachInvocationCommand attach = AttachInvocationCommand.getDefaultInstance();
    return Stream.of(
        Frame.of(MessageType.CALL, call().setScope(ACME).build()),
        Frame.of(MessageType.CALL, call().setLimitKey(ACME).build()),
        Frame.of(MessageType.ONE_WAY_CALL, send.toBuilder().setScope(ACME).build()),
        Frame.of(MessageType.ONE_WAY_CALL, send.toBuilder().setLimitKey(ACME).build()),
        Frame.of(
            MessageType.ATTACH_INVOCATION,
            attach.toBuilder()
                .setWorkflowTarget(WorkflowTarget.newBuilder().setScope(ACME))
                .build()),
        Frame.of(
            MessageType.GET_INVOCATION_OUTPUT,
            attach.toBuilder()
                .setIdempotentRequestTarget(IdempotentRequestTarget.newBuilder().setScope(ACME))
                .build()));
  }

  @ParameterizedTest
  @MethodSource("commandsWithAScopeOrALimitKey")
  void j43CommandWithAScopeOrALimitKeyEndsItsCallWithoutAnEffect(Frame command) {
    ScriptedStream stream = callThatSays(command);
    assertThat(test.service.streams).containsExactly(stream);
    assertThat(test.failure(stream.id).getCode()).isEqualTo(400);
    assertThat(test.failure(stream.id).getMessage()).contains("neither scopes nor limit keys");
  }

  @Test
  void callWithoutAScopeStartsItsCallee() {
    ScriptedStream stream = callThatSays(Frame.of(MessageType.CALL, call().build()));
    assertThat(test.status(stream.id).getStatus()).isEqualTo(InvocationState.Status.READY);
    assertThat(test.service.streams).hasSize(2);
  }

  @Test
  void serviceThatRefusesTheChosenVersionIsToBeRegisteredAgain() {
    String id = test.call();
    test.service.latest().answers(415);
    test.settle();
    assertThat(test.status(id).getLastError()).contains("no longer speaks version 7", "force");
  }
}
