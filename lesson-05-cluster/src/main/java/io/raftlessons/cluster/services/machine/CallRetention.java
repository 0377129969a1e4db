package io.raftlessons.cluster.services.machine;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.idempotency.Expiry;
import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.services.ServiceDirectory.Entry;
import io.raftlessons.cluster.services.machine.wire.EndedInvocation;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.machine.wire.InvocationState.Status;
import io.raftlessons.cluster.services.wire.Handler;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides how long the key and the output of a call stay, and cleans up when they are deleted. */
final class CallRetention {
  /**
   * How long a client has to fetch the output of a call with {@code /send}, and how long after its
   * timeout a command of the ingress may still arrive. All replicas must use the same value.
   */
  static final long GRACE_MILLIS = 60_000;

  private final Limits limits;
  private final Deployments deployments;
  private final VirtualObjects objects;
  private final Invocations invocations;
  private final CallKeys keys;
  private final InvocationTable table;
  private final WorkflowRetention workflows;

  CallRetention(
      Limits limits, Deployments deployments, VirtualObjects objects, Invocations invocations) {
    this.limits = limits;
    this.deployments = deployments;
    this.objects = objects;
    this.invocations = invocations;
    table = invocations.table();
    keys = table.callKeys();
    workflows = new WorkflowRetention(objects, invocations);
  }

  private boolean retainsState() {
    return invocations.rules().has(Rule.RETAINS_WORKFLOW_STATE);
  }

  /** Applies the first record with {@link Rule#RETAINS_WORKFLOW_STATE} to the stored state. */
  void adoptState(long logTimeMillis) {
    long now = Math.max(invocations.time(), logTimeMillis);
    long start = Expiry.start(now, invocations.quorumTime());
    workflows.adopt(
        service -> start + Math.max(clusterRetention(), longestRetention(service, any -> true)));
  }

  /** See {@link ServiceMachine#workflowRetentionMillis}. */
  long ofWorkflow(String service) {
    return longestRetention(service, handler -> handler.getType() == Handler.Type.WORKFLOW);
  }

  /** Returns how long the outputs of calls with a key stay, at most, for some handlers. */
  private long longestRetention(String service, Predicate<Handler> wanted) {
    Entry entry = deployments.directory().services().get(service);
    List<Handler> handlers = entry == null ? List.of() : entry.service().getHandlersList();
    long longest =
        handlers.stream()
            .filter(wanted)
            .mapToLong(CallRetention::ownRetention)
            .map(own -> own > 0 ? own : clusterRetention())
            .max()
            .orElse(clusterRetention());
    return Math.max(longest, limits.outputRetentionMillis());
  }

  /** Gives a new promise the retention of its workflow's run, if that run has finished. */
  void promiseCompleted(ObjectId workflow) {
    if (retainsState()) {
      workflows.review(workflow);
    }
  }

  /** Stores the key of a new invocation, if it has one. The key stays while the invocation runs. */
  void keepKey(@Nullable CallKey key, InvocationState description) {
    if (key != null && invocations.rules().has(Rule.KEY_TABLE)) {
      // With a short retention, the key of a workflow expires before the state of its last run.
      String lastRun = description.getWorkflow() ? table.findStored(key) : null;
      EndedInvocation ended = lastRun == null ? null : table.ended(lastRun);
      if (ended != null) {
        table.remove(ended);
        deleted(List.of(ended));
      }
      if (description.getWorkflow()) {
        workflows.replace(key.object());
      }
      keys.put(key, description.getId(), Expiry.NEVER);
    }
  }

  /**
   * Stores the output and the history of an invocation that ends, and lets its key expire later.
   */
  void keepOutput(Invocation invocation, ByteString output) {
    InvocationState state = invocation.state();
    long retention = limits.outputRetentionMillis();
    long keyExpires = 0;
    // A promise that was completed before the run of its workflow stays only as long as a call of
    // that workflow, so such a call gets the retention of a key.
    CallKey key = CallKey.of(state);
    long start =
        key == null
            ? invocations.time()
            : Expiry.start(invocations.time(), invocations.quorumTime());
    if (key != null || hasEarlyPromises(invocation.object())) {
      long own = ownRetention(state);
      long wanted = own > 0 ? own : clusterRetention();
      if (invocations.rules().has(Rule.OUTPUT_HAS_WANTED_RETENTION)) {
        wanted = Math.max(wanted, state.getRetention());
      }
      if (wanted < retention && !state.getWorkflow()) {
        // The id must stay known, because the ingress may repeat the command of the first call.
        keyExpires = start + wanted;
      } else {
        retention = Math.max(retention, wanted);
      }
      if (key != null && invocations.rules().has(Rule.KEY_TABLE)) {
        long end = keyExpires > 0 ? keyExpires : start + retention;
        Expiry usual = own > 0 ? Expiry.at(end) : Expiry.since(start);
        // A client shortens only the retention of the key. An output that expired sooner would be
        // the first to be deleted for room, and even an immediate retry would not find it.
        long ofClient = state.getRetention();
        keys.put(key, state.getId(), ofClient > 0 ? Expiry.at(start + ofClient) : usual);
      }
    }
    EndedInvocation ended =
        EndedInvocation.newBuilder()
            .setId(state.getId())
            .setService(state.getService())
            .setHandler(state.getHandler())
            .setKey(state.getKey())
            .setIdempotencyKey(state.getIdempotencyKey())
            .setWorkflow(state.getWorkflow())
            .setOutput(output)
            .setExpires(start + retention)
            .setKeyExpires(keyExpires)
            .setOrder(state.getOrder())
            .setPinnedUntil(state.getSend() ? invocations.time() + GRACE_MILLIS : 0)
            .setRepeatedUntil(state.getRepeatedUntil())
            .build();
    table.put(ended);
    if (state.getWorkflow() && retainsState()) {
      workflows.retainFor(ended);
    }
    if (invocations.rules().has(Rule.KEEPS_HISTORY)) {
      table.putHistory(
          invocation.with(
              past ->
                  past.setStatus(Status.ENDED)
                      .setEnded(invocations.quorumTime())
                      .clearNotBefore()
                      .clearAwaited()
                      .clearPartial()
                      .clearWaiters()
                      .clearMissing()));
    }
  }

  /** Returns the retention that a handler demands for its keys; 0 if it has the cluster's. */
  private long ownRetention(InvocationState state) {
    return ownRetention(
        deployments.handler(state.getDeployment(), state.getService(), state.getHandler()));
  }

  private static long ownRetention(Handler handler) {
    return Math.min(handler.getRetention(), Limits.LONGEST_RETENTION.toMillis());
  }

  private long clusterRetention() {
    return invocations.rules().has(Rule.KEY_TABLE)
        ? keys.table().retention()
        : limits.keyedRetentionMillis();
  }

  /** Deletes an invocation that has ended, with its key, as if their time had passed. */
  void purge(String id) {
    keys.forget(id);
    table.forgetEvicted(id);
    EndedInvocation ended = table.ended(id);
    if (ended == null) {
      objects.leftBy(id).ifPresent(objects::remove);
      return;
    }
    table.remove(ended);
    if (retainsState()) {
      workflows.purged(ended);
    } else {
      forgetObject(ended);
    }
  }

  /** Deletes an ended invocation that never got its whole input, and frees its key. */
  void discard(EndedInvocation ended) {
    keys.forget(ended.getId());
    table.remove(ended);
    if (ended.getWorkflow()) {
      // Unlike a purge, this keeps the promises that other calls have completed for the workflow.
      objects.retain(ObjectId.of(ended), null);
    }
  }

  /** Cleans up after the outputs that have expired, or that were deleted to make room. */
  void deleted(List<EndedInvocation> outputs) {
    for (EndedInvocation ended : outputs) {
      boolean isEvicted =
          invocations.rules().has(Rule.KEY_TABLE) && ended.getExpires() > invocations.time();
      if (isEvicted) {
        rememberId(ended);
      }
      if (!retainsState() && !(isEvicted && precedesRun(ended))) {
        forgetObject(ended);
      }
    }
    if (retainsState()) {
      workflows.expire(outputs);
    }
  }

  private void rememberId(EndedInvocation evicted) {
    keys.rememberId(evicted);
    boolean hasLastingKey =
        CallKey.of(evicted) != null && keys.expiry(evicted) >= evicted.getExpires();
    if (!hasLastingKey && invocations.rules().has(Rule.REMEMBERS_EVICTED_IDS)) {
      table.rememberEvicted(evicted);
    }
  }

  /** Returns whether a workflow that has not begun may need the promises of this call. */
  private boolean precedesRun(EndedInvocation call) {
    return !call.getWorkflow() && keys.find(CallKey.ofWorkflow(ObjectId.of(call))) == null;
  }

  /** Deletes state together with an output, as the records below rule level 0.20 do. */
  private void forgetObject(EndedInvocation expired) {
    ObjectId object = ObjectId.of(expired);
    if (expired.getWorkflow()) {
      objects.remove(object);
    } else if (hasEarlyPromises(object)) {
      objects.removePromises(object);
    }
  }

  /** Returns whether promises have results although no run of their workflow is known. */
  private boolean hasEarlyPromises(ObjectId object) {
    return invocations.rules().has(Rule.EARLY_PROMISES_EXPIRE)
        && objects.get(object).promises().size() > 0
        && !objects.get(object).isFinishedWorkflow()
        && table.findStored(CallKey.ofWorkflow(object)) == null;
  }
}
