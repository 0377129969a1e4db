package io.raftlessons.benchmark;

import io.raftlessons.benchmark.replica.ReplicaStatus;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Finds out from successive polls whether a new cluster has a stable leader. */
final class LeaderWatch {
  /** Time for which one replica must be the only leader, in seconds. */
  static final int STABLE_SECONDS = 3;

  /** For each replica, whether it considered itself the leader at the last poll. */
  private List<Boolean> leaders = List.of();

  /** When {@link #leaders} last changed, in nanoseconds. */
  private long changedAt;

  /** Records a poll, and returns whether one replica has been the only leader for long enough. */
  boolean isStable(List<ReplicaStatus> statuses, long nowNanos) {
    List<Boolean> polled = statuses.stream().map(ReplicaStatus::leader).toList();
    if (!polled.equals(leaders)) {
      leaders = polled;
      changedAt = nowNanos;
    }
    return statuses.stream().filter(ReplicaStatus::leader).count() == 1
        && nowNanos - changedAt >= TimeUnit.SECONDS.toNanos(STABLE_SECONDS);
  }
}
