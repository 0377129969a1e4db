package io.raftlessons.cluster.services.invoker;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * The time that each invocation has lost in attempts that were aborted after they had missed a
 * result.
 *
 * <p>A handler that polls beside a long closure falls silent when its request ends, because it gets
 * no timer results. The node cannot tell that closure from one that hangs, so it aborts both. The
 * next such attempt gets the lost time in addition, and thus a closure of any length ends.
 *
 * <p>The invoker's loop owns this object's state.
 */
final class LostTime {
  /** The total length of those attempts, by the id of an invocation that has not ended. */
  private final Map<String, Duration> byInvocation = new TreeMap<>();

  Duration of(String id) {
    return byInvocation.getOrDefault(id, Duration.ZERO);
  }

  void add(String id, Duration time) {
    byInvocation.merge(id, time, Duration::plus);
  }

  void forget(String id) {
    byInvocation.remove(id);
  }

  void clear() {
    byInvocation.clear();
  }
}
