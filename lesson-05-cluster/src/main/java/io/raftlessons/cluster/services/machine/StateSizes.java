package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.log.Rules.Rule;
import java.util.Set;

/**
 * Adds up the sizes of the objects and workflows of one partition, in bytes. An object counts with
 * its weight, and a workflow with the heap that it needs. All replicas must compute the same.
 */
final class StateSizes {
  /** About what an object needs in memory in addition to its key and its entries. */
  private static final long OVERHEAD = 128;

  /** About what an entry needs in memory in addition to its weight. */
  private static final long ENTRY = 112;

  /** About what a {@link Retention} needs in memory. */
  private static final long RETENTION = 144;

  /** The names of the registered workflows. */
  private final Set<String> workflowServices;

  private final ServiceSizes objects = new ServiceSizes();
  private final ServiceSizes unfinished = new ServiceSizes();
  private final ServiceSizes finished = new ServiceSizes();

  /** The heap of the {@link #objects}. */
  private long objectHeap;

  /** The weight of the unfinished workflows, for records without {@link Rule#WORKFLOW_ROOM}. */
  private long unfinishedWeight;

  /** What the finished workflows take of their limit in those records. */
  private long finishedWeight;

  StateSizes(Set<String> workflowServices) {
    this.workflowServices = workflowServices;
  }

  /**
   * Counts the state of an object or a workflow.
   *
   * @param sign 1 if the state is added, and -1 if it is removed
   */
  void count(ObjectId id, VirtualObject state, int sign) {
    if (!isWorkflow(id, state)) {
      objects.add(id.service(), sign * weight(id, state));
      objectHeap += sign * objectHeap(id, state);
      return;
    }
    long heap = workflowHeap(id, state);
    if (state.isFinishedWorkflow()) {
      finished.add(id.service(), sign * heap);
      finishedWeight += sign * Math.max(weight(id, state), heap / 2);
    } else {
      unfinished.add(id.service(), sign * heap);
      unfinishedWeight += sign * weight(id, state);
    }
  }

  /** Returns whether a state counts as a workflow. A finished one can outlast its service. */
  boolean isWorkflow(ObjectId id, VirtualObject state) {
    return state.isFinishedWorkflow() || workflowServices.contains(id.service());
  }

  static long weight(ObjectId id, VirtualObject state) {
    return state.weight() == 0 ? 0 : OVERHEAD + id.key().length() + state.weight();
  }

  private static long objectHeap(ObjectId id, VirtualObject state) {
    return weight(id, state) + ENTRY * state.size();
  }

  /** Includes the retention from the start, so that a workflow needs no room in order to end. */
  static long workflowHeap(ObjectId id, VirtualObject state) {
    return state.weight() == 0 ? 0 : objectHeap(id, state) + RETENTION;
  }

  Set<String> workflowServices() {
    return workflowServices;
  }

  ServiceSizes objects() {
    return objects;
  }

  /** Returns the heap of the workflows that run, or that have promises and have not started. */
  ServiceSizes unfinished() {
    return unfinished;
  }

  ServiceSizes finished() {
    return finished;
  }

  long workflowHeap() {
    return unfinished.total() + finished.total();
  }

  /** Returns about how much heap all objects and workflows need. */
  long heapBytes() {
    return objectHeap + workflowHeap();
  }

  long unfinishedWeight() {
    return unfinishedWeight;
  }

  long finishedWeight() {
    return finishedWeight;
  }
}
