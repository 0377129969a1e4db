package io.raftlessons.cluster.services.machine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.idempotency.Refusals;
import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.services.machine.Allowance.Use;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.protocol.wire.Signal;
import io.raftlessons.cluster.services.wire.ClearFinished;
import io.raftlessons.cluster.services.wire.ClearState;
import io.raftlessons.cluster.services.wire.Control;
import io.raftlessons.cluster.services.wire.Control.Action;
import io.raftlessons.cluster.services.wire.SendSignal;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import io.raftlessons.replication.keyvalue.PersistentMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Applies the commands with which operators and clients signal, kill, pause, resume or purge
 * invocations, and clear state.
 */
final class ControlCommands {
  private final Limits limits;
  private final Deployments deployments;
  private final VirtualObjects objects;
  private final Invocations invocations;

  ControlCommands(
      Limits limits, Deployments deployments, VirtualObjects objects, Invocations invocations) {
    this.limits = limits;
    this.deployments = deployments;
    this.objects = objects;
    this.invocations = invocations;
  }

  ServiceReply signal(SendSignal command) {
    Signal signal;
    try {
      signal = Signal.parseFrom(command.getSignal());
    } catch (InvalidProtocolBufferException e) {
      return Replies.invalid("the signal cannot be read");
    }
    Invocation invocation = invocations.table().running(command.getId());
    if (invocation == null) {
      return endedOrUnknown(command.getId());
    }
    // A second cancellation would interrupt the steps with which the handler cleans up.
    if (command.getIsRetry()
        && invocations.rules().has(Rule.RETRIED_SIGNAL_COUNTS_ONCE)
        && invocation.journal().has(NotificationId.of(signal))) {
      return Replies.invocation(command.getId(), false);
    }
    if (invocation.journal().size() >= limits.maxJournalEntries()) {
      return Replies.refused(
          Status.BUSY,
          String.format(
              Locale.ROOT,
              "the journal of %s is full: it has %d entries, and the limit is %d. Kill the call, and divide its work among several calls",
              command.getId(),
              invocation.journal().size(),
              limits.maxJournalEntries()));
    }
    JournalRoom journals = invocations.table().journals();
    int bytes = command.getSignal().size();
    boolean isFirstCancel =
        NotificationId.of(signal).equals(NotificationId.CANCEL)
            && !invocation.journal().has(NotificationId.CANCEL);
    Use use = isFirstCancel ? Use.CANCEL : Use.SIGNAL;
    boolean fits =
        invocations.rules().has(Rule.ALLOWANCE)
            ? journals.admitsClientSignal(bytes)
                || invocations.table().allowance().opensFor(use, invocation, bytes, bytes)
            : journals.withoutAllowance().admitsSignal(bytes, invocations.rules());
    if (!fits) {
      return Replies.refused(Status.BUSY, journals.full());
    }
    invocations.signal(command.getId(), signal);
    return Replies.invocation(command.getId(), false);
  }

  ServiceReply kill(String id) {
    if (invocations.table().running(id) == null) {
      return endedOrUnknown(id);
    }
    invocations.kill(id);
    return Replies.invocation(id, false);
  }

  ServiceReply clear(ClearState command, Consumer<ObjectId> remove) {
    List<ObjectId> cleared = new ArrayList<>();
    for (PersistentMap.Entry<ObjectId, VirtualObject> entry : objects.view()) {
      ObjectId id = entry.key();
      if (id.service().equals(command.getService())
          && (command.getKey().isEmpty() || id.key().equals(command.getKey()))) {
        String user = invocations.userOf(id);
        if (user != null) {
          return conflict(user + " uses this state; wait for its end or kill it");
        }
        cleared.add(id);
      }
    }
    cleared.forEach(remove);
    return Replies.OK;
  }

  ServiceReply clearFinished(ClearFinished command) {
    if (!invocations.rules().has(Rule.CLEARS_FINISHED_WORKFLOWS)) {
      return Replies.refused(
          Status.CONFLICT, "this command needs version 0.21 on all members; upgrade them first");
    }
    objects.removeFinished(command.getService());
    return Replies.OK;
  }

  ServiceReply control(Control command) {
    String id = command.getId();
    Invocation running = invocations.table().running(id);
    if (!invocations.rules().has(Rule.OPERATOR_CONTROLS_CALLS)) {
      return Replies.refused(Status.BUSY, "the cluster is being upgraded; try again in a moment");
    }
    if (running == null && !invocations.table().hasEnded(id)) {
      return endedOrUnknown(id);
    }
    if (command.getAction() == Action.PURGE) {
      if (running != null) {
        return conflict(id + " has not ended; cancel or kill it first");
      }
      invocations.retention().purge(id);
    } else if (running == null) {
      return conflict(id + " has ended");
    } else if (!running.hasBegun()) {
      return conflict(id + " has not begun");
    } else if (command.getAction() == Action.RESUME) {
      return resume(running, command.getDeployment());
    } else {
      invocations.pause(running);
    }
    return Replies.invocation(id, false);
  }

  private static ServiceReply conflict(String problem) {
    return Replies.refused(Status.CONFLICT, "invocation " + problem);
  }

  private ServiceReply resume(Invocation invocation, String wanted) {
    InvocationState state = invocation.state();
    String deployment =
        switch (wanted) {
          case "" -> state.getDeployment();
          case "latest" -> deployments.latest(state.getService(), state.getDeployment());
          default -> wanted;
        };
    if (deployments.find(deployment, state.getService(), state.getHandler()).isEmpty()) {
      return Replies.refused(
          Status.NOT_FOUND,
          "deployment %s does not have the handler %s/%s"
              .formatted(deployment, state.getService(), state.getHandler()));
    }
    if (!invocation.canRun(invocations.time()) || !deployment.equals(state.getDeployment())) {
      invocations.resume(invocation, deployment);
    }
    return Replies.invocation(invocation.id(), false);
  }

  /** A repeated command finds that the invocation has ended. That is no error. */
  ServiceReply endedOrUnknown(String id) {
    if (invocations.table().hasEnded(id)) {
      return Replies.invocation(id, false);
    }
    return invocations.table().evicted().mayLack(id)
        ? Replies.refused(Status.GONE, Refusals.MAY_BE_EVICTED)
        : Replies.refused(Status.NOT_FOUND, "invocation " + id + " is unknown");
  }
}
