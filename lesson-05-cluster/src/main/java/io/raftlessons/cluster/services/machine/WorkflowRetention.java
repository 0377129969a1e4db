package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.services.machine.wire.EndedInvocation;
import io.raftlessons.replication.keyvalue.PersistentMap;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Decides how long the state and the promises of a workflow stay (FC-6). The eviction of an output
 * never deletes them. Only records with {@link Rule#RETAINS_WORKFLOW_STATE} use this class.
 *
 * <p>A workflow that has run keeps both until its run has expired, is purged or is replaced. A
 * workflow that has not run keeps its promises until the last of its calls has expired or is
 * purged.
 */
final class WorkflowRetention {
  private final VirtualObjects objects;
  private final Invocations invocations;
  private final InvocationTable table;
  private final CallKeys keys;

  WorkflowRetention(VirtualObjects objects, Invocations invocations) {
    this.objects = objects;
    this.invocations = invocations;
    table = invocations.table();
    keys = table.callKeys();
  }

  /**
   * Gives a retention to the state that earlier rules have stored.
   *
   * @param earlyPromisesEnd returns the log time until which the early promises of a service stay.
   *     The earlier rules have left no trace of an evicted call that has completed such a promise
   */
  void adopt(ToLongFunction<String> earlyPromisesEnd) {
    for (PersistentMap.Entry<ObjectId, VirtualObject> object : objects.view()) {
      ObjectId id = object.key();
      String run = table.findStored(CallKey.ofWorkflow(id));
      EndedInvocation ended = run == null ? null : table.ended(run);
      if (ended != null) {
        retainFor(ended);
      } else if (run == null && object.value().promises().size() > 0) {
        objects.retain(id, Retention.ofEarlyPromises(earlyPromisesEnd.applyAsLong(id.service())));
      }
    }
  }

  /** Keeps the state of a workflow for as long as the output of its run should stay. */
  void retainFor(EndedInvocation run) {
    long end = Math.max(run.getExpires(), run.getPinnedUntil());
    objects.retain(ObjectId.of(run), Retention.ofRun(end, run.getId()));
  }

  /**
   * Deletes the state whose time has passed.
   *
   * @param deleted the calls whose outputs have just expired or were just evicted
   */
  void expire(List<EndedInvocation> deleted) {
    // All evicted calls must leave their retention before any other call counts as the last one.
    deleted.forEach(this::outlast);
    deleted.forEach(call -> review(ObjectId.of(call)));
    long time = invocations.time();
    for (ObjectId id = objects.firstExpired(time); id != null; id = objects.firstExpired(time)) {
      review(id);
    }
  }

  /** Lets a retention stand in for a call whose output is deleted. */
  private void outlast(EndedInvocation call) {
    VirtualObject state = objects.get(ObjectId.of(call));
    if (state.isFinishedWorkflow()) {
      return;
    }
    if (call.getWorkflow()) {
      retainFor(call);
    } else if (state.promises().size() > 0 && call.getExpires() > state.retainedUntil()) {
      objects.retain(ObjectId.of(call), Retention.ofEarlyPromises(call.getExpires()));
    }
  }

  /** Renews or ends the retention of a workflow, and deletes what nothing keeps any more. */
  void review(ObjectId id) {
    VirtualObject state = objects.get(id);
    if (state.retention() == null && state.promises().size() == 0) {
      return;
    }
    CallKey key = CallKey.ofWorkflow(id);
    String stored = table.findStored(key);
    EndedInvocation ended = stored == null ? null : table.ended(stored);
    String known = keys.find(key);
    if (ended != null) {
      retainFor(ended);
    } else if (stored != null) {
      objects.retain(id, null); // The workflow runs.
    } else if (known != null) {
      // A longer retention of the cluster lets the key outlast the output. The workflow cannot run
      // again until then, so its state must not look as if it had never run.
      long end = state.isFinishedWorkflow() ? state.retainedUntil() : 0;
      objects.retain(id, Retention.ofRun(Math.max(end, keys.expiry(key)), known));
    } else if (state.retainedUntil() <= invocations.time()) {
      end(id);
    }
  }

  private void end(ObjectId id) {
    if (objects.get(id).isFinishedWorkflow()) {
      objects.remove(id);
      return;
    }
    objects.retain(id, null);
    if (!table.hasCall(id)) {
      objects.removePromises(id);
    }
  }

  /** Deletes the state of a finished run, because a new run begins. Early promises stay. */
  void replace(ObjectId id) {
    if (objects.get(id).isFinishedWorkflow()) {
      objects.remove(id);
    }
  }

  /** Deletes the state that belongs to a purged call whose output was stored. */
  void purged(EndedInvocation call) {
    if (call.getWorkflow()) {
      objects.remove(ObjectId.of(call));
    } else {
      review(ObjectId.of(call));
    }
  }
}
