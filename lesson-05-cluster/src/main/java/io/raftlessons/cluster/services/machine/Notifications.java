package io.raftlessons.cluster.services.machine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.services.machine.wire.Waiter;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.protocol.wire.Failure;
import io.raftlessons.cluster.services.protocol.wire.OutputCommand;
import io.raftlessons.cluster.services.protocol.wire.ProposeRunCompletion;
import io.raftlessons.cluster.services.protocol.wire.Value;
import io.raftlessons.cluster.services.protocol.wire.Void;
import io.raftlessons.runtime.Reasons;

/** Builds the messages by which the machine tells services about results. */
final class Notifications {
  /** The result of a command that has no value. */
  static final Completion VOID = Completion.newBuilder().setVoid(Void.getDefaultInstance()).build();

  private Notifications() {}

  /** Returns the notification that gives a waiter its result. */
  static Frame completion(Waiter waiter, Completion result) {
    int type = waiter.getType();
    return Frame.of(
        MessageType.isCommand(type) ? MessageType.completionOf(type) : type,
        result.toBuilder().setCompletionId(waiter.getCompletion()).build());
  }

  static Completion failure(int code, String message) {
    return failure(Failure.newBuilder().setCode(code).setMessage(message).build());
  }

  static Completion failure(Failure failure) {
    return Completion.newBuilder().setFailure(failure).build();
  }

  static Completion value(Value value) {
    return Completion.newBuilder().setValue(value).build();
  }

  /** Returns the result of a closure, as its service has proposed it. */
  static Completion result(ProposeRunCompletion proposal) {
    return proposal.hasFailure()
        ? failure(proposal.getFailure())
        : value(Value.newBuilder().setContent(proposal.getValue()).build());
  }

  /** Returns the output of an invocation as the result of a call. */
  static Completion result(ByteString output) {
    OutputCommand parsed;
    try {
      parsed = OutputCommand.parseFrom(output);
    } catch (InvalidProtocolBufferException e) {
      // Only the first version with services has stored such outputs.
      return failure(500, "the output of the call cannot be read: " + Reasons.of(e));
    }
    return parsed.hasFailure() ? failure(parsed.getFailure()) : value(parsed.getValue());
  }

  /** Returns the output of an invocation that this server ends with a terminal error. */
  static ByteString failedOutput(int code, String message) {
    return OutputCommand.newBuilder()
        .setFailure(Failure.newBuilder().setCode(code).setMessage(message))
        .build()
        .toByteString();
  }
}
