package io.raftlessons.cluster.services.machine;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.Rules;
import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.log.wire.Room;
import io.raftlessons.cluster.services.ServiceEvent;
import io.raftlessons.cluster.services.machine.Allowance.Use;
import io.raftlessons.cluster.services.machine.Timers.Timer;
import io.raftlessons.cluster.services.machine.wire.EndedInvocation;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.machine.wire.InvocationState.ErrorKind;
import io.raftlessons.cluster.services.machine.wire.InvocationState.Status;
import io.raftlessons.cluster.services.machine.wire.Message;
import io.raftlessons.cluster.services.machine.wire.Waiter;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.AttachInvocationCommand;
import io.raftlessons.cluster.services.protocol.wire.CommandAck;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.protocol.wire.Signal;
import io.raftlessons.replication.keyvalue.PersistentMap;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Changes the states of invocations, from their creation to their end. */
final class Invocations {
  /** A service may ask for any delay, and the sum with log time must not overflow. */
  static final long LONGEST_DELAY_MILLIS = Duration.ofDays(365).toMillis();

  private final Deployments deployments;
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
  private final CallAdmission admission;
  private final CallRetention retention;
  private final RoomTickets tickets;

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
    this.deployments = deployments;
    this.events = events;
    this.rules = rules;
    keys = new CallKeys(state.placement(), state.keys());
    table = new InvocationTable(limits, state, keys);
    waits = new Waits(table);
    messages = new Messages(this, events, state);
    inputs = new LongInputs(this, limits.inputTimeoutMillis());
    deploymentChanges = new DeploymentChanges(deployments, this);
    admission = new CallAdmission(limits, deployments, objects, this);
    retention = new CallRetention(limits, deployments, objects, this);
    tickets = new RoomTickets(this);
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

  CallAdmission admission() {
    return admission;
  }

  CallRetention retention() {
    return retention;
  }

  RoomTickets tickets() {
    return tickets;
  }

  Room room() {
    return room;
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
    retention.deleted(table.expire(time));
    while (waits.timers.hasDue(time, quorumTime())) {
      fire(requireNonNull(waits.timers.pollDue(time, quorumTime())));
    }
  }

  /** Returns the invocation that may change the state of an object; null if there is none. */
  @Nullable String userOf(ObjectId object) {
    String run = table.find(CallKey.ofWorkflow(object));
    return run != null && table.running(run) != null ? run : locks.holder(object);
  }

  private void fire(Timer timer) {
    if (timer.completion() != Timer.NO_COMPLETION) {
      complete(timer.invocation(), MessageType.SLEEP, (int) timer.completion(), Notifications.VOID);
      return;
    }
    Invocation invocation = running(timer.invocation());
    waits.timers.removeStart(invocation);
    if (invocation.state().getMissing() > 0) {
      inputs.timeOut(invocation);
    } else if (invocation.status() == Status.SCHEDULED) {
      enter(invocation.with(state -> state.setNotBefore(0)));
    } else {
      ready(invocation.with(state -> state.setNotBefore(0)));
    }
  }

  /** Adds a new invocation. It begins at once if it need not wait for a time or a lock. */
  void add(InvocationState description, Frame input) {
    CallKey key = CallKey.of(description);
    // Another input with this key must not become whole, or the handler would run twice.
    inputs.incomplete(key).forEach(rival -> inputs.discard(rival.id()));
    retention.keepKey(key, description);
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
          CommandAck.newBuilder().setCommandIndex(invocation.journal().commands()).build();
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
                state
                    .setLastProgress(time)
                    .setFailures(0)
                    .clearExemptFailures()
                    .clearLastError()
                    .clearErrorKind());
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
  void retry(Invocation invocation, String error, ErrorKind kind, long wantedMillis) {
    long delayMillis = invocation.state().getPendingCancel() > 0 ? 0 : wantedMillis;
    boolean outOfAttempts =
        delayMillis == Invocation.PAUSED && rules().has(Rule.MARKS_OUT_OF_ATTEMPTS);
    stop(
        withError(invocation, error, kind)
            .with(
                state ->
                    state.setFailures(state.getFailures() + 1).setOutOfAttempts(outOfAttempts)),
        delayMillis == Invocation.PAUSED
            ? delayMillis
            : quorumTime() + Math.max(1, Math.min(delayMillis, LONGEST_DELAY_MILLIS)));
  }

  /** Returns an invocation with another last error. */
  Invocation withError(Invocation invocation, String error, ErrorKind kind) {
    ErrorKind stored = rules().has(Rule.STORES_ERROR_KIND) ? kind : ErrorKind.UNRECORDED;
    return invocation.with(state -> state.setLastError(error).setErrorKind(stored));
  }

  /** Lets an invocation that waits for its next attempt begin that attempt at once. */
  void wake(@Nullable Invocation refused) {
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
    retention.keepOutput(invocation, output);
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
      tickets.wakeFirstInQueue();
    }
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
