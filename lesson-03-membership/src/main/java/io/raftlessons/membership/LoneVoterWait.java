package io.raftlessons.membership;

import io.raftlessons.core.LogView;
import io.raftlessons.core.Step;
import io.raftlessons.wire.HardState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the campaign of a doubtful server that knows no other voter. Its group may have grown
 * since the bootstrap or the copy. The server cannot ask the new voters, so it gives their leader
 * the time to dial it.
 */
final class LoneVoterWait {
  private static final Logger LOG = LoggerFactory.getLogger(LoneVoterWait.class);

  private final LogView log;

  /** When the wait ends, in nanoseconds of the raft loop. */
  private final long endsAt;

  /**
   * The term at the start, if it came with neither a vote nor a group id, so that no other server
   * is known to have sent it; otherwise 0.
   */
  private final long termWithoutSender;

  /** Whether an election timeout has passed during the wait, so that a campaign is overdue. */
  private boolean hasDelayedCampaign;

  private boolean hasWarned;

  LoneVoterWait(LogView log, HardState stored, long endsAt) {
    this.log = log;
    boolean hasNoSender = stored.getVotedFor().isEmpty() && stored.getGroup() == 0;
    termWithoutSender = hasNoSender ? stored.getCurrentTerm() : 0;
    this.endsAt = endsAt;
  }

  /** Returns whether this server may campaign now. */
  boolean allowsCampaign(Step step) {
    hasDelayedCampaign = step.now() < endsAt;
    // Term and vote are on disk, so a restart does not forget the other server.
    boolean knowsTermOfOther =
        step.currentTerm() > Math.max(log.lastTerm(), termWithoutSender)
            && !step.votedFor().equals(step.self());
    if (knowsTermOfOther && !hasWarned) {
      hasWarned = true;
      LOG.warn(
          "{} is the only voter in its own log, but another server has contacted it in term {}. So"
              + " its group has grown, and it founds no second one. Start the other servers with"
              + " their data. If it has lost its disk, drop the call of bootstrap, and replace it"
              + " (docs/embed/members.md#replace-a-server). If all others are lost for good, recover"
              + " this server alone",
          step.self(),
          step.currentTerm());
    }
    return !hasDelayedCampaign && !knowsTermOfOther;
  }

  /** Returns when to ask {@link #allowsCampaign} again; {@code Long.MAX_VALUE} for never. */
  long wakeAt() {
    return hasDelayedCampaign ? endsAt : Long.MAX_VALUE;
  }

  /** Forgets the delayed campaign. */
  void cancel() {
    hasDelayedCampaign = false;
  }
}
