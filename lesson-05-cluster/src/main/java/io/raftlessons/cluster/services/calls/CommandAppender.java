package io.raftlessons.cluster.services.calls;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.cluster.group.Group;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.services.ServiceCallException;
import io.raftlessons.cluster.services.ServiceCommands;
import io.raftlessons.cluster.services.wire.Control;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.Reasons;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Appends a command to a log, and repeats it until the state machine replies. Thread-safe. */
final class CommandAppender {
  /** The pause before a retry, which keeps the loop from spinning. */
  static final long PAUSE_NANOS = 50_000_000;

  private final EventLoop loop;
  private final List<Group> groups;
  private final BooleanSupplier isClosed;

  /**
   * @param groups the Raft group, followed by the partitions
   * @param isClosed says whether the node is stopping; called on the loop
   */
  CommandAppender(EventLoop loop, List<Group> groups, BooleanSupplier isClosed) {
    this.loop = loop;
    this.groups = List.copyOf(groups);
    this.isClosed = isClosed;
  }

  /**
   * Returns the reply to a command, which may be a refusal. The future completes on the loop, and
   * fails with a {@link ServiceCallException} after a timeout or if the leader is overloaded.
   */
  CompletableFuture<ServiceReply> append(Place place, ServiceCommand command, long timeoutNanos) {
    Append append = new Append(groups.get(place.number()), command);
    loop.execute(() -> append.start(timeoutNanos));
    return append.answer;
  }

  private final class Append {
    final CompletableFuture<ServiceReply> answer = new CompletableFuture<>();
    private final Group group;
    private final ServiceCommand command;
    private byte[] bytes;

    /** The time after which no attempt starts, by the clock of the loop. */
    private long deadline;

    /** Whether an earlier attempt may have been appended. */
    private boolean perhapsAppended;

    /** The reason of the latest attempt's refusal for overload; null after any other failure. */
    private @Nullable String overload;

    Append(Group group, ServiceCommand command) {
      this.group = group;
      this.command = command;
      bytes = ServiceCommands.encode(command);
      // All partitions get these commands, so a refusal of one does not show that nothing was done.
      perhapsAppended = command.hasClearState() || command.hasClearFinished();
    }

    void start(long timeoutNanos) {
      deadline = loop.now() + timeoutNanos;
      attempt();
    }

    private void attempt() {
      long left = deadline - loop.now();
      if (isClosed.getAsBoolean()) {
        failInDoubt("the node is stopping");
      } else if (left > 0) {
        group
            .append(bytes, left)
            .whenComplete(
                (reply, failure) ->
                    loop.execute(reply != null ? () -> replied(reply) : () -> failed(failure)));
      } else if (overload != null) {
        refuse(overload);
      } else {
        failInDoubt("the cluster did not answer in time");
      }
    }

    private void failed(Throwable failure) {
      if (!(CallException.causeOf(failure) instanceof CallException known)) {
        answer.completeExceptionally(failure);
        return;
      }
      perhapsAppended |= known.outcome() == Outcome.PERHAPS_DONE;
      if (perhapsAppended && command.hasSignal()) {
        ServiceCommand.Builder retry = command.toBuilder();
        retry.getSignalBuilder().setIsRetry(true);
        bytes = ServiceCommands.encode(retry.build());
      }
      overload = known.outcome() == Outcome.OVERLOADED ? Reasons.of(known) : null;
      // A further part of an input waits for its turn, or the stored parts would be wasted.
      if (overload != null && !command.hasInputPart()) {
        refuse(overload);
      } else {
        loop.schedule(PAUSE_NANOS, this::attempt);
      }
    }

    private void replied(byte[] serialized) {
      ServiceReply reply;
      try {
        reply = ServiceReply.parseFrom(serialized);
      } catch (InvalidProtocolBufferException e) {
        answer.completeExceptionally(e);
        return;
      }
      Status status = reply.getStatus();
      if (status == Status.NOT_BEGUN) {
        loop.schedule(PAUSE_NANOS, this::attempt);
      } else if (perhapsAppended && (status == Status.BUSY || status == Status.FULL)) {
        failInDoubt(reply.getText()); // The earlier attempt may have found room.
      } else if (perhapsAppended && status == Status.NOT_FOUND && isDeletion()) {
        // The earlier attempt may have deleted the target, and the target is gone in any case.
        answer.complete(ServiceReply.newBuilder().setId(command.getControl().getId()).build());
      } else {
        answer.complete(reply);
      }
    }

    private boolean isDeletion() {
      return command.hasRemoveDeployment()
          || command.getControl().getAction() == Control.Action.PURGE;
    }

    private void refuse(String reason) {
      if (perhapsAppended) {
        failInDoubt(reason);
      } else {
        answer.completeExceptionally(new ServiceCallException(429, reason + "; it was not done"));
      }
    }

    private void failInDoubt(String reason) {
      answer.completeExceptionally(
          new ServiceCallException(503, reason + "; the call may have been accepted"));
    }
  }
}
