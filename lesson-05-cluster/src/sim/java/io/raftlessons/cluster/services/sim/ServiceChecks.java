package io.raftlessons.cluster.services.sim;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.services.machine.Invocation;
import io.raftlessons.cluster.services.machine.ServiceMachine;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.FrameDecoder;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Suspension;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.Violation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks the replicated state of registered services in one partition after each command. */
final class ServiceChecks {
  private final ReachCounters reach;
  private final Place place;
  private final LateMessages late;
  private final SuspensionCheck suspensions;
  private final ObjectOrderCheck order;

  /** Hashes of the results and of the invocations, by log index. */
  private final Map<Long, Integer> hashes = new TreeMap<>();

  /** The log index up to which the commands were checked. All servers apply the same ones. */
  private long checkedTo;

  private Set<String> known = new TreeSet<>();

  ServiceChecks(Place place, ReachCounters reach, LateMessages late) {
    this.place = place;
    this.reach = reach;
    this.late = late;
    suspensions = new SuspensionCheck(reach);
    order = new ObjectOrderCheck(reach);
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
          "%s has another state than an earlier server after entry %d of %s"
              .formatted(server, index, place));
    }
    if (index > checkedTo) {
      checkedTo = index;
      check(command, reply.getStatus(), machine);
      suspensions.checkNoLostWakeUp(running);
      order.check(index, running);
      forgetEnded(running);
    }
  }

  private void forgetEnded(List<Invocation> running) {
    Set<String> ids = new TreeSet<>();
    running.forEach(status -> ids.add(status.id()));
    for (String id : known) {
      if (!ids.contains(id)) {
        suspensions.ended(id);
        late.ended(id);
      }
    }
    known = ids;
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
      List<Frame> frames = new ArrayList<>(new FrameDecoder().take(service.getTold().getFrames()));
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
