package io.raftlessons.membership;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Step;
import io.raftlessons.membership.MembershipEffect.HeartbeatFailed;
import io.raftlessons.membership.MembershipEffect.HeartbeatResumed;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reports the members from which a leader hears nothing. This is only information for observers.
 */
final class FollowerContactMonitor {
  private final long timeoutNanos;
  private final SortedSet<String> silent = new TreeSet<>();

  /**
   * When this leader first knew each member, in nanoseconds of the raft loop's clock. It cannot
   * have heard from the member before.
   */
  private final Map<String, Long> knownSince = new TreeMap<>();

  FollowerContactMonitor(RaftConfig config) {
    timeoutNanos = config.electionTimeoutNanos();
  }

  /** Checks all members. Called at the end of a leader's step. */
  void look(Step step, SortedSet<String> members) {
    silent.retainAll(members);
    knownSince.keySet().retainAll(members);
    for (String id : members) {
      if (id.equals(step.self())) {
        continue;
      }
      knownSince.putIfAbsent(id, step.now());
      long since = step.now() - Math.max(step.heardAt(id), knownSince.get(id));
      if (since < timeoutNanos) {
        if (silent.remove(id)) {
          step.emit(new HeartbeatResumed(id));
        }
      } else if (silent.add(id)) {
        step.emit(new HeartbeatFailed(id, since));
      }
    }
  }

  /** Starts a new term, in which this leader has not missed any member yet. */
  void newTerm() {
    silent.clear();
    knownSince.clear();
  }
}
