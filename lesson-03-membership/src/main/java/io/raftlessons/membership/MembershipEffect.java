package io.raftlessons.membership;

import io.raftlessons.core.Effect;
import io.raftlessons.wire.Configuration;
import java.util.SortedMap;

/**
 * The effects of the membership part: changes that the server must know, and answers to callers.
 */
public sealed interface MembershipEffect extends Effect {
  /**
   * Reports that the newest or the committed configuration has changed. {@link MembershipCalls}
   * passes the members to the transport and to the observers.
   */
  record ConfigurationChanged(
      Configuration latest, long latestIndex, Configuration committed, long committedIndex)
      implements MembershipEffect {}

  /**
   * Reports that a change has succeeded. {@link MembershipCalls} completes the caller's future.
   *
   * @param index the log index of the configuration with the change
   * @param logged false if nothing had to change
   */
  record ChangeDone(long requestId, long index, Configuration configuration, boolean logged)
      implements MembershipEffect, Effect.Answer {}

  /**
   * Reports that a change was not made, or only partly. {@link MembershipCalls} fails the caller's
   * future.
   *
   * @param index the log index of the configuration to which {@code reached} refers; 0 if none
   * @param leader the id of the leader; "" if unknown
   */
  record ChangeFailed(
      long requestId, Reason reason, String why, Reached reached, long index, String leader)
      implements MembershipEffect, Effect.Answer {}

  /**
   * Reports that a transfer has ended the leadership of this server: the server has seen a higher
   * term, or it has left on purpose after its TimeoutNow to the target. {@link MembershipCalls}
   * completes the caller's future.
   */
  record TransferDone(long requestId) implements MembershipEffect, Effect.Answer {}

  /**
   * Reports that a leadership transfer was refused or has timed out, or that this server has lost
   * its quorum during the transfer. {@link MembershipCalls} fails the caller's future.
   */
  record TransferFailed(long requestId, Reason reason, String why, String leader)
      implements MembershipEffect, Effect.Answer {}

  /**
   * Reports that this leader has not heard from a member for an election timeout. It is not
   * repeated until the member was heard again. {@code Observers} informs the program.
   */
  record HeartbeatFailed(String member, long silentNanos) implements MembershipEffect {}

  /** Reports that this leader hears from a member again. {@code Observers} informs the program. */
  record HeartbeatResumed(String member) implements MembershipEffect {}

  /**
   * Reports a change in the set of members whose disks this leader refuses. {@link RefusedMembers}
   * publishes the set, and reports each new refusal.
   *
   * @param byMember the reason for each refused member; empty when this server is no longer the
   *     leader
   */
  record DisksRefused(SortedMap<String, MemberRefusal> byMember) implements MembershipEffect {}

  /**
   * Reports that the leader of another group has tried to add this server to its group. {@link
   * RefusedMembers} logs a warning.
   */
  record OtherGroup(String leader) implements MembershipEffect {}

  /** The reason of a failure. It tells what the caller may conclude. */
  enum Reason {
    NOT_LEADER,
    LEADERSHIP_LOST,
    /** The leader is transferring its leadership. */
    TRANSFERRING,
    /** The request is invalid, or contradicts the addition of a server that is under way. */
    INVALID,
    /** The newest configuration is not the one on which the caller based the change. */
    CONFLICT,
    TIMEOUT,
    /** The new server could not catch up with the log. */
    TOO_SLOW,
    BUSY
  }

  /** How far an unfinished change has come. */
  enum Reached {
    /** Nothing was logged, and nothing will be. */
    NOTHING,
    /** An entry is in the leader's log. It may be committed later or never. */
    LOGGED,
    /** The new server is a member of the group but does not vote. */
    NONVOTER,
    /** The new server is a nonvoter, and the entry that makes it a voter is in the leader's log. */
    PROMOTION_LOGGED
  }
}
