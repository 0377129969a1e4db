package io.raftlessons.membership;

import io.raftlessons.core.Electorate;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.replication.Replication;
import io.raftlessons.wire.HardState;

/**
 * The rules of reads at followers, and of reads by lease (thesis 6.4), which need no confirmation.
 */
public class ReferenceReadLevels extends AbstractReadLevels {
  public ReferenceReadLevels(
      RaftConfig config,
      ReadOptions options,
      HardState stored,
      Replication replication,
      Electorate electorate,
      Transfer transfer) {
    super(config, options, stored, replication, electorate, transfer);
  }

  /** Thesis 6.4.1: every possible quorum contains a server that still votes for no other one. */
  @Override
  protected boolean leaseHolds(Step step) {
    // A read would be stale if a new leader's commit index lagged (§8), or if a delayed TimeoutNow
    // elected another leader during the lease (thesis 6.4.1).
    return options.leaseReads()
        && replication.committedInOwnTerm(step)
        && !transfer.saidIn(step.currentTerm())
        && electorate.isQuorum(voter -> keepsLease(step, voter));
  }

  @Override
  protected boolean keepsLease(Step step, String voter) {
    return voter.equals(step.self()) || lease.holds(replication.readRound(voter), step.now());
  }

  /** Thesis 6.4: a follower may read what the leader has committed when the read arrives. */
  @Override
  protected void onReadIndex(Step step, Question question) {
    if (step.role() != Role.LEADER || !electorate.members().contains(question.follower())) {
      // A follower's commit index may be stale, and a removed server would wait for entries that
      // never arrive.
      refuse(step, question);
    } else if (!isWaiting(question)) {
      ask(step, question);
    }
  }
}
