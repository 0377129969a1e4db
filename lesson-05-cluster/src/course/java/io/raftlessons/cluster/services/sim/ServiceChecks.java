package io.raftlessons.cluster.services.sim;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.services.machine.ErrorKinds;
import io.raftlessons.cluster.services.machine.Invocation;
import io.raftlessons.cluster.services.machine.ServiceMachine;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.machine.wire.InvocationState.ErrorKind;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.FrameDecoder;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Suspension;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.Violation;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Checks the replicated state of registered services in one partition after each command. */
final class ServiceChecks {
  private final ReachCounters reach;
  private final Place place;
  private final LateMessages late;
  private final SuspensionCheck suspensions;
  private final ObjectOrderCheck order;
  private final ApprovalCheck approvals;
  private final AcceptanceCheck acceptance;
  private final ProgramFailures failures;
  private final RaisedLimitsCheck raisedLimits;
  private final WorkflowRoomCheck workflowRoom;

  /** Hashes of the results and of the invocations, by log index. */
  private final Map<Long, Integer> hashes = new TreeMap<>();

  /** The log index up to which the commands were checked. All servers apply the same ones. */
  private long checkedTo;

  /** The log time of the command at {@link #checkedTo}, in milliseconds. */
  private long logTimeMillis;

  /** The running invocations before the current command, by id. */
  private Map<String, Invocation> known = new TreeMap<>();

  ServiceChecks(
      Place place,
      ReachCounters reach,
      LateMessages late,
      AcceptanceCheck acceptance,
      ProgramFailures failures,
      RunLimits limits) {
    this.failures = failures;
    this.acceptance = acceptance;
    this.place = place;
    this.reach = reach;
    this.late = late;
    suspensions = new SuspensionCheck(reach);
    order = new ObjectOrderCheck(reach);
    approvals = new ApprovalCheck(reach);
    raisedLimits = new RaisedLimitsCheck(limits, reach);
    workflowRoom = new WorkflowRoomCheck(reach);
  }

  long logTimeMillis() {
    return logTimeMillis;
  }

  void applied(
      String server,
      long index,
      ServiceCommand command,
      ServiceReply reply,
      ServiceMachine machine) {
    boolean hasBegun = reply.getStatus() != ServiceReply.Status.NOT_BEGUN;
    List<Invocation> running = hasBegun ? machine.invocations(Integer.MAX_VALUE) : List.of();
    int hash = reply.hashCode();
    for (Invocation call : running) {
      hash = Objects.hash(hash, call.state(), call.journal().weight());
    }
    Integer other = hashes.putIfAbsent(index, hash);
    if (other != null && other != hash) {
      throw new Violation(
          "ReplicasAreEqual",
          String.format(
              Locale.ROOT,
              "%s has another state than an earlier server after entry %d of %s",
              server,
              index,
              place));
    }
    if (index > checkedTo) {
      checkedTo = index;
      logTimeMillis = machine.logTimeMillis();
      check(command, reply.getStatus(), machine);
      suspensions.checkNoLostWakeUp(running);
      order.check(index, running);
      acceptance.check(running);
      approvals.check(command, reply, machine.rules(), running);
      raisedLimits.check(reply, machine, running);
      workflowRoom.check(command, reply, machine);
      running.forEach(call -> countLimits(command, call.state()));
      failures.observe(machine);
      forgetEnded(command, reply, running, machine);
    }
  }

  /** Counts the situations that only tiny limits cause. */
  private void countLimits(ServiceCommand command, InvocationState state) {
    InvocationState before = stateBefore(state.getId());
    if (before.getMissing() > 0 && state.getMissing() == 0) {
      reach.count("long input: complete under " + rulesOf(before));
    }
    if (before.getMissing() > 0
        && !state.getIdempotencyKey().isEmpty()
        && state.getIdempotencyKey().equals(command.getInvoke().getIdempotencyKey())
        && !state.getId().equals(command.getInvoke().getId())) {
      reach.count("long input: met by a retry under " + rulesOf(before));
    }
    if (before.getMissing() == 0
        && !before.getPartial().isEmpty()
        && state.getPartial().isEmpty()
        && !command.hasTold()) {
      reach.count("long message: interrupted");
    }
    if (before.getTicket() == 0 && state.getTicket() > 0) {
      reach.count("full: handler waits for room");
    }
    if (!before.getTriedReserve() && state.getTriedReserve()) {
      reach.count("full: reserve is too small");
    }
    if (state.getFailures() > before.getFailures()
        && ErrorKinds.of(state) == ErrorKind.OBJECT_STATE_FULL) {
      reach.count("full: handler waits for room for state");
    }
    if (state.getFailures() > before.getFailures()
        && ErrorKinds.of(state) == ErrorKind.WORKFLOWS_FULL) {
      reach.count("full: handler waits for room for workflows");
    }
    if (before.getMissing() > 0
        && state.getWorkflow()
        && state.getKey().equals(command.getInvoke().getKey())
        && !state.getId().equals(command.getInvoke().getId())) {
      reach.count("long input: met by a retry of its workflow");
    }
  }

  /** Returns the state before the current command; an empty one for a new invocation. */
  private InvocationState stateBefore(String id) {
    Invocation before = known.get(id);
    return before == null ? InvocationState.getDefaultInstance() : before.state();
  }

  private static String rulesOf(InvocationState incomplete) {
    return incomplete.getProvisional() ? "the latest rules" : "earlier rules";
  }

  /** Returns the beginning of a message that earlier commands of the same attempt have stored. */
  private ByteString storedPart(ServiceCommand command) {
    InvocationState before = stateBefore(command.getTold().getId());
    if (before.getPartial().isEmpty()) {
      return ByteString.EMPTY;
    }
    boolean continues =
        before.getEpoch() == command.getEpoch()
            && before.getAttempt() == command.getTold().getAttempt();
    reach.count(continues ? "long message: continued" : "long message: interrupted");
    return continues ? before.getPartial() : ByteString.EMPTY;
  }

  private void forgetEnded(
      ServiceCommand command,
      ServiceReply reply,
      List<Invocation> running,
      ServiceMachine machine) {
    Map<String, Invocation> remaining = new TreeMap<>();
    running.forEach(call -> remaining.put(call.id(), call));
    for (Invocation before : known.values()) {
      String id = before.id();
      if (!remaining.containsKey(id)) {
        if (before.state().getMissing() > 0) {
          reach.count("long input: discarded by " + command.getKindCase());
        } else if (id.equals(command.getTold().getId())) {
          failures.ended(before, reply.getText(), machine);
        } else {
          failures.killed(before, machine);
        }
        suspensions.ended(id);
        late.ended(id);
      }
    }
    known = remaining;
  }

  private void check(ServiceCommand service, ServiceReply.Status status, ServiceMachine machine) {
    reach.count("command " + service.getKindCase() + ": " + status);
    if (service.hasReceive()) {
      late.received(place, service);
    }
    if (!service.hasTold() || status != ServiceReply.Status.OK) {
      return;
    }
    late.applied(place, service);
    try {
      String id = service.getTold().getId();
      List<Frame> frames =
          new FrameDecoder().take(storedPart(service).concat(service.getTold().getFrames()));
      if (frames.isEmpty()) {
        return;
      }
      Frame last = frames.get(frames.size() - 1);
      if (last.type() == MessageType.SUSPENSION) {
        suspensions.suspended(id, Suspension.parseFrom(last.content()));
        suspensions.checkSuspensionIsJustified(id, machine);
      }
    } catch (InvalidProtocolBufferException e) {
      throw new Violation("LogIsReadable", String.valueOf(e));
    } catch (IOException e) {
      throw new Violation("FramesAreComplete", String.valueOf(e));
    }
  }
}
