package io.raftlessons.cluster.services.machine;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.AttachInvocationCommand;
import io.raftlessons.cluster.services.protocol.wire.CallCommand;
import io.raftlessons.cluster.services.protocol.wire.Future;
import io.raftlessons.cluster.services.protocol.wire.OneWayCallCommand;
import io.raftlessons.cluster.services.protocol.wire.Suspension;
import io.raftlessons.cluster.services.protocol.wire.TreeSuspension;
import java.util.ArrayDeque;
import java.util.Deque;

/** Reads the messages of a service that version 7 of the service protocol has changed. */
final class Protocol7 {
  private Protocol7() {}

  /**
   * Returns a suspension that ends with any leaf of the service's tree. If the handler needs more
   * than that leaf, it suspends again, as in version 6.
   */
  static Suspension suspension(ByteString content) throws InvalidProtocolBufferException {
    Suspension.Builder leaves = Suspension.newBuilder();
    // A queue instead of recursion, because the tree can be deeper than the stack of a thread.
    Deque<Future> futures = new ArrayDeque<>();
    futures.add(TreeSuspension.parseFrom(content).getAwaitingOn());
    while (!futures.isEmpty()) {
      Future future = futures.remove();
      leaves
          .addAllWaitingCompletions(future.getWaitingCompletionsList())
          .addAllWaitingSignals(future.getWaitingSignalsList())
          .addAllWaitingNamedSignals(future.getWaitingNamedSignalsList());
      for (ByteString nested : future.getNestedFuturesList()) {
        futures.add(Future.parser().parseFrom(uncopied(nested)));
      }
    }
    return leaves.build();
  }

  /**
   * Refuses a command with a scope or a limit key. Without its scope, the command would reach the
   * state or the output of another call.
   */
  static void refuseScope(Frame command)
      throws RefusedCommandException, InvalidProtocolBufferException {
    if (hasScopeOrLimitKey(command)) {
      throw RefusedCommandException.terminal(
          400,
          "this server supports neither scopes nor limit keys. Remove them from the handler's command "
              + MessageType.nameOf(command.type()));
    }
  }

  private static boolean hasScopeOrLimitKey(Frame command) throws InvalidProtocolBufferException {
    return switch (command.type()) {
      case MessageType.CALL -> {
        CallCommand call = CallCommand.parser().parseFrom(uncopied(command.content()));
        yield !call.getScope().isEmpty() || !call.getLimitKey().isEmpty();
      }
      case MessageType.ONE_WAY_CALL -> {
        OneWayCallCommand send = OneWayCallCommand.parser().parseFrom(uncopied(command.content()));
        yield !send.getScope().isEmpty() || !send.getLimitKey().isEmpty();
      }
      case MessageType.ATTACH_INVOCATION, MessageType.GET_INVOCATION_OUTPUT -> {
        AttachInvocationCommand attach = AttachInvocationCommand.parseFrom(command.content());
        yield !attach.getWorkflowTarget().getScope().isEmpty()
            || !attach.getIdempotentRequestTarget().getScope().isEmpty();
      }
      default -> false;
    };
  }

  private static CodedInputStream uncopied(ByteString message) {
    CodedInputStream in = message.newCodedInput();
    in.enableAliasing(true); // A callee's input or a nested tree may have many megabytes.
    return in;
  }
}
