package io.raftlessons.cluster.services.machine;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.idempotency.Expiry;
import io.raftlessons.cluster.idempotency.Refusals;
import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.services.ServiceDirectory;
import io.raftlessons.cluster.services.ServiceDirectory.Entry;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Header;
import io.raftlessons.cluster.services.protocol.wire.InputCommand;
import io.raftlessons.cluster.services.protocol.wire.Value;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.InvokeHeader;
import io.raftlessons.cluster.services.wire.Service;
import io.raftlessons.cluster.services.wire.ServiceReply;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Decides whether a call creates an invocation, joins an existing one, or is refused. */
final class CallAdmission {
  static final String PINNED_FULL =
      "the outputs of calls with /send fill their room, because each one stays for a minute. Try"
          + " again later, or restart the nodes with a larger 'heap'";

  private final Limits limits;
  private final Deployments deployments;
  private final VirtualObjects objects;
  private final Invocations invocations;
  private final CallKeys keys;
  private final InvocationTable table;
  private final LongInputs inputs;

  CallAdmission(
      Limits limits, Deployments deployments, VirtualObjects objects, Invocations invocations) {
    this.limits = limits;
    this.deployments = deployments;
    this.objects = objects;
    this.invocations = invocations;
    table = invocations.table();
    keys = table.callKeys();
    inputs = invocations.inputs();
  }

  /** Creates the invocation of a client's call if there is room, or returns the existing one. */
  ServiceReply invokeForClient(Invoke call) {
    ServiceReply reply = invokeWithinLimits(call);
    boolean lacksRoom =
        reply.getStatus() == ServiceReply.Status.BUSY
            || reply.getStatus() == ServiceReply.Status.FULL;
    return lacksRoom && isApproval(call) && opensAllowanceFor(call)
        ? invoke(call, bytes -> true)
        : reply;
  }

  /** Returns whether a client's call may let a waiting call continue, and so free its journal. */
  private boolean isApproval(Invoke call) {
    // Approvals get the keys that are kept for handlers only while calls need to end to make room.
    boolean isFull =
        invocations.room().getRefuseCalls()
            || !table.journals().admitsClient(Allowance.SMALL_BYTES);
    return isShared(call)
        && !wouldWaitForWorkflowRoom(call)
        && table.allowance().hasCall(new ObjectId(call.getService(), call.getKey()))
        && (isFull || !(invocations.room().getRefuseKeys() && hasKey(call)))
        && !lacksRoomForKey(call)
        && (!call.getSend() || table.admitsSend());
  }

  private boolean isShared(Invoke call) {
    Entry entry = deployments.directory().services().get(call.getService());
    Optional<Handler> handler =
        deployments.directory().handler(call.getService(), call.getHandler());
    if (entry == null || handler.isEmpty()) {
      return false;
    }
    return entry.service().getType() == Service.Type.WORKFLOW
        ? handler.get().getType() != Handler.Type.WORKFLOW
        : handler.get().getType() == Handler.Type.SHARED;
  }

  /** Opens the {@link Allowance} for a new call, and returns false if the call does not fit. */
  boolean opensAllowanceFor(Invoke call) {
    return call.getMissing() == 0
        && table.allowance().opensFor(call, input(call).content().size(), invocations.quorumTime());
  }

  private ServiceReply invokeWithinLimits(Invoke call) {
    JournalRoom journals = table.journals();
    if (!invocations.rules().has(Rule.ADMITS_BY_ROOM)) {
      return invoke(call, bytes -> journals.admitsMessage(bytes, true, false));
    }
    ServiceReply refusal;
    if (invocations.room().getRefuseCalls() && !runsInFullCluster(call)) {
      refusal = Replies.refused(ServiceReply.Status.FULL, Refusals.CLUSTER_FULL);
    } else if (invocations.room().getRefuseKeys() && hasKey(call)) {
      refusal = Replies.refused(ServiceReply.Status.BUSY, Refusals.KEYS_FULL);
    } else if (lacksRoomForWorkflows() && (isWorkflow(call) || call.getHandlerWaits())) {
      refusal = Replies.refused(ServiceReply.Status.BUSY, Refusals.WORKFLOWS_FULL);
    } else if (wouldWaitForWorkflowRoom(call)) {
      refusal = Replies.refused(ServiceReply.Status.BUSY, Refusals.HANDLER_WAITS);
    } else if (call.getSend() && !table.admitsSend()) {
      refusal = Replies.refused(ServiceReply.Status.BUSY, PINNED_FULL);
    } else {
      return invoke(call, journals::admitsClient);
    }
    // A repeated call needs no room, and its client must learn that it was accepted.
    ServiceReply planned = plan(call, bytes -> true);
    return planned.getCreated() ? refusal : planned;
  }

  /** Returns whether a call is for a shared handler, which is how clients read stored state. */
  private boolean runsInFullCluster(Invoke call) {
    return invocations.rules().has(Rule.FULL_CLUSTER_RUNS_SHARED_HANDLERS)
        && !call.getKey().isEmpty()
        && isShared(call);
  }

  /** Returns whether the finished workflows have reached their limit. */
  private boolean lacksRoomForWorkflows() {
    return invocations.room().getRefuseWorkflows() || objects.reachesEarlierFinishedLimit();
  }

  /** Returns whether a client's call would only add to the waiting calls of its handler. */
  private boolean wouldWaitForWorkflowRoom(Invoke call) {
    return call.getHandlerWaits() && invocations.rules().has(Rule.WORKFLOW_ROOM);
  }

  /** Returns whether a handler must wait before it makes this new call. */
  boolean lacksRoomForKey(Invoke call) {
    return invocations.room().getRefuseKeysOfHandlers() && hasKey(call);
  }

  private boolean hasKey(Invoke call) {
    return !call.getIdempotencyKey().isEmpty() || isWorkflow(call);
  }

  boolean isWorkflow(Invoke call) {
    return deployments
        .directory()
        .handler(call.getService(), call.getHandler())
        .filter(handler -> handler.getType() == Handler.Type.WORKFLOW)
        .isPresent();
  }

  /**
   * Creates an invocation, or returns the one with this id, idempotency key or workflow.
   *
   * @param hasRoom says whether there is room for an input of so many bytes
   */
  ServiceReply invoke(Invoke call, IntPredicate hasRoom) {
    return invoke(call, hasRoom, false);
  }

  /** Returns what {@link #invoke} would return, and changes nothing. */
  ServiceReply plan(Invoke call, IntPredicate hasRoom) {
    return invoke(call, hasRoom, true);
  }

  private ServiceReply invoke(Invoke call, IntPredicate hasRoom, boolean dryRun) {
    if (!InvocationIds.isValid(call.getId())) {
      return Replies.invalid("\"" + call.getId() + "\" is not the id of an invocation");
    }
    if (table.running(call.getId()) != null || table.ended(call.getId()) != null) {
      return found(call.getId());
    }
    if (keys.remembersId(call.getId())) {
      return Replies.gone(call.getId());
    }
    ServiceDirectory directory = deployments.directory();
    Entry entry = directory.services().get(call.getService());
    Optional<Handler> handler = directory.handler(call.getService(), call.getHandler());
    if (entry == null || handler.isEmpty()) {
      return Replies.refused(
          ServiceReply.Status.NOT_FOUND,
          "no registered service has the handler " + call.getService() + "/" + call.getHandler());
    }
    Service.Type type = entry.service().getType();
    if (call.getKey().isEmpty() != (type == Service.Type.SERVICE)) {
      return Replies.invalid(
          call.getService() + (call.getKey().isEmpty() ? " needs a key" : " has no keys"));
    }
    int keyLength = keyLength(call);
    if (keyLength > limits.maxKeyLength()) {
      return Replies.invalid(
          String.format(
              Locale.ROOT,
              "the key has %d characters; at most %d are allowed",
              keyLength,
              limits.maxKeyLength()));
    }
    int inputBytes = call.getInput().size() + call.getMissing();
    boolean isTooLong = inputBytes > limits.maxMessageBytes();
    if (isTooLong && !invocations.rules().has(Rule.KNOWN_KEY_IGNORES_INPUT_LIMIT)) {
      return tooLong(inputBytes);
    }
    InvocationState description =
        InvocationState.newBuilder()
            .setId(call.getId())
            .setService(call.getService())
            .setHandler(call.getHandler())
            .setKey(call.getKey())
            .setIdempotencyKey(call.getIdempotencyKey())
            .setExclusive(
                type == Service.Type.VIRTUAL_OBJECT
                    && handler.get().getType() == Handler.Type.EXCLUSIVE)
            .setWorkflow(handler.get().getType() == Handler.Type.WORKFLOW)
            .setNotBefore(call.getNotBefore())
            .setCaller(call.getCaller())
            .build();
    CallKey key = CallKey.of(description);
    String known = key == null ? null : table.find(key);
    if (known != null && !(keysNeedWholeInput() && inputs.lacksInput(known))) {
      boolean exists = table.running(known) != null || table.ended(known) != null;
      return exists ? found(known) : Replies.gone(known);
    }
    if (isTooLong) {
      return tooLong(inputBytes);
    }
    if (call.getRetention() == Expiry.KNOWN_KEY_ONLY) {
      return Replies.invalid(Refusals.KEY_UNKNOWN);
    }
    Frame input = input(call);
    int bytes = input.content().size() + call.getMissing();
    // Earlier attempts of a client must not keep its retry out with the room that they reserve.
    List<Invocation> replaced = hasRoom.test(bytes) ? List.of() : inputs.incomplete(key);
    for (Invocation earlier : replaced) {
      bytes -= (int) earlier.weight();
    }
    if (!hasRoom.test(bytes)) {
      return Replies.refused(ServiceReply.Status.BUSY, table.journals().full());
    }
    if (invocations.rules().has(Rule.STORES_CALL_OPTIONS)) {
      description =
          description.toBuilder()
              .setSend(call.getSend())
              .setRepeatedUntil(
                  call.getTimeout() > 0
                      ? invocations.time() + call.getTimeout() + CallRetention.GRACE_MILLIS
                      : 0)
              .setUsesReserve(call.getUsesReserve())
              .setCallersWeight(call.getCallersWeight())
              .setRetention(
                  invocations.rules().has(Rule.WANTED_RETENTION) ? call.getRetention() : 0)
              .build();
    }
    if (call.getMissing() > 0) {
      description = inputs.begin(description, call, keysNeedWholeInput());
    }
    if (!dryRun) {
      replaced.forEach(earlier -> inputs.discard(earlier.id()));
      if (known != null) {
        inputs.discard(known);
      }
      invocations.add(description, input);
    }
    return Replies.invocation(call.getId(), true);
  }

  /** Returns the length of the key of a call or of its idempotency key, whichever is longer. */
  static int keyLength(Invoke call) {
    return Math.max(call.getKey().length(), call.getIdempotencyKey().length());
  }

  private boolean keysNeedWholeInput() {
    return invocations.rules().has(Rule.KEY_NEEDS_WHOLE_INPUT);
  }

  /** Returns the reply to a call or a part whose invocation exists or has existed. */
  ServiceReply found(String id) {
    boolean whole = keysNeedWholeInput() && !inputs.lacksInput(id);
    return ServiceReply.newBuilder().setId(id).setWhole(whole).build();
  }

  /** See {@link ServiceMachine#acceptance}. */
  Acceptance acceptance(Invoke call) {
    return inputs.acceptance(call.getId(), keyOf(call));
  }

  private @Nullable CallKey keyOf(Invoke call) {
    ObjectId object = new ObjectId(call.getService(), call.getKey());
    return CallKey.of(object, call.getHandler(), call.getIdempotencyKey(), isWorkflow(call));
  }

  private ServiceReply tooLong(int inputBytes) {
    return Replies.invalid(
        String.format(
            Locale.ROOT,
            "the input has %d bytes; at most %d are allowed",
            inputBytes,
            limits.maxMessageBytes()));
  }

  private static Frame input(Invoke call) {
    InputCommand.Builder input =
        call.getMissing() > 0 ? InputCommand.newBuilder() : value(call.getInput());
    for (InvokeHeader header : call.getHeadersList()) {
      input.addHeaders(Header.newBuilder().setKey(header.getKey()).setValue(header.getValue()));
    }
    return Frame.of(MessageType.INPUT, input.build());
  }

  static InputCommand.Builder value(ByteString content) {
    return InputCommand.newBuilder().setValue(Value.newBuilder().setContent(content));
  }
}
