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

  void start(long requestId, String target, long deadline) {
    this.requestId = requestId;
    this.target = target;
    this.deadline = deadline;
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
