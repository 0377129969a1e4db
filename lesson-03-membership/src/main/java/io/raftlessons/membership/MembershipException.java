package io.raftlessons.membership;

import io.raftlessons.membership.MembershipEffect.ChangeFailed;
import io.raftlessons.membership.MembershipEffect.Reached;
import io.raftlessons.membership.MembershipEffect.Reason;
import io.raftlessons.membership.MembershipEffect.TransferFailed;
import io.raftlessons.replication.RaftException;

/**
 * Reports that a change of the configuration was not made or only partly, or that a leadership
 * transfer failed.
 */
public final class MembershipException extends RaftException {
  private static final long serialVersionUID = 1L;

  private final Reason reason;
  private final Reached reached;
  private final long index;
  private final String leader;

  private MembershipException(
      String message, Reason reason, Reached reached, long index, String leader) {
    super(message);
    this.reason = reason;
    this.reached = reached;
    this.index = index;
    this.leader = leader;
  }

  /**
   * @param unreachable the members that cannot be reached, with the causes; "" if there are none
   */
  static RaftException of(ChangeFailed failed, String unreachable) {
    String message =
        failed.reached() == Reached.NOTHING
            ? failed.why()
            : failed.why() + " (reached: " + failed.reached() + " at " + failed.index() + ")";
    boolean waitedForMembers =
        failed.reason() == Reason.TIMEOUT
            || failed.reason() == Reason.TOO_SLOW
            || failed.reason() == Reason.LEADERSHIP_LOST;
    if (waitedForMembers && !unreachable.isEmpty()) {
      message += ". This server cannot reach " + unreachable;
    }
    return of(failed.reason(), message, failed.reached(), failed.index(), failed.leader());
  }

  static RaftException of(TransferFailed failed) {
    return of(failed.reason(), failed.why(), Reached.NOTHING, 0, failed.leader());
  }

  private static RaftException of(
      Reason reason, String message, Reached reached, long index, String leader) {
    return switch (reason) {
      case NOT_LEADER -> new NotLeader(leader);
      case TRANSFERRING -> new TransferInProgress(message);
      case BUSY -> new Busy(message);
      case LEADERSHIP_LOST, INVALID, CONFLICT, TIMEOUT, TOO_SLOW ->
          new MembershipException(message, reason, reached, index, leader);
    };
  }

  static MembershipException invalid(String message) {
    return new MembershipException(message, Reason.INVALID, Reached.NOTHING, 0, "");
  }

  /**
   * Returns the reason: LEADERSHIP_LOST, INVALID, CONFLICT, TIMEOUT or TOO_SLOW. After
   * LEADERSHIP_LOST, the next leader commits or removes a change that was only logged. Its
   * configuration shows which one it was. A transfer has this reason if its leader has stepped down
   * for want of a quorum.
   */
  public Reason reason() {
    return reason;
  }

  /** Returns how far the change came; NOTHING if the call was not a change. */
  public Reached reached() {
    return reached;
  }

  /** Returns the log index of the configuration to which {@link #reached} refers; 0 if none. */
  public long index() {
    return index;
  }

  /**
   * Returns the id of the leader at the time of the failure, as far as this server knew it; "" if
   * unknown. After LEADERSHIP_LOST, ask that server.
   */
  public String leader() {
    return leader;
  }
}
