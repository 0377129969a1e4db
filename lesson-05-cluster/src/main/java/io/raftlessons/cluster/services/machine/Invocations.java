package io.raftlessons.cluster.services.machine;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.raftlessons.cluster.idempotency.Expiry;
import io.raftlessons.cluster.idempotency.KeyRules;
import io.raftlessons.cluster.idempotency.Refusals;
import io.raftlessons.cluster.log.Rules;
import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.log.wire.Room;
import io.raftlessons.cluster.services.ServiceDirectory;
import io.raftlessons.cluster.services.ServiceDirectory.Entry;
import io.raftlessons.cluster.services.ServiceEvent;
import io.raftlessons.cluster.services.machine.Allowance.Use;
import io.raftlessons.cluster.services.machine.Timers.Timer;
import io.raftlessons.cluster.services.machine.wire.EndedInvocation;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.machine.wire.InvocationState.Status;
import io.raftlessons.cluster.services.machine.wire.Message;
import io.raftlessons.cluster.services.machine.wire.Waiter;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.AttachInvocationCommand;
import io.raftlessons.cluster.services.protocol.wire.CommandAck;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.protocol.wire.Header;
import io.raftlessons.cluster.services.protocol.wire.InputCommand;
import io.raftlessons.cluster.services.protocol.wire.Signal;
import io.raftlessons.cluster.services.protocol.wire.Value;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.InvokeHeader;
import io.raftlessons.cluster.services.wire.Service;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.replication.keyvalue.PersistentMap;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Changes the states of invocations, from their creation to their end. */
final class Invocations {
  /** A service may ask for any delay, and the sum with log time must not overflow. */
  private static final long LONGEST_DELAY_MILLIS = Duration.ofDays(365).toMillis();

  /**
   * How long a client has to fetch the output of a call with {@code /send}, and how long after its
   * timeout a command of the ingress may still arrive. All replicas must use the same value.
   */
  private static final long GRACE_MILLIS = 60_000;

  /**
   * Time without a step after which an invocation loses its ticket; see {@link JournalRoom}. All
   * replicas must use the same value.
   */
  private static final long IDLE_MILLIS = 10_000;

  static final String PINNED_FULL =
      "the outputs of calls with /send fill their room, because each one stays for a minute. Try"
          + " again later, or restart the nodes with a larger 'heap'";

  private final Limits limits;
  private final Deployments deployments;
  private final VirtualObjects objects;
  private final Consumer<ServiceEvent> events;
  private final SuspensionRules rules;
  private final int limitsVersion;
  private final CallKeys keys;
  private final InvocationTable table;
  private final ObjectLocks locks = new ObjectLocks();
  private final Waits waits;
  private final Messages messages;
  private final LongInputs inputs;
  private final DeploymentChanges deploymentChanges;

  /** The highest order that an invocation or a deployment has received. */
  private long order;

  /** Log time in milliseconds. */
  private long time;

  /** What the leader has said about the current command. */
  private Room room = Room.getDefaultInstance();

  Invocations(
      Limits limits,
      Deployments deployments,
      VirtualObjects objects,
      Consumer<ServiceEvent> events,
      SuspensionRules rules,
      MachineState state) {
    limitsVersion = state.limits();
    this.limits = limits;
    this.deployments = deployments;
    this.objects = objects;
    this.events = events;
    this.rules = rules;
    keys = new CallKeys(state.placement(), state.keys());
    table = new InvocationTable(limits, state.time(), keys);
    waits = new Waits(table);
    messages = new Messages(this, events, state);
    inputs = new LongInputs(this, limits.inputTimeoutMillis());
    deploymentChanges = new DeploymentChanges(deployments, this);
    order = state.order();
    time = state.time();
    for (PersistentMap.Entry<String, EndedInvocation> ended : state.ended()) {
      table.put(ended.value());
    }
    for (PersistentMap.Entry<String, Invocation> past : state.histories()) {
      table.putHistory(past.value());
    }
    for (PersistentMap.Entry<String, Invocation> running : state.running()) {
      table.put(running.value());
    }
    for (PersistentMap.Entry<String, Invocation> running : state.running()) {
      resume(running.value());
    }
  }

  /** Restores what an invocation of a snapshot waits for, and the lock that it holds. */
  private void resume(Invocation invocation) {
    waits.addAll(invocation);
    if (invocation.state().getNotBefore() > 0) {
      waits.timers.addStart(invocation);
    }
    if (invocation.status() == Status.INBOXED) {
      locks.enqueue(invocation.object(), invocation.state().getOrder(), invocation.id());
    } else if (invocation.holdsLock() && !locks.take(invocation.object(), invocation.id())) {
      throw new IllegalArgumentException("two invocations hold the lock of " + invocation.object());
    }
  }

  InvocationTable table() {
    return table;
  }

  Waits waits() {
    return waits;
  }

  LongInputs inputs() {
    return inputs;
  }

  DeploymentChanges deploymentChanges() {
    return deploymentChanges;
  }

  Messages messages() {
    return messages;
  }

  /** Returns the rules of the current command. */
  Rules rules() {
    return Rules.of(room, limitsVersion, keys.isInUse());
  }

  long time() {
    return time;
  }

  /** Returns the quorum time of the current command; log time if its record has none. */
  long quorumTime() {
    return rules().has(Rule.QUORUM_TIME) ? room.getQuorumTime() : time;
  }

  /**
   * Returns the quorum time at which the leader must append a command; Long.MAX_VALUE for never.
   * The leader finds deadlines on the other clock with {@link ServiceMachine#isOutdated}.
   */
  long nextDue() {
    long wakeUp = waits.timers.nextWakeUp();
    return rules().has(Rule.QUORUM_TIME) ? wakeUp : Math.min(wakeUp, waits.timers.nextDeadline());
  }

  long order() {
    return order;
  }

  /** Counts a deployment or an invocation, and returns its order. */
  long nextOrder() {
    return ++order;
  }

  /** Sets the limits for the current command. */
  void limit(Limits.Share share, Room newRoom) {
    table.limit(share);
    room = newRoom;
  }

  /** Moves log time forward, deletes what has expired, and executes the timers that are due. */
  void advance(long logTimeMillis) {
    // The timers need a time that never goes back, even if the caller is faulty.
    time = Math.max(time, logTimeMillis);
    if (room.getConvertsDelays()) {
      LogTimeDelays.convert(this);
    }
    keys.advance(time, room.getRetention());
    table.expire(time).forEach(this::deleted);
    while (waits.timers.hasDue(time, quorumTime())) {
      fire(requireNonNull(waits.timers.pollDue(time, quorumTime())));
    }
  }

  /** Cleans up after an output that has expired, or that was deleted to make room. */
  private void deleted(EndedInvocation ended) {
    if (rules().has(Rule.KEY_TABLE) && ended.getExpires() > time) {
      keys.rememberId(ended);
      CallKey run = CallKey.ofWorkflow(new ObjectId(ended.getService(), ended.getKey()));
      if (!ended.getWorkflow() && keys.find(run) == null) {
        return; // A workflow that has not begun still needs the promises that this call completed.
      }
    }
    forgetObject(ended);
  }

  private void forgetObject(EndedInvocation expired) {
    ObjectId object = new ObjectId(expired.getService(), expired.getKey());
    if (expired.getWorkflow()) {
      objects.remove(object);
    } else if (hasEarlyPromises(object)) {
      objects.removePromises(object);
    }
  }

  /** Returns whether promises have results although no run of their workflow is known. */
  private boolean hasEarlyPromises(ObjectId object) {
    return rules().has(Rule.EARLY_PROMISES_EXPIRE)
        && objects.get(object).promises().size() > 0
        && table.findStored(CallKey.ofWorkflow(object)) == null;
  }

  /** Returns the invocation that may change the state of an object; null if there is none. */
  @Nullable String userOf(ObjectId object) {
    String run = table.find(CallKey.ofWorkflow(object));
    return run != null && table.running(run) != null ? run : locks.holder(object);
  }

  /** Deletes an invocation that has ended, with its key, as if their time had passed. */
  void purge(String id) {
    keys.forget(id);
    EndedInvocation ended = table.ended(id);
    if (ended != null) {
      table.remove(ended);
      forgetObject(ended);
    }
  }

  private void fire(Timer timer) {
    if (timer.completion() != Timer.NO_COMPLETION) {
      complete(timer.invocation(), MessageType.SLEEP, (int) timer.completion(), Notifications.VOID);
      return;
    }
    Invocation invocation = running(timer.invocation());
    waits.timers.removeStart(invocation);
    if (invocation.state().getMissing() > 0) {
      end(invocation, LongInputs.TIMED_OUT);
    } else if (invocation.status() == Status.SCHEDULED) {
      enter(invocation.with(state -> state.setNotBefore(0)));
    } else {
      ready(invocation.with(state -> state.setNotBefore(0)));
    }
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
    Entry entry = deployments.directory().services().get(call.getService());
    Optional<Handler> handler =
        deployments.directory().handler(call.getService(), call.getHandler());
    if (entry == null || handler.isEmpty()) {
      return false;
    }
    boolean isShared =
        entry.service().getType() == Service.Type.WORKFLOW
            ? handler.get().getType() != Handler.Type.WORKFLOW
            : handler.get().getType() == Handler.Type.SHARED;
    // Approvals get the keys that are kept for handlers only while calls need to end to make room.
    boolean isFull = room.getRefuseCalls() || !table.journals().admitsClient(Allowance.SMALL_BYTES);
    return isShared
        && table.allowance().hasCall(new ObjectId(call.getService(), call.getKey()))
        && (isFull || !(room.getRefuseKeys() && hasKey(call)))
        && !lacksRoomForKey(call)
        && (!call.getSend() || table.admitsSend());
  }

  /** Opens the {@link Allowance} for a new call, and returns false if the call does not fit. */
  boolean opensAllowanceFor(Invoke call) {
    return call.getMissing() == 0
        && table.allowance().opensFor(call, input(call).content().size(), quorumTime());
  }

  private ServiceReply invokeWithinLimits(Invoke call) {
    JournalRoom journals = table.journals();
    if (!rules().has(Rule.ADMITS_BY_ROOM)) {
      return invoke(call, bytes -> journals.admitsMessage(bytes, true, false));
    }
    ServiceReply refusal;
    if (room.getRefuseCalls()) {
      refusal = Replies.refused(ServiceReply.Status.FULL, Refusals.CLUSTER_FULL);
    } else if (room.getRefuseKeys() && hasKey(call)) {
      refusal = Replies.refused(ServiceReply.Status.BUSY, Refusals.KEYS_FULL);
    } else if (call.getSend() && !table.admitsSend()) {
      refusal = Replies.refused(ServiceReply.Status.BUSY, PINNED_FULL);
    } else {
      return invoke(call, journals::admitsClient);
    }
    // A repeated call needs no room, and its client must learn that it was accepted.
    ServiceReply planned = plan(call, bytes -> true);
    return planned.getCreated() ? refusal : planned;
  }

  /** Returns whether a handler must wait before it makes this new call. */
  boolean lacksRoomForKey(Invoke call) {
    return room.getRefuseKeysOfHandlers() && hasKey(call);
  }

  private boolean hasKey(Invoke call) {
    return !call.getIdempotencyKey().isEmpty() || isWorkflow(call);
  }

  private boolean isWorkflow(Invoke call) {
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
    int keyLength = Math.max(call.getKey().length(), call.getIdempotencyKey().length());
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
    if (isTooLong && !rules().has(Rule.KNOWN_KEY_IGNORES_INPUT_LIMIT)) {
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
    if (call.getRetention() == KeyRules.KNOWN_KEY_ONLY) {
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
    if (rules().has(Rule.STORES_CALL_OPTIONS)) {
      description =
          description.toBuilder()
              .setSend(call.getSend())
              .setRepeatedUntil(call.getTimeout() > 0 ? time + call.getTimeout() + GRACE_MILLIS : 0)
              .setUsesReserve(call.getUsesReserve())
              .setCallersWeight(call.getCallersWeight())
              .setRetention(rules().has(Rule.WANTED_RETENTION) ? call.getRetention() : 0)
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
      add(description, input);
    }
    return Replies.invocation(call.getId(), true);
  }

  private boolean keysNeedWholeInput() {
    return rules().has(Rule.KEY_NEEDS_WHOLE_INPUT);
  }

  /** Returns the reply to a call or a part whose invocation exists or has existed. */
  ServiceReply found(String id) {
    boolean whole = keysNeedWholeInput() && !inputs.lacksInput(id);
    return ServiceReply.newBuilder().setId(id).setWhole(whole).build();
  }

  /** See {@link ServiceMachine#acceptance}. */
  Acceptance acceptance(Invoke call) {
    ObjectId object = new ObjectId(call.getService(), call.getKey());
    return inputs.acceptance(
        call.getId(),
        CallKey.of(object, call.getHandler(), call.getIdempotencyKey(), isWorkflow(call)));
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

  /** Adds a new invocation. It begins at once if it need not wait for a time or a lock. */
  void add(InvocationState description, Frame input) {
    CallKey key = CallKey.of(description);
    // Another input with this key must not become whole, or the handler would run twice.
    inputs.incomplete(key).forEach(rival -> inputs.discard(rival.id()));
    if (key != null && rules().has(Rule.KEY_TABLE)) {
      // With a short retention, the key of a workflow expires before the state of its last run.
      String lastRun = description.getWorkflow() ? table.findStored(key) : null;
      EndedInvocation ended = lastRun == null ? null : table.ended(lastRun);
      if (ended != null) {
        table.remove(ended);
        deleted(ended);
      }
      keys.put(key, description.getId(), Expiry.NEVER);
    }
    schedule(
        new Invocation(
            description.toBuilder()
                .setOrder(nextOrder())
                .setCreated(quorumTime())
                .setLastProgress(time)
                .setDeployment(
                    deployments.latest(description.getService(), description.getDeployment()))
                .build(),
            Journal.EMPTY.withCommand(input)));
  }

  /** Begins an invocation, or sets its timer if its time has not come. */
  void schedule(Invocation invocation) {
    long now = invocation.state().getMissing() > 0 ? time : quorumTime();
    if (invocation.state().getNotBefore() > now) {
      Invocation scheduled = invocation.with(state -> state.setStatus(Status.SCHEDULED));
      waits.timers.addStart(scheduled);
      table.put(scheduled);
    } else {
      enter(invocation.with(state -> state.setNotBefore(0)));
    }
  }

  /** Begins an invocation if it needs no lock or if its lock is free. */
  private void enter(Invocation invocation) {
    if (!invocation.state().getExclusive() || locks.take(invocation.object(), invocation.id())) {
      ready(invocation);
      return;
    }
    long position = nextOrder();
    table.put(invocation.with(state -> state.setStatus(Status.INBOXED).setOrder(position)));
    locks.enqueue(invocation.object(), position, invocation.id());
  }

  private void ready(Invocation invocation) {
    String deployment = deploymentChanges.ofReadyCall(invocation);
    table.put(
        invocation.with(
            state ->
                state
                    .setStatus(Status.READY)
                    .setDeployment(deployment)
                    .clearAwaited()
                    .clearPendingCancel()));
    events.accept(new ServiceEvent.Ready(invocation.id()));
  }

  /**
   * Checks that a step of an invocation may add entries to the journals.
   *
   * @param size the size of the step's content in bytes
   * @param bytes the growth of the journals, which may get several copies of the content
   * @throws RefusedCommandException if the journals are full. A later attempt may find room
   */
  void requireRoom(Use use, Invocation invocation, long size, long bytes)
      throws RefusedCommandException {
    if (bytes > 0
        && !table.journals().mayGrowBy(bytes)
        && !table.allowance().opensFor(use, invocation, size, bytes)) {
      throw table.journals().refusal(bytes);
    }
  }

  /** Adds a command to the journal of an invocation, and returns the changed invocation. */
  Invocation append(Invocation invocation, Frame command) {
    Invocation changed = invocation.withCommand(stamped(command));
    if (command.requestsAck()) {
      CommandAck ack =
          CommandAck.newBuilder().setCommandIndex(invocation.journal().countCommands()).build();
      events.accept(
          new ServiceEvent.Notified(
              invocation.id(),
              List.of(Frame.of(MessageType.COMMAND_ACK, ack)),
              changed.journal().size()));
    }
    return progress(changed);
  }

  /** Returns a message as the journal stores it. */
  private Frame stamped(Frame message) {
    long stamp = rules().has(Rule.KEEPS_HISTORY) ? quorumTime() : 0;
    return new Frame(message.type(), 0, message.content(), stamp);
  }

  /** Records that the service has added an entry to the journal. Failures count from here. */
  Invocation progress(Invocation invocation) {
    Invocation changed =
        invocation.with(
            state ->
                state.setLastProgress(time).setFailures(0).clearExemptFailures().clearLastError());
    table.put(changed);
    return changed;
  }

  /**
   * Adds the result of a command to the journal. Does nothing if the command already has a result
   * or the invocation has ended.
   *
   * @return whether the result was added
   */
  boolean complete(String id, int commandType, int completion, Completion result) {
    return complete(Waits.waiter(id, completion, commandType), result);
  }

  boolean complete(Waiter waiter, Completion result) {
    Invocation invocation = table.running(waiter.getInvocation());
    String notificationId = NotificationId.completion(waiter.getCompletion());
    if (invocation == null
        || !rules.accepts(invocation.journal().notifications(), notificationId)) {
      return false;
    }
    addNotification(invocation, Notifications.completion(waiter, result), notificationId);
    return true;
  }

  /** Lets a command in this partition wait for the output of a running invocation. */
  void awaitOutput(String id, Waiter waiter) {
    Invocation waiting = table.running(waiter.getInvocation());
    if (waiting != null && Waits.isPending(waiting, waiter.getCompletion())) {
      waits.outputs.put(id, waiter);
    }
  }

  /** Sends a signal to an invocation. Does nothing if the invocation is unknown or has ended. */
  void signal(String id, Signal signal) {
    Invocation invocation = table.running(id);
    if (invocation == null) {
      return;
    }
    String notificationId = NotificationId.of(signal);
    if (notificationId.equals(NotificationId.CANCEL) && !invocation.hasBegun()) {
      end(invocation, Notifications.failedOutput(409, "cancelled"));
    } else if (!NotificationId.isAwakeable(signal)
        || rules.accepts(invocation.journal().notifications(), notificationId)) {
      addNotification(invocation, Frame.of(MessageType.SIGNAL, signal), notificationId);
      if (notificationId.equals(NotificationId.CANCEL)) {
        runCancelled(running(id));
      }
    }
  }

  /**
   * Lets the handler of an invocation that was just cancelled run soon, so that it can clean up.
   */
  private void runCancelled(Invocation cancelled) {
    if (cancelled.isPaused()) {
      resume(cancelled, "");
    } else if (rules().has(Rule.CANCEL_ENDS_RETRY_DELAY)) {
      table.put(cancelled.with(state -> state.setPendingCancel(cancelled.journal().size())));
      wake(running(cancelled.id()));
    }
  }

  /** Adds a notification to the journal. The running attempt gets it, or a new attempt begins. */
  private void addNotification(Invocation invocation, Frame notification, String notificationId) {
    Invocation notified = invocation.withNotification(stamped(notification), notificationId);
    table.put(notified);
    if (notified.status() == Status.READY) {
      events.accept(
          new ServiceEvent.Notified(
              notified.id(), List.of(notification), notified.journal().size()));
    } else if (rules.wakes(notified.state().getAwaitedList(), notificationId)) {
      ready(notified);
    }
  }

  /**
   * Ends an attempt because the service waits for one of these notifications.
   *
   * @param knownEntries number of journal entries that the attempt was sent
   */
  void suspend(Invocation invocation, List<String> awaited, int knownEntries) {
    Invocation suspended =
        invocation.with(
            state ->
                state
                    .setStatus(Status.SUSPENDED)
                    .setAttemptOver(true)
                    .clearAwaited()
                    .addAllAwaited(awaited));
    if (rules.isOver(suspended.journal().notifications(), awaited, knownEntries)) {
      ready(suspended);
    } else {
      table.put(suspended);
    }
  }

  /**
   * Ends an attempt that has failed, and arranges the next one. If the attempt may have missed a
   * cancellation, the next one begins at once.
   *
   * @param wantedMillis the delay; {@link Invocation#PAUSED} if an operator must end it
   */
  void retry(Invocation invocation, String error, long wantedMillis) {
    long delayMillis = invocation.state().getPendingCancel() > 0 ? 0 : wantedMillis;
    boolean outOfAttempts =
        delayMillis == Invocation.PAUSED && rules().has(Rule.MARKS_OUT_OF_ATTEMPTS);
    stop(
        invocation.with(
            state ->
                state
                    .setFailures(state.getFailures() + 1)
                    .setLastError(error)
                    .setOutOfAttempts(outOfAttempts)),
        delayMillis == Invocation.PAUSED
            ? delayMillis
            : quorumTime() + Math.max(1, Math.min(delayMillis, LONGEST_DELAY_MILLIS)));
  }

  /**
   * Gives a ticket to an invocation that the journals have refused; see {@link JournalRoom}.
   *
   * @param refused the invocation as it was before the refusal
   */
  void queueForRoom(Invocation refused) {
    long ticket = refused.state().getTicket();
    boolean detectsDeadlocks = rules().has(Rule.DETECTS_DEADLOCKS);
    boolean tried =
        detectsDeadlocks && (table.journals().isReserveOpen() || refused.hasTriedReserve());
    // If even the reserve does not suffice, the next invocation may need less.
    long position = ticket == 0 || table.journals().isReserveOpen() ? nextOrder() : ticket;
    table.put(
        running(refused.id()).with(state -> state.setTicket(position).setTriedReserve(tried)));
    // A handler that sleeps for a day must not keep the reserve from the others.
    Invocation first = table.journals().firstInQueue();
    while (first != null
        && first.state().getFailures() == 0
        && time - first.state().getLastProgress() >= IDLE_MILLIS) {
      table.put(first.with(InvocationState.Builder::clearTicket));
      wakeFirstInQueue();
      first = table.journals().firstInQueue();
    }
    if (detectsDeadlocks) {
      // With a retry delay of a minute for each turn, a stall of many calls would last for hours.
      wake(table.journals().nextInStall());
    }
  }

  /** Lets the invocation that may use the reserve try again at once. */
  private void wakeFirstInQueue() {
    wake(table.journals().firstInQueue());
  }

  private void wake(@Nullable Invocation refused) {
    if (refused != null && refused.isDelayed(time)) {
      waits.timers.removeStart(refused);
      ready(refused.with(state -> state.setNotBefore(0)));
    }
  }

  /** Ends the attempt of an invocation that has begun. The next one begins at this quorum time. */
  private void stop(Invocation invocation, long notBefore) {
    // Twice the delay, because log time runs faster than the clocks while it catches up.
    long deadline =
        rules().has(Rule.QUORUM_TIME) && notBefore != Invocation.PAUSED
            ? time + 2 * (notBefore - quorumTime())
            : 0;
    waits.timers.removeStart(invocation);
    Invocation stopped =
        invocation.with(
            state ->
                state
                    .setStatus(Status.READY)
                    .clearAwaited()
                    .setAttemptOver(true)
                    .clearPartial()
                    .clearTicket()
                    .setRetryDeadline(deadline)
                    .setNotBefore(notBefore));
    table.put(stopped);
    waits.timers.addStart(stopped);
  }

  /** Pauses an invocation that has begun. The leader aborts its attempt. */
  void pause(Invocation invocation) {
    stop(invocation, Invocation.PAUSED);
    events.accept(new ServiceEvent.Stopped(invocation.id()));
  }

  /**
   * Begins a new attempt of an invocation that has begun, with a new series of retries.
   *
   * @param deployment runs the invocation from now on; empty for the same one as before
   */
  void resume(Invocation invocation, String deployment) {
    pause(invocation);
    Invocation paused = running(invocation.id());
    waits.timers.removeStart(paused);
    ready(
        paused.with(
            state ->
                state
                    .setNotBefore(0)
                    .setFailures(0)
                    .clearExemptFailures()
                    .clearOutOfAttempts()
                    .setDeployment(deployment.isEmpty() ? state.getDeployment() : deployment)));
  }

  /** Ends an invocation with an output. The invocations that have waited for it can continue. */
  void end(Invocation invocation, ByteString output) {
    InvocationState state = invocation.state();
    waits.removeAll(invocation);
    for (AttachInvocationCommand attach : Waits.attaches(invocation)) {
      Waiter waiter =
          Waits.waiter(
              invocation.id(), attach.getResultCompletionId(), MessageType.ATTACH_INVOCATION);
      messages.send(Message.newBuilder().setDetach(attach).setWaiter(waiter));
    }
    waits.timers.removeStart(invocation);
    table.remove(invocation);
    if (state.getProvisional()) {
      return; // The call was never accepted, so nobody waits for its output.
    }
    long retention = limits.outputRetentionMillis();
    long keyExpires = 0;
    // Promises that a call has completed before the run of its workflow are deleted with its
    // output.
    CallKey key = CallKey.of(state);
    long start = key == null ? time : Expiry.start(time, quorumTime());
    if (key != null || hasEarlyPromises(invocation.object())) {
      long own = ownRetention(state);
      long wanted = own > 0 ? own : clusterRetention();
      if (rules().has(Rule.OUTPUT_HAS_WANTED_RETENTION)) {
        wanted = Math.max(wanted, state.getRetention());
      }
      if (wanted < retention && !state.getWorkflow()) {
        // The id must stay known, because the ingress may repeat the command of the first call.
        keyExpires = start + wanted;
      } else {
        retention = Math.max(retention, wanted);
      }
      if (key != null && rules().has(Rule.KEY_TABLE)) {
        long end = keyExpires > 0 ? keyExpires : start + retention;
        Expiry usual = own > 0 ? Expiry.at(end) : Expiry.since(start);
        // A client shortens only the retention of the key. An output that expired sooner would be
        // the first to be deleted for room, and even an immediate retry would not find it.
        long ofClient = state.getRetention();
        keys.put(key, state.getId(), ofClient > 0 ? Expiry.at(start + ofClient) : usual);
      }
    }
    table.put(
        EndedInvocation.newBuilder()
            .setId(state.getId())
            .setService(state.getService())
            .setHandler(state.getHandler())
            .setKey(state.getKey())
            .setIdempotencyKey(state.getIdempotencyKey())
            .setWorkflow(state.getWorkflow())
            .setOutput(output)
            .setExpires(start + retention)
            .setKeyExpires(keyExpires)
            .setOrder(state.getOrder())
            .setPinnedUntil(state.getSend() ? time + GRACE_MILLIS : 0)
            .setRepeatedUntil(state.getRepeatedUntil())
            .build());
    if (rules().has(Rule.KEEPS_HISTORY)) {
      table.putHistory(
          invocation.with(
              past ->
                  past.setStatus(Status.ENDED)
                      .setEnded(quorumTime())
                      .clearNotBefore()
                      .clearAwaited()
                      .clearPartial()
                      .clearWaiters()
                      .clearMissing()));
    }
    events.accept(
        new ServiceEvent.Ended(state.getId(), state.getService(), state.getHandler(), output));
    if (invocation.status() == Status.INBOXED) {
      locks.dequeue(invocation.object(), state.getOrder());
    } else if (invocation.holdsLock()) {
      String next = locks.grantToNext(invocation.object());
      if (next != null) {
        ready(running(next));
      }
    }
    for (Waiter waiter :
        Iterables.concat(waits.outputs.removeAll(invocation.id()), state.getWaitersList())) {
      messages.sendResult(waiter, Notifications.result(output));
    }
    if (state.getTicket() > 0) {
      wakeFirstInQueue();
    }
  }

  /** Returns the retention that a handler demands for its keys; 0 if it has the cluster's. */
  private long ownRetention(InvocationState state) {
    long wanted =
        deployments
            .handler(state.getDeployment(), state.getService(), state.getHandler())
            .getRetention();
    return Math.min(wanted, LONGEST_DELAY_MILLIS);
  }

  private long clusterRetention() {
    return rules().has(Rule.KEY_TABLE) ? keys.table().retention() : limits.keyedRetentionMillis();
  }

  /** Ends an invocation without asking the service, and the invocations that it has called. */
  void kill(String killed) {
    // A queue instead of recursion, because nested calls can be deeper than the stack of a thread.
    Deque<String> ids = new ArrayDeque<>(List.of(killed));
    while (!ids.isEmpty()) {
      String id = ids.remove();
      Invocation invocation = table.running(id);
      if (invocation != null) {
        ids.addAll(Waits.callees(invocation, messages));
        end(invocation, Notifications.failedOutput(409, "killed"));
      } else if (!messages.isHere(id)) {
        messages.send(Message.newBuilder().setInvocation(id).setKill(true));
      }
    }
  }

  /** Returns an invocation that cannot have ended. */
  Invocation running(String id) {
    Invocation invocation = table.running(id);
    if (invocation == null) {
      throw new IllegalStateException("invocation " + id + " has ended");
    }
    return invocation;
  }
}
