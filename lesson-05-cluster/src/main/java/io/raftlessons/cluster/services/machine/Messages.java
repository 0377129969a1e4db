package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.idempotency.Refusals;
import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.services.ServiceEvent;
import io.raftlessons.cluster.services.machine.wire.EndedInvocation;
import io.raftlessons.cluster.services.machine.wire.Message;
import io.raftlessons.cluster.services.machine.wire.Waiter;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.AttachInvocationCommand;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries the messages between invocations: calls, results, signals, attaches and kills. Within a
 * partition, a message takes effect at once. A message for another partition goes into an outbox,
 * and takes effect in the same way when that partition receives it.
 */
final class Messages {
  private final Invocations invocations;
  private final InvocationTable table;
  private final Consumer<ServiceEvent> events;
  private final Placement placement;
  private final Place place;
  private final Outboxes outboxes;

  Messages(Invocations invocations, Consumer<ServiceEvent> events, MachineState state) {
    this.invocations = invocations;
    this.events = events;
    table = invocations.table();
    placement = state.placement();
    place = state.place();
    outboxes = new Outboxes(state.channels());
  }

  Outboxes outboxes() {
    return outboxes;
  }

  /** Returns whether an invocation lives in this machine, if it exists. */
  boolean isHere(String id) {
    return isHere(placement.of(id));
  }

  private boolean isHere(int partition) {
    return !placement.isDivided() || Place.of(partition).equals(place);
  }

  /** Returns the call with the id that its invocation gets. */
  Invoke placed(Invoke call) {
    return placement.placed(call);
  }

  /** Sends a message to the partition of the invocation that it is for. */
  void send(Message.Builder builder) {
    Message message = builder.setUsesAllowance(table.allowance().isOpen()).build();
    int partition = partitionOf(message);
    if (isHere(partition)) {
      deliver(message);
    } else {
      outboxes.add(Place.of(partition), message);
      events.accept(new ServiceEvent.Sent());
    }
  }

  void sendResult(Waiter waiter, Completion result) {
    send(Message.newBuilder().setWaiter(waiter).setResult(result));
  }

  private int partitionOf(Message message) {
    return switch (message.getKindCase()) {
      case CALL -> placement.of(message.getCall().getId());
      case ATTACH -> partitionOf(message.getAttach());
      case DETACH -> partitionOf(message.getDetach());
      case RESULT -> placement.of(message.getWaiter().getInvocation());
      case SIGNAL, KILL -> placement.of(message.getInvocation());
      case DEPLOYMENT, REMOVED_DEPLOYMENT, KIND_NOT_SET ->
          throw new IllegalArgumentException("only the Raft group sends " + message);
    };
  }

  /**
   * Carries out a message for this machine. It cannot be refused, because its sender has gone on.
   */
  void deliver(Message message) {
    switch (message.getKindCase()) {
      case CALL -> call(message);
      case ATTACH -> awaitOutput(message.getWaiter(), table.find(message.getAttach()));
      case DETACH -> detach(message.getWaiter(), table.find(message.getDetach()));
      case RESULT -> invocations.complete(message.getWaiter(), message.getResult());
      case SIGNAL -> invocations.signal(message.getInvocation(), message.getSignal());
      case KILL -> invocations.kill(message.getInvocation());
      case DEPLOYMENT -> invocations.deploymentChanges().deploy(message.getDeployment());
      case REMOVED_DEPLOYMENT ->
          invocations.deploymentChanges().undeploy(message.getRemovedDeployment());
      case KIND_NOT_SET -> {} // The first message of the Raft group only lets a partition begin.
    }
  }

  private int partitionOf(AttachInvocationCommand attach) {
    CallKey key = CallKey.of(attach);
    return key == null ? placement.of(attach.getInvocationId()) : placement.of(key);
  }

  /** Removes a waiter. Otherwise handlers that attach and give up would fill a long invocation. */
  private void detach(Waiter waiter, @Nullable String id) {
    Invocation running = id == null ? null : table.running(id);
    int index = running == null ? -1 : running.state().getWaitersList().indexOf(waiter);
    if (running != null && index >= 0) {
      table.put(running.with(state -> state.removeWaiters(index)));
    }
  }

  private void call(Message message) {
    Invoke call = message.getCall();
    ServiceReply callee = invocations.admission().invoke(call, bytes -> true);
    boolean exists = callee.getStatus() == Status.OK || callee.getStatus() == Status.GONE;
    // The caller gets the id only now. So no message that names the callee can overtake this call.
    sendResult(
        message.getIdWaiter(),
        Completion.newBuilder().setInvocationId(exists ? callee.getId() : call.getId()).build());
    if (!message.hasWaiter()) {
      return;
    }
    CallKey workflow = CallKey.ofWorkflow(new ObjectId(call.getService(), call.getKey()));
    if (!exists) {
      // The service was removed or changed while the call was on its way.
      sendResult(message.getWaiter(), Notifications.failure(404, callee.getText()));
    } else if (callee.getStatus() == Status.GONE) {
      sendResult(message.getWaiter(), Notifications.failure(410, callee.getText()));
    } else if (invocations.rules().has(Rule.REFUSES_SECOND_WORKFLOW_RUN)
        && !callee.getCreated()
        && callee.getId().equals(table.find(workflow))) {
      // Its output belongs to the input of an earlier call.
      String error = "the workflow was already started; attach to it to get its output";
      sendResult(message.getWaiter(), Notifications.failure(409, error));
    } else {
      awaitOutput(message.getWaiter(), callee.getId());
    }
  }

  /** Sends the output of an invocation to a waiter, at once or when the invocation has ended. */
  private void awaitOutput(Waiter waiter, @Nullable String id) {
    EndedInvocation ended = id == null ? null : table.ended(id);
    Invocation running = id == null ? null : table.accepted(id);
    if (ended != null) {
      sendResult(waiter, Notifications.result(ended.getOutput()));
    } else if (running == null && id != null && table.hasEnded(id)) {
      sendResult(waiter, Notifications.failure(410, Refusals.OUTPUT_DELETED));
    } else if (running == null && id != null && table.evicted().mayLack(id)) {
      sendResult(waiter, Notifications.failure(410, Refusals.MAY_BE_EVICTED));
    } else if (running == null) {
      sendResult(
          waiter,
          Notifications.failure(404, "the invocation is unknown, or its output was deleted"));
    } else if (waiter.getType() == MessageType.GET_INVOCATION_OUTPUT) {
      sendResult(waiter, Notifications.VOID); // This command does not wait.
    } else if (isHere(waiter.getInvocation())) {
      invocations.awaitOutput(running.id(), waiter);
    } else {
      table.put(running.with(state -> state.addWaiters(waiter)));
    }
  }
}
