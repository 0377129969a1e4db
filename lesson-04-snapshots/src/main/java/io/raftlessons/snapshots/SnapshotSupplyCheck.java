package io.raftlessons.snapshots;

import io.raftlessons.core.Electorate;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Step;
import io.raftlessons.election.Election;
import io.raftlessons.replication.Replication;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a leader step down if its quorum waits for a snapshot that the leader cannot read. Usually
 * the leader takes another snapshot instead. But a durable machine that is ahead of the commit
 * index provides no snapshot before the next commit, and that commit waits for the follower. An
 * incomplete restore has the same effect, and so has a failed {@link SnapshotReadBack}.
 */
final class SnapshotSupplyCheck {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotSupplyCheck.class);

  /** Number of failed reads after which a snapshot counts as unreadable. */
  private static final int MAX_FAILED_READS = 3;

  private final RaftConfig config;
  private final Electorate electorate;
  private final Replication replication;
  private final OutgoingSnapshots outgoing;

  SnapshotSupplyCheck(
      RaftConfig config,
      Electorate electorate,
      Replication replication,
      OutgoingSnapshots outgoing) {
    this.config = config;
    this.electorate = electorate;
    this.replication = replication;
    this.outgoing = outgoing;
  }

  /** Steps down if this leader can commit nothing, and another voter may be able to lead. */
  void giveWayIfBlocked(Step step, String follower) {
    if (!electorate.votes(follower) || !isBlocked(follower)) {
      return;
    }
    if (reachesQuorum(step) || !hasSuccessor(step)) {
      return;
    }
    LOG.warn(
        "{} gives up leading, because it can commit nothing: it can neither read nor replace the"
            + " snapshot for {}. Check the disk of this server",
        step.self(),
        follower);
    step.becomeFollower();
    step.tell(Election.class, election -> election.gaveWay(step));
  }

  private boolean isBlocked(String follower) {
    Outgoing sending = outgoing.get(follower);
    return sending != null && sending.failedReads() >= MAX_FAILED_READS;
  }

  private boolean reachesQuorum(Step step) {
    return electorate.isQuorum(
        id -> id.equals(step.self()) || (answers(step, id) && !isBlocked(id)));
  }

  /** Returns whether another voter answers and needs no snapshot. */
  private boolean hasSuccessor(Step step) {
    return replication.followers().stream()
        .anyMatch(id -> electorate.votes(id) && answers(step, id) && outgoing.get(id) == null);
  }

  private boolean answers(Step step, String follower) {
    return step.heardAt(follower) > step.now() - 2 * config.electionTimeoutNanos();
  }
}
