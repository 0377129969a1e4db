package io.raftlessons.cluster.services.machine;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.idempotency.KeyTable;
import io.raftlessons.cluster.log.Rules;
import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.log.wire.Room;
import io.raftlessons.cluster.services.AttemptStart;
import io.raftlessons.cluster.services.ServiceDirectory;
import io.raftlessons.cluster.services.ServiceEvent;
import io.raftlessons.cluster.services.machine.wire.EndedInvocation;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.machine.wire.Message;
import io.raftlessons.cluster.services.machine.wire.Waiter;
import io.raftlessons.cluster.services.wire.ClearState;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.InputPart;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.PutDeployment;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import io.raftlessons.cluster.services.wire.Usage;
import io.raftlessons.replication.keyvalue.PersistentMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The replicated state of registered services in one partition: invocations with their journals,
 * the state of virtual objects, and the deployments as it has received them. The machine of the
 * Raft group changes the deployments, and sends each change to the partitions. Every replica
 * applies the same commands at the same log times and gets the same state. Only the leader acts on
 * the events, and tells the machine by further commands what the services have said.
 *
 * <p>All methods must be called on one loop, but snapshots may be written on any thread.
 */
public final class ServiceMachine {
  private final Limits newestLimits;
  private final SuspensionRules rules;
  private final List<ServiceEvent> events = new ArrayList<>();

  /** The time in the last {@link ServiceEvent.NextDue}; -1 if the next timer must be reported. */
  private long reportedDue = Long.MAX_VALUE;

  private int limitsVersion;

  /** The heap for which the limits are, in MiB; 0 for the base heap. */
  private long heap;

  private Limits limits;
  private long epoch;
  private Placement placement;
  private Place place = Place.GROUP;
  private Deployments deployments;
  private VirtualObjects objects;
  private Invocations invocations;
  private Attempts attempts;
  private DeploymentRegistry registry;
  private ControlCommands controls;

  /**
   * Whether the last command had no quorum time. After a restore, whether the snapshot may hold
   * delays of a rule level below 0.8. Snapshots lack this field, so only a leader reads it, and it
   * never decides the effect of a command.
   */
  private volatile boolean delaysUseLogTime;

  /**
   * Creates a machine without services.
   *
   * @param limits the limits in their newest version
   * @param rules the reference's or a student's
   */
  public ServiceMachine(Limits limits, SuspensionRules rules) {
    newestLimits = limits;
    this.rules = rules;
    install(MachineState.EMPTY);
  }

  private void install(MachineState state) {
    limitsVersion = state.limits();
    heap = state.heap();
    Limits ofVersion =
        limitsVersion >= Limits.RAISED
            ? newestLimits
            : OldStates.limitsOf(limitsVersion, newestLimits);
    limits = ofVersion.forHeap(heap);
    epoch = state.epoch();
    placement = state.placement();
    place = state.place();
    deployments = new Deployments(state.directory());
    objects = new VirtualObjects(limits, state);
    invocations = new Invocations(limits, deployments, objects, events::add, rules, state);
    LimitChecks checks = new LimitChecks(limits, invocations, events::add);
    Commands commands = new Commands(checks, objects, invocations);
    attempts = new Attempts(checks, deployments, objects, invocations, commands);
    registry = new DeploymentRegistry(limits, placement, deployments, invocations);
    controls = new ControlCommands(limits, deployments, objects, invocations);
  }

  /**
   * Applies a command.
   *
   * @param logTimeMillis the log time of the command, which is the same on every replica
   */
  public ServiceReply apply(ServiceCommand command, long logTimeMillis) {
    return apply(command, logTimeMillis, Room.getDefaultInstance(), List.of());
  }

  /**
   * Applies a command. A Receive comes with the messages that it has taken from other machines.
   *
   * @param room empty if the record has none
   */
  ServiceReply apply(
      ServiceCommand command, long logTimeMillis, Room room, List<Message> received) {
    if (isEmpty() && !command.hasPutDeployment()) {
      return applyWithoutServices(command);
    }
    if (room.getRetention() > 0 && !keys().isInUse()) {
      install(state().withKeys(limits));
    }
    if (limitsVersion < Limits.RAISED && Rules.of(room).has(Rule.RAISES_LIMITS)) {
      limitsVersion = Limits.RAISED;
      install(state());
    }
    boolean beginsRetaining = beginsRetaining(room);
    if (beginsRetaining) {
      limitsVersion = Limits.RETAINING;
      install(state());
    }
    limit(command, room);
    if (beginsRetaining) {
      invocations.retention().adoptState(logTimeMillis);
    }
    invocations.advance(logTimeMillis);
    delaysUseLogTime = room.getQuorumTime() == 0;
    if (command.getEpoch() < 1 && isOfLeader(command)) {
      return Replies.invalid("only a leader appends such a command, but the epoch is missing");
    }
    if (command.getEpoch() != 0 && !isEmpty()) {
      if (command.getEpoch() < epoch) {
        return Replies.refused(
            Status.STALE_EPOCH,
            String.format(
                Locale.ROOT, "epoch %d is over, the present one is %d", command.getEpoch(), epoch));
      }
      epoch = command.getEpoch();
      if (command.getHeap() > 0 && command.getHeap() != heap) {
        heap = command.getHeap();
        install(state());
        limit(command, room);
      }
    }
    return switch (command.getKindCase()) {
      case LEAD -> lead(command.getEpoch());
      case PUT_DEPLOYMENT -> put(command.getPutDeployment());
      case REMOVE_DEPLOYMENT -> registry.remove(command.getRemoveDeployment().getId());
      case CHANGE_SERVICE -> registry.change(command.getChangeService());
      case INVOKE ->
          isRegistry()
              ? Replies.invalid("the partitions run the calls of registered services")
              : invocations.admission().invokeForClient(command.getInvoke());
      case INPUT_PART -> addInput(command.getInputPart());
      case TOLD -> attempts.applyServiceMessages(command.getTold(), command.getEpoch());
      case ATTEMPT_FAILED -> attempts.failed(command.getAttemptFailed(), command.getEpoch());
      case DUE -> due(command.getDue().getLimits());
      case SIGNAL -> controls.signal(command.getSignal());
      case KILL -> controls.kill(command.getKill().getId());
      case CONTROL -> controls.control(command.getControl());
      case CLEAR_STATE -> controls.clear(command.getClearState(), objects::remove);
      case CLEAR_FINISHED -> controls.clearFinished(command.getClearFinished());
      case DIVIDE -> Replies.OK; // ServiceMachines has carried it out.
      case RECEIVE -> {
        received.forEach(this::deliver);
        yield Replies.OK;
      }
      case KIND_NOT_SET -> Replies.invalid("the command cannot be read, or is of an unknown kind");
    };
  }

  /** Returns whether a record with this room would be the first one of rule level 0.20. */
  private boolean beginsRetaining(Room room) {
    return limitsVersion < Limits.RETAINING && Rules.of(room).has(Rule.RETAINS_WORKFLOW_STATE);
  }

  private void limit(ServiceCommand command, Room room) {
    Limits.Share share = share(command.getOthers(), room);
    invocations.limit(share, room);
    invocations.table().journals().limit(share, command.getOthers(), invocations.rules());
    invocations.table().allowance().limit(command.getOthers(), invocations.rules());
    objects.follow(directory());
    objects.limit(command, invocations.rules());
  }

  private Limits.Share share(Usage others, Room room) {
    int partitions = Math.max(1, placement.partitions());
    Limits.Share all = limits.share(partitions, others);
    Limits.Share share = room.getShrinkOutputs() ? all.withFewOutputs() : all;
    return Rules.of(room).has(Rule.OUTPUTS_GIVE_WAY)
        ? share.within(room, partitions, others)
        : share;
  }

  KeyTable keys() {
    return invocations.table().callKeys().table();
  }

  /**
   * Returns whether a record at this time would fire a timer, let keys or the state of workflows
   * expire, or free the room of outputs.
   */
  public boolean isOutdated(long logTimeMillis, Room room, Usage others) {
    if (mustConvertDelays(room) || objects.firstExpired(logTimeMillis) != null) {
      return true;
    }
    // Until its first record of level 0.20, a partition does not count its finished workflows.
    if (beginsRetaining(room) && objects.view().size() > 0) {
      return true;
    }
    // The invoker waits on the monotonic clock, so it does not notice a jump of quorum time.
    if (invocations.waits().timers.hasDue(logTimeMillis, room.getQuorumTime())) {
      return true;
    }
    return keys().isInUse()
        ? keys().isOutdated(logTimeMillis, room.getRetention())
            || invocations.table().hasOutputsToDelete(share(others, room), logTimeMillis)
        : invocations.table().ended().size() > 0;
  }

  /**
   * Returns whether the next command with this room must convert the stored delays; see {@link
   * LogTimeDelays}. May be called on any thread.
   */
  public boolean mustConvertDelays(Room room) {
    return delaysUseLogTime && room.getQuorumTime() > 0;
  }

  /** Returns whether this is the machine of the Raft group, and it has only the deployments. */
  private boolean isRegistry() {
    return placement.isDivided() && place.isGroup();
  }

  void deliver(Message message) {
    Allowance allowance = invocations.table().allowance();
    allowance.setOpen(message.getUsesAllowance());
    invocations.messages().deliver(message);
    allowance.setOpen(false);
  }

  private static boolean isOfLeader(ServiceCommand command) {
    return command.hasLead() || command.hasTold() || command.hasAttemptFailed();
  }

  /**
   * Answers a command while no service was ever registered. It must change nothing, because
   * snapshots contain nothing of this machine until then.
   */
  private ServiceReply applyWithoutServices(ServiceCommand command) {
    if (command.hasLead()) {
      return lead(command.getEpoch());
    }
    return Replies.refused(Status.NOT_FOUND, "no service is registered");
  }

  private ServiceReply lead(long newEpoch) {
    List<String> ready = new ArrayList<>();
    for (PersistentMap.Entry<String, Invocation> entry : invocations.table().running()) {
      if (entry.value().canRun(invocations.time())) {
        ready.add(entry.key());
      }
    }
    events.add(new ServiceEvent.Led(newEpoch, ready));
    reportedDue = -1;
    return Replies.OK;
  }

  private ServiceReply put(PutDeployment command) {
    ServiceReply planned = plan(command);
    Deployment deployment = planned.getDeployment();
    if (planned.getStatus() != Status.OK
        || Objects.equals(directory().deployments().get(deployment.getId()), deployment)) {
      return planned;
    }
    if (isEmpty() && command.getLimits() != limitsVersion) {
      limitsVersion = command.getLimits();
      install(state());
    }
    registry.put(deployment);
    return planned;
  }

  /**
   * Returns the reply to a registration, and changes nothing. The reply contains the deployment as
   * it would be stored.
   */
  public ServiceReply plan(PutDeployment command) {
    return registry.plan(command);
  }

  /**
   * Returns a refusal if an invocation of this machine needs a deployment, and changes nothing.
   *
   * @param removal the rules under which the deployment would be removed
   */
  public ServiceReply planRemoval(String deployment, Rules removal) {
    return registry.planRemoval(deployment, removal);
  }

  /** The timers were executed already, because log time has moved. Reports the next one again. */
  private ServiceReply due(int limitsOfLeader) {
    if (limitsOfLeader > limitsVersion) {
      limitsVersion = limitsOfLeader;
      install(state());
    }
    reportedDue = -1;
    return Replies.OK;
  }

  private ServiceReply addInput(InputPart part) {
    Invocation invocation = invocations.table().running(part.getId());
    if (invocation != null) {
      invocations.inputs().add(invocation, part);
    } else if (!hasEnded(part.getId())) {
      return controls.endedOrUnknown(part.getId());
    }
    return invocations.admission().found(part.getId());
  }

  /** Returns whether the input of a call, or of another call with its key, is stored whole. */
  public Acceptance acceptance(Invoke call) {
    return invocations.admission().acceptance(call);
  }

  /** Returns the reply to a command that deletes state, and changes nothing. */
  public ServiceReply plan(ClearState command) {
    return controls.clear(command, id -> {});
  }

  /** Returns whether an output says that the input of its invocation was discarded. */
  public static boolean reportsDiscardedInput(ByteString output) {
    return output.equals(LongInputs.TIMED_OUT);
  }

  /** Returns whether an invocation is known to have ended. Its output may have been deleted. */
  public boolean hasEnded(String id) {
    return invocations.table().hasEnded(id);
  }

  /** Returns whether an unknown id may belong to an evicted call that found no room for its id. */
  public boolean mayHaveEvicted(String id) {
    return invocations.table().evicted().mayLack(id);
  }

  /** Returns the estimated heap that the state needs without its {@link #keys}, in bytes. */
  long heapBytes() {
    return objects.sizes().heapBytes() + invocations.table().heapBytes() + outboxes().weight();
  }

  /** Returns the part of {@link #heapBytes} that the state of finished workflows needs. */
  long finishedHeapBytes() {
    return objects.sizes().finished().total();
  }

  /** See {@link JournalRoom#isLightlyLoaded}. */
  public boolean isLightlyLoaded(int maxRunnable, int partitions) {
    return invocations.table().journals().isLightlyLoaded(maxRunnable, partitions);
  }

  /** Returns the size of the invocations that have not ended and of their messages, in bytes. */
  public long journalBytes() {
    return invocations.table().journals().weight() + outboxes().weight();
  }

  /** Returns the sum of {@link #journalBytes} of all partitions from which clients are refused. */
  public long journalLimit() {
    return limits.share(1, Usage.getDefaultInstance()).clients();
  }

  /** Returns the size of the state of each service's objects, in bytes. */
  public Map<String, Long> stateBytesByService() {
    return objects.sizes().objects().byService();
  }

  /** Returns the heap of the finished workflows of each service, in bytes. */
  public Map<String, Long> finishedBytesByService() {
    return objects.sizes().finished().byService();
  }

  /** Returns the heap of the other workflows of each service, in bytes. */
  public Map<String, Long> unfinishedBytesByService() {
    return objects.sizes().unfinished().byService();
  }

  /** Returns {@code SERVICE/HANDLER} for the calls that wait for the room of the workflows. */
  Set<String> waitingHandlers() {
    return invocations.table().waitingHandlers();
  }

  /** Returns how long a workflow that finishes keeps its state, unless its client wants more. */
  public long workflowRetentionMillis(String service) {
    return invocations.retention().ofWorkflow(service);
  }

  /** Returns the limit for the sum of {@link #stateBytesByService} of all partitions, in bytes. */
  public long stateLimit() {
    // Until a service is registered, the field "limits" has version 0, which lacks this limit.
    return newestLimits.forHeap(heap).maxStateBytes();
  }

  /**
   * Returns whether an invocation keeps {@link DeadlockDetector} from acting, whatever its size.
   */
  public boolean blocksOthers(Invocation invocation) {
    return invocations.table().journals().deadlocks().isAwaitedAndIndependent(invocation);
  }

  Usage usage() {
    CallStacks stacks = invocations.table().journals().stacks();
    StateSizes sizes = objects.sizes();
    return Usage.newBuilder()
        .setState(sizes.objects().total() + sizes.unfinishedWeight())
        .setFinishedWorkflows(sizes.finishedWeight())
        .setObjects(sizes.objects().total())
        .setWorkflows(sizes.workflowHeap())
        .setJournals(invocations.table().journals().weight())
        .setLargestJournal(invocations.table().journals().largest())
        .setBlockedJournals(invocations.table().journals().blockedWeight())
        .setLargestChain(stacks.largest())
        .setWaitingCallers(stacks.waitingWeight())
        .setActiveCallees(stacks.activeCallees())
        .setWaiting(invocations.table().journals().deadlocks().waiting())
        .setOutputs(invocations.table().endedWeight())
        .setHistories(invocations.table().historyWeight())
        .setPinned(invocations.table().pinnedWeight())
        .setOutboxes(outboxes().weight())
        .putAllAllowance(invocations.table().allowance().byHandler())
        .setAllowanceInOutboxes(outboxes().allowanceWeight())
        .build();
  }

  Outboxes outboxes() {
    return invocations.messages().outboxes();
  }

  /** Returns whether the receivers have taken all messages of this machine on this node. */
  public boolean isDelivered() {
    return outboxes().weight() == 0;
  }

  /** Returns the rules of the command that was applied last. */
  public Rules rules() {
    return invocations.rules();
  }

  public Placement placement() {
    return placement;
  }

  /** Returns the log time of the last command; 0 until a service is registered. */
  public long logTimeMillis() {
    return invocations.time();
  }

  /**
   * Returns whether a leader's command would change the limits, because they are for another heap.
   *
   * @param mebibytes the smallest heap of all nodes; 0 if it is not known
   */
  public boolean hasLimitsOfOtherHeap(long mebibytes) {
    return epoch > 0 && mebibytes > 0 && mebibytes != heap;
  }

  /** Returns the highest epoch of a leader. */
  public long epoch() {
    return epoch;
  }

  /** Returns the events since the last call, in the order of the log. */
  public List<ServiceEvent> takeEvents() {
    long due = invocations.nextDue();
    if (due != reportedDue) {
      reportedDue = due;
      events.add(new ServiceEvent.NextDue(due));
    }
    List<ServiceEvent> taken = List.copyOf(events);
    events.clear();
    return taken;
  }

  /**
   * Returns what the next attempt of an invocation needs. Call this when the invocation was
   * reported in {@link ServiceEvent.Ready} or {@link ServiceEvent.Led}.
   *
   * @return empty if the invocation has ended, is suspended, or waits for its next attempt. It is
   *     reported again when it can run
   */
  public Optional<AttemptStart> start(String id) {
    return attempts.start(id);
  }

  /** Returns the states of all virtual objects and workflows. */
  public PersistentMap<ObjectId, VirtualObject> objects() {
    return objects.view();
  }

  public ServiceDirectory directory() {
    return deployments.directory();
  }

  /** Returns at most {@code max} invocations that have not ended, in the order of their ids. */
  public List<Invocation> invocations(int max) {
    List<Invocation> found = new ArrayList<>();
    for (PersistentMap.Entry<String, Invocation> entry : invocations.table().running()) {
      if (found.size() == max) {
        break;
      }
      found.add(entry.value());
    }
    return found;
  }

  /** Returns the last states of the invocations that have ended, in the order of their ids. */
  public List<Invocation> endedInvocations() {
    List<Invocation> found = new ArrayList<>();
    for (PersistentMap.Entry<String, EndedInvocation> entry : invocations.table().ended()) {
      found.add(invocations.table().history(entry.value()));
    }
    return found;
  }

  public int invocationCount() {
    return invocations.table().running().size();
  }

  /** Returns an invocation. If it has ended, its journal may have been deleted. */
  public Optional<Invocation> invocation(String id) {
    Invocation running = invocations.table().running(id);
    return running == null
        ? Optional.ofNullable(invocations.table().ended(id)).map(invocations.table()::history)
        : Optional.of(running);
  }

  /** Returns whether an invocation was accepted and has not ended. */
  public boolean isRunning(String id) {
    return invocations.table().accepted(id) != null;
  }

  /** Returns the output of an invocation that has ended: a serialized OutputCommand. */
  public Optional<ByteString> output(String id) {
    return Optional.ofNullable(invocations.table().ended(id)).map(EndedInvocation::getOutput);
  }

  /** Returns the event that has reported the end of an invocation, while its output is stored. */
  public Optional<ServiceEvent.Ended> endOf(String id) {
    return Optional.ofNullable(invocations.table().ended(id))
        .map(
            end -> new ServiceEvent.Ended(id, end.getService(), end.getHandler(), end.getOutput()));
  }

  /**
   * Returns the log time at which the key of an ended invocation expires, or its output if it has
   * no key; 0 if the invocation has not ended or the key has expired.
   */
  public long expiry(String id) {
    EndedInvocation ended = invocations.table().ended(id);
    return ended == null ? 0 : invocations.table().callKeys().expiry(ended);
  }

  /** Returns whether an invocation is paused because its retry policy allows no further attempt. */
  public boolean isOutOfAttempts(Invocation invocation) {
    if (!invocation.isPaused()) {
      return false;
    }
    InvocationState state = invocation.state();
    Handler handler =
        deployments.handler(state.getDeployment(), state.getService(), state.getHandler());
    // A call that was paused below rule level 0.6 lacks the reason, so the policy must tell it.
    return state.getOutOfAttempts()
        || RetryDelays.isLast(handler.getRetryPolicy(), invocation.countedFailures());
  }

  /**
   * Returns the id of the invocation that a call with an idempotency key has created.
   *
   * @param key empty for a service without keys
   * @param handler empty, like the idempotency key, for the run of a workflow
   */
  public Optional<String> find(String service, String key, String handler, String idempotencyKey) {
    return Optional.ofNullable(
        invocations.table().find(new CallKey(new ObjectId(service, key), handler, idempotencyKey)));
  }

  /** Returns whether no service was ever registered. */
  public boolean isEmpty() {
    return invocations.order() == 0;
  }

  /**
   * Returns the state in which each invocation stores the commands that wait for its output, so
   * that these may move to other partitions.
   */
  MachineState stateWithWaiters() {
    for (Map.Entry<String, Waiter> waiting : invocations.waits().outputs.entries()) {
      Invocation callee = invocations.running(waiting.getKey());
      if (!callee.state().getWaitersList().contains(waiting.getValue())) {
        invocations.table().put(callee.with(state -> state.addWaiters(waiting.getValue())));
      }
    }
    return state();
  }

  /** Returns a view of the state, which later commands do not change. */
  MachineState state() {
    return new MachineState(
        invocations.time(),
        epoch,
        limitsVersion,
        heap,
        invocations.order(),
        directory(),
        objects.view(),
        invocations.table().running(),
        invocations.table().ended(),
        invocations.table().histories(),
        keys(),
        invocations.table().evicted(),
        placement,
        place,
        outboxes().view());
  }

  void restore(MachineState state) {
    install(state);
    // A snapshot does not say which clock its delays use. Only the limits of rule level 0.17 prove
    // that a record with quorum time has been applied.
    delaysUseLogTime = limitsVersion < Limits.RAISED && state.running().size() > 0;
    events.clear();
    events.add(new ServiceEvent.Restored());
    reportedDue = -1;
  }
}
