package io.raftlessons.cluster.services.machine;

import io.raftlessons.replication.keyvalue.PersistentMap;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Stores the states of virtual objects and workflows, except empty states. */
final class VirtualObjects {
  static final String STATE_FULL = "the state of all objects would be larger than";
  static final String CLUSTER_FULL =
      "the cluster is full; delete data, and this call continues, or kill it";

  /** About what an object needs in memory in addition to its key and its entries. */
  private static final long OVERHEAD = 128;

  /** About what an entry needs in memory in addition to its weight. */
  private static final long ENTRY = 112;

  private final Limits limits;
  private PersistentMap<ObjectId, VirtualObject> objects;

  /** The size of all objects in bytes. All replicas must compute the same. */
  private long weight;

  /**
   * The parts of {@link #weight} by service, so that no report has to read all objects. None is 0.
   */
  private final Map<String, Long> weightByService = new TreeMap<>();

  /** The number of entries of all objects. */
  private long entries;

  /** Whether the cluster was full when the leader appended the current command. */
  private boolean full;

  /** The limit of {@link #weight} for the current command. */
  private long maxWeight;

  VirtualObjects(Limits limits, PersistentMap<ObjectId, VirtualObject> objects) {
    this.limits = limits;
    this.objects = objects;
    for (PersistentMap.Entry<ObjectId, VirtualObject> object : objects) {
      addWeight(object.key(), weight(object.key(), object.value()));
      entries += object.value().size();
    }
  }

  /** Sets the limits for the current command. */
  void limit(Limits.Share share, boolean isFull) {
    maxWeight = share.state();
    full = isFull;
  }

  long weight() {
    return weight;
  }

  Map<String, Long> weightByService() {
    return Collections.unmodifiableMap(weightByService);
  }

  /** Checks that the cluster was not full when the leader appended the current command. */
  void requireNotFull() throws RefusedCommandException {
    if (full) {
      throw RefusedCommandException.lacksRoom(CLUSTER_FULL);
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
    if (growth > 0 && weight + growth > maxWeight) {
      throw RefusedCommandException.lacksRoom(
          String.format(
              Locale.ROOT,
              "%s %d bytes; clear state that is no longer needed, and this call continues, or kill it",
              STATE_FULL,
              limits.maxStateBytes()));
    }
    put(id, changed);
  }

  private void put(ObjectId id, VirtualObject changed) {
    addWeight(id, weight(id, changed) - weight(id, get(id)));
    entries += changed.size() - get(id).size();
    objects = changed.weight() == 0 ? objects.without(id) : objects.with(id, changed);
  }

  private void addWeight(ObjectId id, long bytes) {
    weight += bytes;
    if (weightByService.merge(id.service(), bytes, Long::sum) == 0) {
      weightByService.remove(id.service());
    }
  }

  void remove(ObjectId id) {
    put(id, VirtualObject.EMPTY);
  }

  void removePromises(ObjectId id) {
    put(id, get(id).withoutPromises());
  }

  /** Returns about how much heap all objects need, in bytes. */
  long heapBytes() {
    return weight + ENTRY * entries;
  }

  PersistentMap<ObjectId, VirtualObject> view() {
    return objects;
  }

  private static long weight(ObjectId id, VirtualObject object) {
    return object.weight() == 0 ? 0 : OVERHEAD + id.key().length() + object.weight();
  }
}
