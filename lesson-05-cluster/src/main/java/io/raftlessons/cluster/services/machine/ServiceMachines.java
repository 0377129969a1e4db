package io.raftlessons.cluster.services.machine;

import com.google.common.collect.ImmutableSet;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.log.wire.Room;
import io.raftlessons.cluster.services.machine.wire.Message;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.Receive;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import io.raftlessons.cluster.services.wire.Usage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The machines of registered services on one node: one for the Raft group, which has the
 * deployments, and one for each partition, which has invocations and objects.
 *
 * <p>Each node has all machines, so a message between two of them needs no network. The leader of
 * the receiver finds the message in the sender's outbox on its own node, and appends a {@link
 * Receive} with its number. Each node then moves the message when it applies this record.
 *
 * <p>A node applies such a record only after the record that has sent the message. So its state
 * never contains an effect without its cause, and each snapshot is a consistent backup.
 *
 * <p>In data from before version 0.4, the Raft group may have all invocations. Its machine applies
 * their commands, until the command {@link Divide} moves its invocations to the partitions.
 *
 * <p>All methods must be called on one loop, unless they say otherwise.
 */
public final class ServiceMachines {
  private final long cluster;
  private final Limits limits;

  private final List<Place> places;

  /** The machines, by the number of their place. */
  private final List<ServiceMachine> machines;

  private final ServiceMachine group;

  /** What each machine needed after the last batch, by place. Other threads may read it. */
  private volatile List<Usage> usages = List.of();

  private volatile long heapBytes;
  private volatile long finishedBytes;
  private volatile boolean hasDeployments;

  /** {@code SERVICE/HANDLER} of the calls that waited for the workflows' room after that batch. */
  private volatile Set<String> waitingHandlers = Collections.emptySortedSet();

  private volatile StartedWorkflows startedWorkflows = StartedWorkflows.NONE;

  /** The number of idempotency keys after the last batch. Other threads may read it. */
  private volatile long keys;

  /**
   * @param cluster the fingerprint of the cluster
   * @param limits the limits for all partitions together
   */
  public ServiceMachines(
      long cluster, int partitions, Limits limits, SuspensionRules.Factory rules) {
    this.cluster = cluster;
    this.limits = limits;
    machines =
        Stream.generate(() -> new ServiceMachine(limits, rules.create()))
            .limit(partitions + 1L)
            .toList();
    places = Place.all(partitions);
    group = at(Place.GROUP);
  }

  public ServiceMachine at(Place place) {
    return machines.get(place.number());
  }

  /** Returns whether a service is registered, but the partitions do not run its calls yet. */
  public boolean mustBeDivided() {
    return !group.isEmpty() && !group.placement().isDivided();
  }

  /** Returns whether a partition has received its first message, and thus accepts commands. */
  public boolean hasBegun(Place place) {
    return at(place).outboxes().with(Place.GROUP).received() > 0;
  }

  /** Returns the command that receives all messages for a partition; empty if there are none. */
  public Optional<ServiceCommand> receiveAll(Place place) {
    if (!group.placement().isDivided()) {
      return Optional.empty();
    }
    Receive.Builder receive = Receive.newBuilder();
    boolean isNew = false;
    for (Place sender : places) {
      long sent = at(sender).outboxes().with(place).sent();
      isNew |= sent > at(place).outboxes().with(sender).received();
      receive.addNumbers(sent);
    }
    return isNew
        ? Optional.of(ServiceCommand.newBuilder().setReceive(receive).build())
        : Optional.empty();
  }

  /** Returns whether a command receives a message that is not sent on this node yet. */
  public boolean mustWait(Place place, ServiceCommand command) {
    for (Place sender : sendersOf(command)) {
      long number = command.getReceive().getNumbers(sender.number());
      if (at(sender).outboxes().with(place).sent() < number) {
        return true;
      }
    }
    return false;
  }

  /** Returns the places from which a command receives messages; empty for most commands. */
  private List<Place> sendersOf(ServiceCommand command) {
    return places.subList(0, command.getReceive().getNumbersCount());
  }

  /** Applies a command for which {@link #mustWait} is false. */
  public ServiceReply apply(Place place, ServiceCommand command, long logTimeMillis, Room room) {
    if (!place.isGroup() && !hasBegun(place) && !command.hasReceive()) {
      // Nodes that have applied Divide would give another answer than those that have not.
      return Replies.refused(Status.NOT_BEGUN, "the partition does not know the deployments yet");
    }
    if (command.hasDivide() && !group.placement().isDivided()) {
      install(group.stateWithWaiters().divide(cluster, machines.size() - 1));
    }
    // The messages of the Raft group come first, because a call may need a new deployment.
    List<Message> messages = new ArrayList<>();
    for (Place sender : sendersOf(command)) {
      long number = command.getReceive().getNumbers(sender.number());
      messages.addAll(at(sender).outboxes().take(place, number));
      at(place).outboxes().received(sender, number);
    }
    return at(place).apply(command, logTimeMillis, room, messages);
  }

  /** Updates what {@link #heapBytes} and {@link #usageBeside} return. */
  public void measure() {
    List<Usage> all = new ArrayList<>(machines.size());
    long sum = 0;
    for (ServiceMachine machine : machines) {
      all.add(machine.usage());
      sum += machine.heapBytes();
    }
    usages = all;
    heapBytes = sum;
    finishedBytes = machines.stream().mapToLong(ServiceMachine::finishedHeapBytes).sum();
    waitingHandlers =
        machines.stream()
            .flatMap(machine -> machine.waitingHandlers().stream())
            .collect(ImmutableSet.toImmutableSet());
    startedWorkflows =
        new StartedWorkflows(
            group.directory(),
            group.placement(),
            machines.stream().map(ServiceMachine::keys).toList());
    hasDeployments = !at(Place.GROUP).directory().deployments().isEmpty();
    keys = machines.stream().mapToLong(machine -> machine.keys().size()).sum();
  }

  /** Returns whether a deployment is registered. May be called on any thread. */
  public boolean hasDeployments() {
    return hasDeployments;
  }

  /** Returns the number of idempotency keys and workflows. May be called on any thread. */
  public long keys() {
    return keys;
  }

  /** Returns the size of the invocations that have not ended. May be called on any thread. */
  public long runningBytes() {
    return usages.stream().mapToLong(usage -> usage.getJournals() + usage.getOutboxes()).sum();
  }

  /** Returns the size of the invocations that have ended. May be called on any thread. */
  public long endedBytes() {
    return usages.stream().mapToLong(usage -> usage.getOutputs() + usage.getHistories()).sum();
  }

  /** Returns the heap of the state of all workflows in bytes. May be called on any thread. */
  public long workflowBytes() {
    return usages.stream().mapToLong(Usage::getWorkflows).sum();
  }

  /** Returns the heap of the state of finished workflows in bytes. May be called on any thread. */
  public long finishedBytes() {
    return finishedBytes;
  }

  /**
   * Returns whether a call of the same handler waits for the room of the workflows, in any
   * partition. May be called on any thread.
   */
  public boolean waitsForWorkflowRoom(Invoke call) {
    Set<String> waiting = waitingHandlers;
    return !waiting.isEmpty() && waiting.contains(call.getService() + "/" + call.getHandler());
  }

  /**
   * Returns the room for the record of a command. It lets a handler join workflows although none
   * may start. May be called on any thread.
   */
  public Room roomFor(ServiceCommand command, Room room) {
    boolean joins =
        room.getRefuseWorkflowsOfHandlers()
            && startedWorkflows.areOnlyJoinedBy(command.getTold().getFrames());
    return joins ? room.toBuilder().clearRefuseWorkflowsOfHandlers().build() : room;
  }

  /** Returns the estimated heap of all machines in bytes. May be called on any thread. */
  public long heapBytes() {
    return heapBytes;
  }

  /** Returns what the other machines and all outboxes need. May be called on any thread. */
  public Usage usageBeside(Place place) {
    List<Usage> all = usages;
    Usage.Builder sum = Usage.newBuilder();
    boolean isAnyBlocked = all.stream().anyMatch(usage -> usage.getBlockedJournals() > 0);
    for (int other = 0; other < all.size(); other++) {
      Usage one = all.get(other);
      sum.setOutboxes(sum.getOutboxes() + one.getOutboxes());
      sum.setAllowanceInOutboxes(sum.getAllowanceInOutboxes() + one.getAllowanceInOutboxes());
      if (other != place.number()) {
        one.getAllowanceMap()
            .forEach(
                (handler, bytes) ->
                    sum.putAllowance(handler, sum.getAllowanceOrDefault(handler, 0) + bytes));
        sum.setState(sum.getState() + one.getState())
            .setFinishedWorkflows(sum.getFinishedWorkflows() + one.getFinishedWorkflows())
            .setObjects(sum.getObjects() + one.getObjects())
            .setWorkflows(sum.getWorkflows() + one.getWorkflows())
            .setJournals(sum.getJournals() + one.getJournals())
            .setLargestJournal(Math.max(sum.getLargestJournal(), one.getLargestJournal()))
            .setBlockedJournals(sum.getBlockedJournals() + one.getBlockedJournals())
            .setLargestChain(Math.max(sum.getLargestChain(), one.getLargestChain()))
            .setWaitingCallers(sum.getWaitingCallers() + one.getWaitingCallers())
            .setActiveCallees(sum.getActiveCallees() + one.getActiveCallees())
            .setOutputs(sum.getOutputs() + one.getOutputs())
            .setHistories(sum.getHistories() + one.getHistories())
            .setPinned(sum.getPinned() + one.getPinned());
        if (isAnyBlocked) {
          sum.setWaiting(DeadlockDetector.sum(sum.getWaiting(), one.getWaiting()));
        }
      }
    }
    return sum.build();
  }

  /** Returns the state of the Raft group, and after the division also those of the partitions. */
  public List<MachineState> states() {
    return group.placement().isDivided()
        ? machines.stream().map(ServiceMachine::state).toList()
        : List.of(group.state());
  }

  /**
   * Replaces the states by those of a snapshot of the Raft group.
   *
   * @param isNewer says for each place whether the snapshot has applied more of its log
   */
  public void restore(List<MachineState> states, Predicate<Place> isNewer) {
    Placement placement = states.get(Place.GROUP.number()).placement();
    if (placement.isDivided() && placement.cluster() != cluster) {
      // The backup of another cluster, which may have had another number of partitions.
      install(List.of(MachineState.join(states, limits)));
      for (MachineState sender : states) {
        sender.channels().forEach(to -> to.outbox().forEach(sent -> group.deliver(sent.value())));
      }
    } else if (placement.isDivided() && group.placement().isDivided()) {
      catchUp(states, place -> place.isGroup() || isNewer.test(place));
    } else {
      install(states);
    }
    measure();
  }

  private void install(List<MachineState> states) {
    for (Place place : places) {
      at(place)
          .restore(
              place.number() < states.size() ? states.get(place.number()) : MachineState.EMPTY);
    }
  }

  /**
   * Checks that this node can take partitions from the snapshot of another node.
   *
   * @param isOpen says for each place whether this node's Raft group knows its log
   * @throws IOException if a partition has received messages that this node's Raft group has not
   *     sent yet
   */
  public void requireCauses(List<MachineState> states, Predicate<Place> isOpen) throws IOException {
    for (Place place : Place.partitions(states.size() - 1)) {
      long received = states.get(place.number()).channels().get(Place.GROUP.number()).received();
      if (states.get(Place.GROUP.number()).placement().cluster() != cluster
          || received > group.outboxes().with(place).sent()
          || (received > 0 && !isOpen.test(place))) {
        throw new IOException("the Raft group of this node is behind the snapshot");
      }
    }
  }

  /** Takes some machines from a snapshot. The result is consistent, because both sources are. */
  public void catchUp(List<MachineState> states, Predicate<Place> isNewer) {
    if (states.size() != machines.size() || !group.placement().isDivided()) {
      return; // The partitions in the snapshot have applied no command of registered services.
    }
    for (Place place : places) {
      if (isNewer.test(place)) {
        at(place).restore(states.get(place.number()));
      }
    }
    for (Place sender : places) {
      for (Place receiver : places) {
        at(sender).outboxes().take(receiver, at(receiver).outboxes().with(sender).received());
      }
    }
    measure();
  }
}
