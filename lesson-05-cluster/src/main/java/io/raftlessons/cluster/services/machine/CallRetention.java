package io.raftlessons.cluster.services.machine;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.idempotency.Expiry;
import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.services.machine.wire.EndedInvocation;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.machine.wire.InvocationState.Status;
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

  CallRetention(
      Limits limits, Deployments deployments, VirtualObjects objects, Invocations invocations) {
    this.limits = limits;
    this.deployments = deployments;
    this.objects = objects;
    this.invocations = invocations;
    table = invocations.table();
    keys = table.callKeys();
  }

  /** Stores the key of a new invocation, if it has one. The key stays while the invocation runs. */
  void keepKey(@Nullable CallKey key, InvocationState description) {
    if (key != null && invocations.rules().has(Rule.KEY_TABLE)) {
      // With a short retention, the key of a workflow expires before the state of its last run.
      String lastRun = description.getWorkflow() ? table.findStored(key) : null;
      EndedInvocation ended = lastRun == null ? null : table.ended(lastRun);
      if (ended != null) {
        table.remove(ended);
        deleted(ended);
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
    // Promises that a call has completed before the run of its workflow are deleted with its
    // output.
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
    table.put(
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
            .build());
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
    long wanted =
        deployments
            .handler(state.getDeployment(), state.getService(), state.getHandler())
            .getRetention();
    return Math.min(wanted, Limits.LONGEST_RETENTION.toMillis());
  }

  private long clusterRetention() {
    return invocations.rules().has(Rule.KEY_TABLE)
        ? keys.table().retention()
        : limits.keyedRetentionMillis();
  }

  /** Deletes an invocation that has ended, with its key, as if their time had passed. */
  void purge(String id) {
    keys.forget(id);
    EndedInvocation ended = table.ended(id);
    if (ended != null) {
      table.remove(ended);
      forgetObject(ended);
    }
  }

  /** Cleans up after an output that has expired, or that was deleted to make room. */
  void deleted(EndedInvocation ended) {
    if (invocations.rules().has(Rule.KEY_TABLE) && ended.getExpires() > invocations.time()) {
      keys.rememberId(ended);
      CallKey run = CallKey.ofWorkflow(new ObjectId(ended.getService(), ended.getKey()));
      if (!ended.getWorkflow() && keys.find(run) == null) {
        return; // A workflow that has not begun still needs the promises that this call completed.
      }
    }
    forgetObject(ended);
  }

  private void forgetObject(EndedInvocation expired) {
    ObjectId object = new ObjectId(expired.getService(), expired.getKey());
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
        && table.findStored(CallKey.ofWorkflow(object)) == null;
  }
}
