package io.raftlessons.cluster.services.machine;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.Rules;
import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.services.ServiceDirectory;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.Usage;
import io.raftlessons.replication.keyvalue.PersistentMap;
import java.util.Comparator;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Stores the states of virtual objects and workflows, except empty states. */
final class VirtualObjects {
  static final String CLUSTER_FULL =
      "the cluster is full; delete data, and this call continues, or kill it";

  private static final String WORKFLOWS_FULL =
      "the state of all workflows would need more than %d bytes; this call continues when earlier"
          + " workflows have expired or were deleted. 'cluster doctor' names them";

  /** The log time at which the retention of an object ends. */
  private record End(long time, ObjectId object) {}

  private final Limits limits;
  private final int partitions;
  private PersistentMap<ObjectId, VirtualObject> objects;

  /** The directory from which {@link #sizes} knows the workflows. */
  private ServiceDirectory directory;

  private StateSizes sizes;

  /** One element for each object with a retention. */
  private final TreeSet<End> ends =
      new TreeSet<>(Comparator.comparingLong(End::time).thenComparing(End::object));

  /** Whether the cluster was full when the leader appended the current command. */
  private boolean full;

  /** Whether the current command has {@link Rule#WORKFLOW_ROOM}. */
  private boolean hasWorkflowRoom;

  /** The heap for the workflows of all partitions, according to the current command, in bytes. */
  private long workflowRoom;

  /** The usage of the other partitions, according to the current command. */
  private Usage others = Usage.getDefaultInstance();

  VirtualObjects(Limits limits, MachineState state) {
    this.limits = limits;
    partitions = Math.max(1, state.placement().partitions());
    objects = state.objects();
    directory = state.directory();
    sizes = measure(directory.workflows());
    objects.forEach(object -> countEnd(object.key(), object.value(), 1));
  }

  private StateSizes measure(Set<String> workflowServices) {
    StateSizes all = new StateSizes(workflowServices);
    objects.forEach(object -> all.count(object.key(), object.value(), 1));
    return all;
  }

  /** Sets the limits for the current command. */
  void limit(ServiceCommand command, Rules rules) {
    full = command.getFull();
    hasWorkflowRoom = rules.has(Rule.WORKFLOW_ROOM);
    workflowRoom = command.getWorkflowRoom();
    others = command.getOthers();
  }

  /** Counts all state again if other services are workflows, as a restored replica would. */
  void follow(ServiceDirectory current) {
    if (!current.equals(directory)) {
      Set<String> workflows = current.workflows();
      if (!workflows.equals(sizes.workflowServices())) {
        sizes = measure(workflows);
      }
    }
    directory = current;
  }

  StateSizes sizes() {
    return sizes;
  }

  /** Returns whether finished workflows have reached the limit that only rule level 0.20 has. */
  boolean reachesEarlierFinishedLimit() {
    return !hasWorkflowRoom
        && sizes.finishedWeight() + others.getFinishedWorkflows() >= limits.maxFinishedBytes();
  }

  /** Checks that the cluster was not full when the leader appended the current command. */
  void requireNotFull() throws RefusedCommandException {
    if (full) {
      throw RefusedCommandException.lacksRoom(SharedLimit.DATA, CLUSTER_FULL);
    }
  }

  VirtualObject get(ObjectId id) {
    VirtualObject object = objects.get(id);
    return object == null ? VirtualObject.EMPTY : object;
  }

  /**
   * Changes an object.
   *
   * @param isApproval whether the change lets a waiting call continue. A full cluster accepts it
   * @throws RefusedCommandException if all objects or all workflows would become too large. Then
   *     nothing has changed
   */
  void change(ObjectId id, VirtualObject changed, boolean isApproval)
      throws RefusedCommandException {
    long growth = StateSizes.weight(id, changed) - StateSizes.weight(id, get(id));
    if (growth > 0 && !isApproval) {
      requireNotFull();
    }
    if (!hasWorkflowRoom) {
      requireRoomForObjects(growth, sizes.unfinishedWeight(), others.getState());
    } else if (sizes.isWorkflow(id, changed)) {
      requireRoomForWorkflows(
          StateSizes.workflowHeap(id, changed) - StateSizes.workflowHeap(id, get(id)));
    } else {
      requireRoomForObjects(growth, 0, others.getObjects());
    }
    put(id, changed);
  }

  private void requireRoomForWorkflows(long growth) throws RefusedCommandException {
    if (growth > 0 && sizes.workflowHeap() + others.getWorkflows() + growth > workflowRoom) {
      throw RefusedCommandException.lacksRoom(
          SharedLimit.WORKFLOWS, String.format(Locale.ROOT, WORKFLOWS_FULL, workflowRoom));
    }
  }

  /**
   * Checks that the objects may grow.
   *
   * @param workflowBytes the workflows of this partition that count as objects
   * @param othersBytes what the other partitions take of the limit
   */
  private void requireRoomForObjects(long growth, long workflowBytes, long othersBytes)
      throws RefusedCommandException {
    long used = sizes.objects().total() + workflowBytes;
    if (growth > 0 && used + growth > limits.stateShare(partitions, othersBytes)) {
      throw RefusedCommandException.lacksRoom(
          SharedLimit.OBJECT_STATE,
          String.format(
              Locale.ROOT,
              "the state of all objects would be larger than %d bytes; clear state that is no longer needed, and this call continues, or kill it",
              limits.maxStateBytes()));
    }
  }

  private void put(ObjectId id, VirtualObject changed) {
    count(id, get(id), -1);
    count(id, changed, 1);
    objects = changed.weight() == 0 ? objects.without(id) : objects.with(id, changed);
  }

  /**
   * Updates all fields that follow from the objects.
   *
   * @param sign 1 if the object is added, and -1 if it is removed
   */
  private void count(ObjectId id, VirtualObject object, int sign) {
    sizes.count(id, object, sign);
    countEnd(id, object, sign);
  }

  private void countEnd(ObjectId id, VirtualObject object, int sign) {
    if (object.weight() > 0 && object.retention() != null) {
      End end = new End(object.retainedUntil(), id);
      if (sign > 0) {
        ends.add(end);
      } else {
        ends.remove(end);
      }
    }
  }

  /** Replaces the retention of an object. An empty object gets none, because it is not stored. */
  void retain(ObjectId id, @Nullable Retention retention) {
    if (!Objects.equals(get(id).retention(), retention)) {
      put(id, get(id).withRetention(retention));
    }
  }

  /** Returns an object whose retention has ended at this log time; null if there is none. */
  @Nullable ObjectId firstExpired(long time) {
    return ends.isEmpty() || ends.first().time() > time ? null : ends.first().object();
  }

  /** Returns the workflow whose state a finished run has left. This may take milliseconds. */
  Optional<ObjectId> leftBy(String run) {
    ByteString bytes = InvocationIds.toBytes(run);
    for (PersistentMap.Entry<ObjectId, VirtualObject> object : objects) {
      Retention retention = object.value().retention();
      if (retention != null && retention.run().equals(bytes)) {
        return Optional.of(object.key());
      }
    }
    return Optional.empty();
  }

  void remove(ObjectId id) {
    put(id, VirtualObject.EMPTY);
  }

  void removePromises(ObjectId id) {
    put(id, get(id).withoutPromises());
  }

  /** Deletes the state of a service's finished workflows. */
  void removeFinished(String service) {
    for (PersistentMap.Entry<ObjectId, VirtualObject> object : view()) {
      if (object.key().service().equals(service) && object.value().isFinishedWorkflow()) {
        remove(object.key());
      }
    }
  }

  PersistentMap<ObjectId, VirtualObject> view() {
    return objects;
  }
}
