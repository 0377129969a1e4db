package io.raftlessons.replication;

import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.Role;
import io.raftlessons.core.StepObserver;
import io.raftlessons.replication.MachineGuard.Kind;
import io.raftlessons.replication.MachineGuard.Running;
import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a call of the state machine that does not return, and warns of it. The raft loop checks
 * after each step.
 */
final class MachineWatch implements StepObserver {
  private static final Logger LOG = LoggerFactory.getLogger(MachineWatch.class);
  private static final Duration REPORTED_AFTER = Duration.ofSeconds(3);

  private final String server;
  private final MachineGuard guard;
  private final StepObserver next;

  /** The call of the latest warning; null before the first warning. */
  private @Nullable Running reported;

  /** Whether this server was the leader at the latest warning. */
  private boolean reportedAsLeader;

  /**
   * @param next is called after this observer, for every step
   */
  MachineWatch(String server, MachineGuard guard, StepObserver next) {
    this.server = server;
    this.guard = guard;
    this.next = next;
  }

  @Override
  public void stepped(RaftCore core, Object input, Effects effects) {
    Running call = watchedCall();
    if (call != null) {
      check(call, core.role() == Role.LEADER);
    }
    next.stepped(core, input, effects);
  }

  @Override
  public void failed(Throwable cause) {
    next.failed(cause);
  }

  /** Returns the current call, unless it is a restore; null if there is no such call. */
  private @Nullable Running watchedCall() {
    Running call = guard.running();
    // The time of a restore grows with the state, so no limit tells a slow one from a hung one.
    return call == null || call.kind() == Kind.RESTORE ? null : call;
  }

  /** Returns when the current call began; empty without one, and for a restore. Thread-safe. */
  OptionalLong watchedCallStart() {
    Running call = watchedCall();
    return call == null ? OptionalLong.empty() : OptionalLong.of(call.since());
  }

  private void check(Running call, boolean leads) {
    // A follower that is elected during the call warns again, because the whole group now waits.
    boolean isKnown = call.equals(reported) && (reportedAsLeader || !leads);
    Duration time = Duration.ofNanos(guard.nanosOf(call));
    if (isKnown || time.compareTo(REPORTED_AFTER) < 0) {
      return;
    }
    reported = call;
    reportedAsLeader = leads;
    LOG.warn(
        "the state machine of {} is blocked: a call of {} has not returned after {} ms. Until it"
            + " does, this server applies no command and answers no query. The stack shows where"
            + " the call is{}",
        server,
        call.kind().text,
        time.toMillis(),
        leads
            ? ". This server is the leader, and refuses all writes of the group when too many"
                + " commands wait. If there is another voter, transfer the leadership to it"
            : "",
        call.thread().stack());
  }

  /** Returns the time of the current call so far; zero without one. Thread-safe. */
  Duration callTime() {
    Running call = guard.running();
    return call == null ? Duration.ZERO : Duration.ofNanos(guard.nanosOf(call));
  }
}
