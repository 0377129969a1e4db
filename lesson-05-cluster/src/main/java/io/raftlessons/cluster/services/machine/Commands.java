package io.raftlessons.cluster.services.machine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.idempotency.Refusals;
import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.services.machine.Allowance.Use;
import io.raftlessons.cluster.services.machine.Waits.PromiseId;
import io.raftlessons.cluster.services.machine.wire.Message;
import io.raftlessons.cluster.services.machine.wire.Waiter;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.AttachInvocationCommand;
import io.raftlessons.cluster.services.protocol.wire.CallCommand;
import io.raftlessons.cluster.services.protocol.wire.ClearStateCommand;
import io.raftlessons.cluster.services.protocol.wire.CompleteAwakeableCommand;
import io.raftlessons.cluster.services.protocol.wire.CompletePromiseCommand;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.protocol.wire.GetPromiseCommand;
import io.raftlessons.cluster.services.protocol.wire.Header;
import io.raftlessons.cluster.services.protocol.wire.OneWayCallCommand;
import io.raftlessons.cluster.services.protocol.wire.OutputCommand;
import io.raftlessons.cluster.services.protocol.wire.PeekPromiseCommand;
import io.raftlessons.cluster.services.protocol.wire.ProposeRunCompletion;
import io.raftlessons.cluster.services.protocol.wire.SendSignalCommand;
import io.raftlessons.cluster.services.protocol.wire.SetStateCommand;
import io.raftlessons.cluster.services.protocol.wire.Signal;
import io.raftlessons.cluster.services.protocol.wire.SleepCommand;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.InvokeHeader;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import java.util.function.UnaryOperator;

/**
 * Carries out the commands of services. A command takes effect when it is applied from the log, and
 * then it is also in the journal, so that no later attempt repeats it.
 */
final class Commands {
  private final LimitChecks limits;
  private final VirtualObjects objects;
  private final Invocations invocations;
  private final InvocationTable table;
  private final Messages messages;

  Commands(LimitChecks limits, VirtualObjects objects, Invocations invocations) {
    this.limits = limits;
    this.objects = objects;
    this.invocations = invocations;
    this.table = invocations.table();
    this.messages = invocations.messages();
  }

  /**
   * Carries out one command.
   *
   * @throws RefusedCommandException if it has changed nothing
   */
  void apply(Invocation invocation, Frame frame)
      throws RefusedCommandException, InvalidProtocolBufferException {
    if (MessageType.isCommand(frame.type()) || frame.type() == MessageType.PROPOSE_RUN_COMPLETION) {
      requireRoom(invocation, frame);
      requireObject(invocation, frame.type());
    }
    switch (frame.type()) {
      case MessageType.PROPOSE_RUN_COMPLETION ->
          complete(invocation, ProposeRunCompletion.parseFrom(frame.content()));
      case MessageType.OUTPUT -> {
        // The callers of the handler must be able to read the output when it has ended.
        OutputCommand.parseFrom(frame.content());
        invocations.append(invocation, frame);
      }
      case MessageType.RUN, MessageType.GET_EAGER_STATE, MessageType.GET_EAGER_STATE_KEYS ->
          invocations.append(invocation, frame);
      case MessageType.END -> end(invocation);
      case MessageType.SET_STATE -> {
        SetStateCommand set = SetStateCommand.parseFrom(frame.content());
        changeState(
            invocation, frame, object -> object.with(set.getKey(), set.getValue().getContent()));
      }
      case MessageType.CLEAR_STATE -> {
        ClearStateCommand clear = ClearStateCommand.parseFrom(frame.content());
        changeState(invocation, frame, object -> object.without(clear.getKey()));
      }
      case MessageType.CLEAR_ALL_STATE ->
          changeState(invocation, frame, VirtualObject::withoutValues);
      case MessageType.SLEEP -> sleep(invocation, frame);
      case MessageType.CALL -> call(invocation, frame);
      case MessageType.ONE_WAY_CALL -> send(invocation, frame);
      case MessageType.SEND_SIGNAL -> sendSignal(invocation, frame);
      case MessageType.COMPLETE_AWAKEABLE -> completeAwakeable(invocation, frame);
      case MessageType.ATTACH_INVOCATION, MessageType.GET_INVOCATION_OUTPUT ->
          attach(invocation, frame);
      case MessageType.GET_PROMISE -> getPromise(invocation, frame);
      case MessageType.PEEK_PROMISE -> peekPromise(invocation, frame);
      case MessageType.COMPLETE_PROMISE -> completePromise(invocation, frame);
      default -> throw unsupported(frame);
    }
  }

  private static RefusedCommandException unsupported(Frame frame) {
    return MessageType.isCommand(frame.type())
        ? RefusedCommandException.terminal(
            501, "this server does not support the command " + MessageType.nameOf(frame.type()))
        : RefusedCommandException.retriable(
            "a service must not send the message " + MessageType.nameOf(frame.type()));
  }

  private void requireRoom(Invocation invocation, Frame frame) throws RefusedCommandException {
    Journal journal = invocation.journal();
    if (frame.type() == MessageType.OUTPUT && journal.last(MessageType.OUTPUT) == null) {
      if (invocation.state().getSend() && !table.mayPin()) {
        throw RefusedCommandException.lacksRoom(
            SharedLimit.SEND_OUTPUTS, CallAdmission.PINNED_FULL);
      }
      return; // The invocation is about to end, and that makes room.
    }
    boolean isResult = !MessageType.isCommand(frame.type());
    limits.checkEntry(invocation, isResult);
    int size = frame.content().size();
    boolean passesWithoutAllowance =
        !invocations.rules().has(Rule.ALLOWANCE)
            && invocations.rules().has(Rule.SMALL_RESULT_PASSES)
            && isResult
            && size <= JournalRoom.WithoutAllowance.SMALL_RESULT_BYTES;
    if (!passesWithoutAllowance) {
      invocations.requireRoom(useOf(frame), invocation, size, size);
    }
  }

  private static Use useOf(Frame frame) {
    return switch (frame.type()) {
      case MessageType.PROPOSE_RUN_COMPLETION -> Use.RESULT;
      case MessageType.SEND_SIGNAL, MessageType.COMPLETE_AWAKEABLE, MessageType.COMPLETE_PROMISE ->
          Use.SIGNAL;
      default -> Use.STEP;
    };
  }

  /** Stores the result of a closure. The service continues when it gets the stored result. */
  private void complete(Invocation invocation, ProposeRunCompletion proposal) {
    String id = invocation.id();
    Completion result = Notifications.result(proposal);
    if (invocations.complete(id, MessageType.RUN, proposal.getResultCompletionId(), result)) {
      invocations.progress(invocations.running(id));
    }
  }

  private static void requireObject(Invocation invocation, int commandType)
      throws RefusedCommandException {
    boolean needsObject =
        switch (commandType) {
          case MessageType.SET_STATE,
              MessageType.CLEAR_STATE,
              MessageType.CLEAR_ALL_STATE,
              MessageType.GET_PROMISE,
              MessageType.PEEK_PROMISE,
              MessageType.COMPLETE_PROMISE ->
              true;
          default -> false;
        };
    if (needsObject && invocation.object().key().isEmpty()) {
      throw RefusedCommandException.terminal(
          400,
          "%s has no keys, so its handlers cannot use %s"
              .formatted(invocation.object().service(), MessageType.nameOf(commandType)));
    }
  }

  private void end(Invocation invocation) throws RefusedCommandException {
    Frame output = invocation.journal().last(MessageType.OUTPUT);
    if (output == null) {
      throw RefusedCommandException.terminal(500, "the service has ended without an output");
    }
    // Each caller gets the output, but the journal of this call is deleted.
    long receivers =
        (long) invocations.waits().outputs.get(invocation.id()).size()
            + invocation.state().getWaitersCount();
    int size = output.content().size();
    invocations.requireRoom(Use.RESULT, invocation, size, receivers * size - invocation.weight());
    invocations.end(invocation, output.content());
  }

  private void changeState(
      Invocation invocation, Frame command, UnaryOperator<VirtualObject> change)
      throws RefusedCommandException {
    changeObject(invocation, change, false);
    invocations.append(invocation, command);
  }

  private void changeObject(
      Invocation invocation, UnaryOperator<VirtualObject> change, boolean isApproval)
      throws RefusedCommandException {
    VirtualObject object = objects.get(invocation.object());
    VirtualObject changed = change.apply(object);
    limits.checkState(invocation, object.weight(), changed.weight());
    objects.change(invocation.object(), changed, isApproval);
  }

  private void sleep(Invocation invocation, Frame command) throws InvalidProtocolBufferException {
    SleepCommand sleep = SleepCommand.parseFrom(command.content());
    Invocation sleeping = invocations.append(invocation, command);
    if (timeOf(sleep.getWakeUpTime()) > invocations.quorumTime()) {
      invocations.waits().add(sleeping, command);
    } else {
      invocations.complete(
          invocation.id(), MessageType.SLEEP, sleep.getResultCompletionId(), Notifications.VOID);
    }
  }

  private long timeOf(long sentMillis) {
    return invocations.rules().has(Rule.UNSIGNED_TIMES)
        ? Timers.ofUnsigned(sentMillis)
        : sentMillis;
  }

  private void call(Invocation caller, Frame command)
      throws InvalidProtocolBufferException, RefusedCommandException {
    CallCommand call = CallCommand.parseFrom(command.content());
    Waiter waiter = Waits.waiter(caller.id(), call.getResultCompletionId(), command.type());
    sendCall(
        caller,
        command,
        invoke(caller.id(), caller.journal().size(), call),
        call.getInvocationIdNotificationIdx(),
        Message.newBuilder().setWaiter(waiter));
  }

  private void send(Invocation caller, Frame command)
      throws InvalidProtocolBufferException, RefusedCommandException {
    OneWayCallCommand send = OneWayCallCommand.parseFrom(command.content());
    CallCommand call =
        CallCommand.newBuilder()
            .setServiceName(send.getServiceName())
            .setHandlerName(send.getHandlerName())
            .setKey(send.getKey())
            .setParameter(send.getParameter())
            .setIdempotencyKey(send.getIdempotencyKey())
            .addAllHeaders(send.getHeadersList())
            .build();
    sendCall(
        caller,
        command,
        invoke(caller.id(), caller.journal().size(), call)
            .setNotBefore(timeOf(send.getInvokeTime())),
        send.getInvocationIdNotificationIdx(),
        Message.newBuilder());
  }

  /** Returns the call that an entry of the caller's journal makes. */
  static Invoke.Builder invoke(String caller, int entry, CallCommand call) {
    Invoke.Builder invoke =
        Invoke.newBuilder()
            .setId(
                InvocationIds.ofCallee(
                    caller, entry, new ObjectId(call.getServiceName(), call.getKey())))
            .setService(call.getServiceName())
            .setHandler(call.getHandlerName())
            .setKey(call.getKey())
            .setInput(call.getParameter())
            .setIdempotencyKey(call.getIdempotencyKey());
    for (Header header : call.getHeadersList()) {
      invoke.addHeaders(
          InvokeHeader.newBuilder().setKey(header.getKey()).setValue(header.getValue()));
    }
    return invoke;
  }

  /**
   * Checks a call, stores it and sends it.
   *
   * @param idCompletion the completion id under which the caller gets the id of the callee
   */
  private void sendCall(
      Invocation caller,
      Frame command,
      Invoke.Builder invoke,
      int idCompletion,
      Message.Builder message)
      throws RefusedCommandException {
    JournalRoom journals = table.journals();
    invoke
        .setCaller(invocations.rules().has(Rule.KEEPS_HISTORY) ? caller.id() : "")
        .setUsesReserve(message.hasWaiter() && journals.lendsReserve());
    if (message.hasWaiter() && invocations.rules().has(Rule.WEIGHS_CALL_STACKS)) {
      invoke.setCallersWeight(caller.stackWeight() + Journal.weight(command));
    }
    Invoke call = messages.placed(invoke.build());
    boolean isHere = messages.isHere(call.getId());
    ServiceReply planned =
        invocations
            .admission()
            .plan(
                call,
                bytes ->
                    journals.admitsMessage(bytes, isHere, message.hasWaiter())
                        || invocations.admission().opensAllowanceFor(call));
    if (planned.getStatus() == Status.INVALID) {
      throw limits.refusalOf(call, planned.getText());
    }
    if (planned.getStatus() == Status.BUSY) {
      throw journals.refusal(command.content().size());
    }
    if (planned.getStatus() == Status.NOT_FOUND) {
      throw RefusedCommandException.retriable(planned.getText()); // It may be registered later.
    }
    if (planned.getCreated() && invocations.admission().lacksRoomForKey(call)) {
      throw RefusedCommandException.lacksRoom(SharedLimit.IDEMPOTENCY_KEYS, Refusals.KEYS_FULL);
    }
    boolean isWorkflow = invocations.admission().isWorkflow(call);
    if (planned.getCreated() && isWorkflow && invocations.room().getRefuseWorkflowsOfHandlers()) {
      throw RefusedCommandException.lacksRoom(SharedLimit.WORKFLOWS, Refusals.WORKFLOWS_FULL);
    }
    Waiter idWaiter = Waits.waiter(caller.id(), idCompletion, MessageType.CALL_INVOCATION_ID);
    storeAndSend(caller, command, message.setCall(call).setIdWaiter(idWaiter));
  }

  /** Stores a command before it sends its message, because the answer may arrive at once. */
  private void storeAndSend(Invocation sender, Frame command, Message.Builder message) {
    invocations.append(sender, command);
    messages.send(message);
  }

  /** Asks for the output of an invocation. Both commands that do so have the same fields. */
  private void attach(Invocation invocation, Frame command) throws InvalidProtocolBufferException {
    AttachInvocationCommand attach = AttachInvocationCommand.parseFrom(command.content());
    Waiter waiter = Waits.waiter(invocation.id(), attach.getResultCompletionId(), command.type());
    storeAndSend(invocation, command, Message.newBuilder().setAttach(attach).setWaiter(waiter));
  }

  private void signal(Invocation sender, Frame command, String receiver, Signal signal)
      throws RefusedCommandException {
    if (!messages.isHere(receiver) && !fitsIntoOutbox(sender, signal)) {
      throw table.journals().refusal(command.content().size());
    }
    storeAndSend(sender, command, Message.newBuilder().setInvocation(receiver).setSignal(signal));
  }

  private boolean fitsIntoOutbox(Invocation sender, Signal signal) {
    JournalRoom journals = table.journals();
    int bytes = signal.getSerializedSize();
    return invocations.rules().has(Rule.ALLOWANCE)
        ? journals.admitsMessage(bytes, false, false)
            || table.allowance().opensFor(Use.SIGNAL, sender, bytes, bytes)
        : signal.hasVoid()
            || journals.withoutAllowance().admitsSignalOfHandler(bytes, invocations.rules());
  }

  private void sendSignal(Invocation invocation, Frame command)
      throws InvalidProtocolBufferException, RefusedCommandException {
    SendSignalCommand send = SendSignalCommand.parseFrom(command.content());
    Signal.Builder signal = Signal.newBuilder();
    if (send.hasSignalName()) {
      signal.setName(send.getSignalName());
    } else {
      signal.setIdx(send.getIdx());
    }
    if (send.hasFailure()) {
      signal.setFailure(send.getFailure());
    } else if (send.hasValue()) {
      signal.setValue(send.getValue());
    } else {
      signal.setVoid(send.getVoid());
    }
    signal(invocation, command, send.getTargetInvocationId(), signal.build());
  }

  private void completeAwakeable(Invocation invocation, Frame command)
      throws InvalidProtocolBufferException, RefusedCommandException {
    CompleteAwakeableCommand complete = CompleteAwakeableCommand.parseFrom(command.content());
    AwakeableId id =
        AwakeableId.parse(complete.getAwakeableId())
            .orElseThrow(
                () ->
                    RefusedCommandException.terminal(
                        400, "\"" + complete.getAwakeableId() + "\" is not an awakeable id"));
    Signal.Builder signal = Signal.newBuilder().setIdx(id.signal());
    if (complete.hasFailure()) {
      signal.setFailure(complete.getFailure());
    } else {
      signal.setValue(complete.getValue());
    }
    signal(invocation, command, id.invocation(), signal.build());
  }

  /** Waits until the promise has a result. */
  private void getPromise(Invocation invocation, Frame command)
      throws InvalidProtocolBufferException {
    GetPromiseCommand get = GetPromiseCommand.parseFrom(command.content());
    Invocation waiting = invocations.append(invocation, command);
    Completion result = objects.get(invocation.object()).promises().get(get.getKey());
    if (result == null) {
      invocations.waits().add(waiting, command);
    } else {
      invocations.complete(invocation.id(), command.type(), get.getResultCompletionId(), result);
    }
  }

  /** Returns the result of the promise, or nothing if it has none yet. */
  private void peekPromise(Invocation invocation, Frame command)
      throws InvalidProtocolBufferException {
    PeekPromiseCommand peek = PeekPromiseCommand.parseFrom(command.content());
    invocations.append(invocation, command);
    Completion result = objects.get(invocation.object()).promises().get(peek.getKey());
    invocations.complete(
        invocation.id(),
        command.type(),
        peek.getResultCompletionId(),
        result == null ? Notifications.VOID : result);
  }

  /** Gives the promise its result, unless it has one. */
  private void completePromise(Invocation invocation, Frame command)
      throws InvalidProtocolBufferException, RefusedCommandException {
    CompletePromiseCommand complete = CompletePromiseCommand.parseFrom(command.content());
    ObjectId workflow = invocation.object();
    String name = complete.getKey();
    Completion result =
        complete.hasCompletionFailure()
            ? Notifications.failure(complete.getCompletionFailure())
            : Notifications.value(complete.getCompletionValue());
    boolean isFirst = objects.get(workflow).promises().get(name) == null;
    if (isFirst) {
      long waiters = invocations.waits().promises.get(new PromiseId(workflow, name)).size();
      int size = command.content().size();
      invocations.requireRoom(Use.SIGNAL, invocation, size, waiters * size);
      // The journals of the waiting calls may be what fills the cluster.
      boolean isApproval =
          invocations.rules().has(Rule.ALLOWANCE) && waiters > 0 && size <= Allowance.SMALL_BYTES;
      changeObject(invocation, object -> object.withPromise(name, result), isApproval);
      invocations.retention().promiseCompleted(workflow);
    }
    invocations.append(invocation, command);
    invocations.complete(
        invocation.id(),
        command.type(),
        complete.getResultCompletionId(),
        isFirst
            ? Notifications.VOID
            : Notifications.failure(409, "the promise " + name + " was already completed"));
    for (Waiter waiter : invocations.waits().promises.removeAll(new PromiseId(workflow, name))) {
      invocations.complete(waiter, result);
    }
  }
}
