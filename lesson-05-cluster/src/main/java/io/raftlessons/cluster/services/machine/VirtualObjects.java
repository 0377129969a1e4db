package io.raftlessons.cluster.services.machine;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.wire.Usage;
import io.raftlessons.replication.keyvalue.PersistentMap;
import java.util.Comparator;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Stores the states of virtual objects and workflows, except empty states. */
final class VirtualObjects {
  static final String CLUSTER_FULL =
      "the cluster is full; delete data, and this call continues, or kill it";

  /** About what an object needs in memory in addition to its key and its entries. */
  private static final long OVERHEAD = 128;

  /** About what an entry needs in memory in addition to its weight. */
  private static final long ENTRY = 112;

  /** About what a {@link Retention} needs in memory. */
  private static final long RETENTION = 144;

  /** The log time at which the retention of an object ends. */
  private record End(long time, ObjectId object) {}

  private final Limits limits;
  private PersistentMap<ObjectId, VirtualObject> objects;

  /** The size of all objects except finished workflows. */
  private final ServiceSizes live = new ServiceSizes();

  /** What the finished workflows take of their limit; see {@link #finishedWeight}. */
  private final ServiceSizes finished = new ServiceSizes();

  /** About how much heap all objects need, in bytes. */
  private long heapBytes;

  /** The part of {@link #heapBytes} that the finished workflows need. */
  private long finishedHeapBytes;

  /** One element for each object with a retention. */
  private final TreeSet<End> ends =
      new TreeSet<>(Comparator.comparingLong(End::time).thenComparing(End::object));

  /** Whether the cluster was full when the leader appended the current command. */
  private boolean full;

  /** The limit of {@link #live} for the current command. */
  private long maxWeight;

  /** The limit of {@link #finished} for the current command: what the other partitions leave. */
  private long maxFinished;

  VirtualObjects(Limits limits, PersistentMap<ObjectId, VirtualObject> objects) {
    this.limits = limits;
    this.objects = objects;
    for (PersistentMap.Entry<ObjectId, VirtualObject> object : objects) {
      count(object.key(), object.value(), 1);
    }
  }

  /** Sets the limits for the current command. */
  void limit(Limits.Share share, Usage others, boolean isFull) {
    maxWeight = share.state();
    maxFinished = limits.maxFinishedBytes() - others.getFinishedWorkflows();
    full = isFull;
  }

  ServiceSizes live() {
    return live;
  }

  ServiceSizes finished() {
    return finished;
  }

  /** Returns whether the finished workflows of all partitions leave room for a further one. */
  boolean admitsWorkflow() {
    return finished.total() < maxFinished;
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
   * @throws RefusedCommandException if all objects together would become too large. Then nothing
   *     has changed
   */
  void change(ObjectId id, VirtualObject changed, boolean isApproval)
      throws RefusedCommandException {
    long growth = weight(id, changed) - weight(id, get(id));
    if (growth > 0 && !isApproval) {
      requireNotFull();
    }
    if (growth > 0 && live.total() + growth > maxWeight) {
      throw RefusedCommandException.lacksRoom(
          SharedLimit.OBJECT_STATE,
          String.format(
              Locale.ROOT,
              "the state of all objects would be larger than %d bytes; clear state that is no longer needed, and this call continues, or kill it",
              limits.maxStateBytes()));
    }
    put(id, changed);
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
    if (object.weight() == 0) {
      return;
    }
    heapBytes += sign * heapBytes(id, object);
    if (object.isFinishedWorkflow()) {
      finished.add(id.service(), sign * finishedWeight(id, object));
      finishedHeapBytes += sign * heapBytes(id, object);
    } else {
      live.add(id.service(), sign * weight(id, object));
    }
    if (object.retention() != null) {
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

  /** Returns about how much heap all objects need, in bytes. */
  long heapBytes() {
    return heapBytes;
  }

  long finishedHeapBytes() {
    return finishedHeapBytes;
  }

  private static long heapBytes(ObjectId id, VirtualObject object) {
    long retention = object.retention() == null ? 0 : RETENTION;
    return weight(id, object) + ENTRY * object.size() + retention;
  }

  /**
   * Returns what a finished workflow takes of its limit. By their sizes alone, workflows with tiny
   * entries would need several times as much heap as that limit says.
   */
  private static long finishedWeight(ObjectId id, VirtualObject workflow) {
    return Math.max(weight(id, workflow), heapBytes(id, workflow) / 2);
  }

  PersistentMap<ObjectId, VirtualObject> view() {
    return objects;
  }

  private static long weight(ObjectId id, VirtualObject object) {
    return object.weight() == 0 ? 0 : OVERHEAD + id.key().length() + object.weight();
  }
}
