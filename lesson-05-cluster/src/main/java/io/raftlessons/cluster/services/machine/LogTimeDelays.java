package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.machine.wire.InvocationState.Status;
import io.raftlessons.replication.keyvalue.PersistentMap;

/**
 * Converts the delays that clients have stored below rule level 0.8 from log time to quorum time.
 * After a suspend, log time is hours behind, so such a delay would otherwise end at once. The
 * delays and sleeps of handlers need no conversion, because a service computes them from its wall
 * clock.
 *
 * <p>A snapshot does not say which clock its delays use. So the leader of a partition asks for the
 * conversion in a record, and all replicas convert at that record.
 */
final class LogTimeDelays {
  /** Converts each delay once, also if several records ask for the conversion. */
  static void convert(Invocations invocations) {
    long lag = invocations.quorumTime() - invocations.time();
    for (PersistentMap.Entry<String, Invocation> entry : invocations.table().running()) {
      Invocation call = entry.value();
      if (isDelayedInLogTime(call.state())) {
        invocations.waits().timers.removeStart(call);
        Invocation converted =
            call.with(
                state ->
                    state
                        .setCreated(state.getCreated() + lag)
                        .setNotBefore(state.getNotBefore() + lag));
        invocations.waits().timers.addStart(converted);
        invocations.table().put(converted);
      }
    }
  }

  private static boolean isDelayedInLogTime(InvocationState state) {
    // The last progress of a scheduled call is the log time of its creation.
    return state.getStatus() == Status.SCHEDULED
        && state.getMissing() == 0
        && state.getCaller().isEmpty()
        && state.getCreated() == state.getLastProgress();
  }

  private LogTimeDelays() {}
}
