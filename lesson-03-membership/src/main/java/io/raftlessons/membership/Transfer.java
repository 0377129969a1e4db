package io.raftlessons.membership;

import io.raftlessons.core.Gate;
import io.raftlessons.core.Step;
import java.util.Optional;

/**
 * The state of a leadership transfer (thesis 3.10). Until the transfer has succeeded or was
 * aborted, this leader accepts no proposals, so that the target can catch up. Only {@link
 * Membership} changes this object.
 */
public final class Transfer implements Gate {
  private static final Refusal UNDER_WAY =
      new Refusal(Why.TRANSFERRING, "leadership is being handed over");

  private long requestId;
  private String target = "";
  private long deadline;
  private long saidInTerm;

  /** The term of the leader that has begun the running transfer. */
  private long term;

  /** Whether the target of the running transfer was sent TimeoutNow. */
  private boolean targetTold;

  /** Whether the leader steps down on purpose, because it was removed or its disk hangs. */
  private boolean leaderLeaves;

  /** Returns whether a transfer is running. */
  public boolean underWay() {
    return !target.isEmpty();
  }

  /** Returns the id of the server that is to become leader; "" if no transfer is running. */
  public String target() {
    return target;
  }

  long requestId() {
    return requestId;
  }

  long deadline() {
    return deadline;
  }

  void start(long requestId, String target, long term, long deadline) {
    this.requestId = requestId;
    this.target = target;
    this.term = term;
    this.deadline = deadline;
    targetTold = false;
    leaderLeaves = false;
  }

  /** Notes that this server sends TimeoutNow to a voter. */
  void timeoutNowSent(String to) {
    targetTold |= to.equals(target);
  }

  /** Notes that the leader steps down on purpose, and so cannot wait for the target's election. */
  void leaderLeaves() {
    leaderLeaves = true;
  }

  /**
   * Returns whether the end of the leadership counts as a success of the running transfer. A leader
   * that has only lost its quorum has no sign that any server takes over.
   */
  boolean hasSucceeded(long currentTerm) {
    return currentTerm > term || (leaderLeaves && targetTold);
  }

  void end() {
    target = "";
  }

  /**
   * Notes that this server has sent TimeoutNow in this term. From now on another server may start
   * an election in which the others vote for it at once.
   */
  void said(long term) {
    saidInTerm = Math.max(saidInTerm, term);
  }

  /** Returns whether this server has sent TimeoutNow in this term, even if the transfer failed. */
  public boolean saidIn(long term) {
    return saidInTerm >= term;
  }

  @Override
  public Optional<Refusal> proposalRefused(Step step) {
    return underWay() ? Optional.of(UNDER_WAY) : Optional.empty();
  }
}
