package io.raftlessons.cluster.services.machine;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.AttachInvocationCommand;
import io.raftlessons.cluster.services.protocol.wire.CallCommand;
import io.raftlessons.cluster.services.protocol.wire.CompletePromiseCommand;
import io.raftlessons.cluster.services.protocol.wire.End;
import io.raftlessons.cluster.services.protocol.wire.Error;
import io.raftlessons.cluster.services.protocol.wire.GetPromiseCommand;
import io.raftlessons.cluster.services.protocol.wire.OneWayCallCommand;
import io.raftlessons.cluster.services.protocol.wire.OutputCommand;
import io.raftlessons.cluster.services.protocol.wire.ProposeRunCompletion;
import io.raftlessons.cluster.services.protocol.wire.RunCommand;
import io.raftlessons.cluster.services.protocol.wire.SetStateCommand;
import io.raftlessons.cluster.services.protocol.wire.Signal;
import io.raftlessons.cluster.services.protocol.wire.SleepCommand;
import io.raftlessons.cluster.services.protocol.wire.Suspension;
import io.raftlessons.cluster.services.protocol.wire.Value;
import io.raftlessons.cluster.services.protocol.wire.Void;
import java.util.List;

/** Builds the messages that services send. */
public final class ServiceMessages {
  public static final Frame END = Frame.of(MessageType.END, End.getDefaultInstance());

  /** The signal that cancels an invocation. */
  public static final Signal CANCEL =
      Signal.newBuilder().setIdx(1).setVoid(Void.getDefaultInstance()).build();

  private ServiceMessages() {}

  static Value value(String content) {
    return Value.newBuilder().setContent(ByteString.copyFromUtf8(content)).build();
  }

  public static Frame output(String content) {
    return Frame.of(
        MessageType.OUTPUT, OutputCommand.newBuilder().setValue(value(content)).build());
  }

  public static Frame error(String message) {
    return Frame.of(MessageType.ERROR, Error.newBuilder().setCode(500).setMessage(message).build());
  }

  /** Suspends until one of these completions arrives, or a cancellation. */
  public static Frame suspension(Integer... completions) {
    return Frame.of(
        MessageType.SUSPENSION,
        Suspension.newBuilder()
            .addAllWaitingCompletions(List.of(completions))
            .addWaitingSignals(1)
            .build());
  }

  public static Frame setState(String key, String value) {
    return Frame.of(
        MessageType.SET_STATE,
        SetStateCommand.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(value(value))
            .build());
  }

  public static Frame run(int completion) {
    return Frame.of(
        MessageType.RUN, RunCommand.newBuilder().setResultCompletionId(completion).build());
  }

  /** Proposes the result of a closure. */
  public static Frame proposal(int completion, String result) {
    return Frame.of(
        MessageType.PROPOSE_RUN_COMPLETION,
        ProposeRunCompletion.newBuilder()
            .setResultCompletionId(completion)
            .setValue(ByteString.copyFromUtf8(result))
            .build());
  }

  public static Frame sleep(int completion, long wakeUpTime) {
    return Frame.of(
        MessageType.SLEEP,
        SleepCommand.newBuilder()
            .setResultCompletionId(completion)
            .setWakeUpTime(wakeUpTime)
            .build());
  }

  /** Calls a handler such as {@code Counter/visits/add}. The id of the callee is completion + 1. */
  public static Frame call(int completion, String target) {
    String[] parts = target.split("/");
    return Frame.of(
        MessageType.CALL,
        CallCommand.newBuilder()
            .setServiceName(parts[0])
            .setKey(parts.length == 3 ? parts[1] : "")
            .setHandlerName(parts[parts.length - 1])
            .setResultCompletionId(completion)
            .setInvocationIdNotificationIdx(completion + 1)
            .build());
  }

  static Frame send(int completion, String target, long invokeTime) {
    String[] parts = target.split("/");
    return Frame.of(
        MessageType.ONE_WAY_CALL,
        OneWayCallCommand.newBuilder()
            .setServiceName(parts[0])
            .setKey(parts.length == 3 ? parts[1] : "")
            .setHandlerName(parts[parts.length - 1])
            .setInvokeTime(invokeTime)
            .setInvocationIdNotificationIdx(completion)
            .build());
  }

  static Frame attach(int completion, String invocation) {
    return Frame.of(
        MessageType.ATTACH_INVOCATION,
        AttachInvocationCommand.newBuilder()
            .setInvocationId(invocation)
            .setResultCompletionId(completion)
            .build());
  }

  static Frame getPromise(int completion, String name) {
    return Frame.of(
        MessageType.GET_PROMISE,
        GetPromiseCommand.newBuilder().setKey(name).setResultCompletionId(completion).build());
  }

  public static Frame completePromise(int completion, String name, String result) {
    return Frame.of(
        MessageType.COMPLETE_PROMISE,
        CompletePromiseCommand.newBuilder()
            .setKey(name)
            .setCompletionValue(value(result))
            .setResultCompletionId(completion)
            .build());
  }
}
