package io.raftlessons.membership;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.election.Election;
import io.raftlessons.replication.RaftLog;
import io.raftlessons.replication.Replication;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.HardState;
import java.util.List;
import java.util.Optional;

/** The rules of single-server changes (thesis chapter 4) and of leadership transfer (3.10). */
public class ReferenceMembership extends AbstractMembership {
  public ReferenceMembership(
      RaftConfig config,
      HardState stored,
      RaftLog log,
      ConfigurationHistory history,
      Transfer transfer,
      Election election,
      Replication replication) {
    super(config, stored, log, history, transfer, election, replication);
  }

  /**
   * Thesis 4.1: with two uncommitted changes, two majorities might have no server in common. A
   * change of an earlier leader, which this leader does not know, could still be committed until an
   * entry of this term is.
   */
  @Override
  protected boolean mayChange(Step step) {
    return !changes.isOpen()
        && replication.committedInOwnTerm(step)
        && history.votes(step.self())
        && !transfer.underWay();
  }

  /** Section 6: a server uses the latest configuration in its log, committed or not. */
  @Override
  public void appended(Step step, List<Entry> entries) {
    boolean changed = false;
    for (Entry entry : entries) {
      if (entry.getType() == Entry.Type.CONFIGURATION) {
        use(entry);
        changed = true;
      }
    }
    if (changed) {
      configurationChanged(step);
    }
  }

  @Override
  public void truncated(Step step, long from) {
    // A server that kept a truncated configuration would count the wrong majority (thesis 4.1).
    if (history.truncate(from)) {
      configurationChanged(step);
    }
  }

  /** Thesis 4.2.2: a removed leader steps down when its removal is committed. */
  @Override
  protected void leaveIfRemoved(Step step) {
    // If the leader stepped down before the commit, the next leader might not know of the removal.
    boolean settled = history.latestIndex() == history.committedIndex();
    if (step.role() == Role.LEADER && settled && !history.votes(step.self())) {
      Optional<String> next =
          transfer.underWay() ? Optional.of(transfer.target()) : mostAdvanced(step);
      next.ifPresent(voter -> sendTimeoutNow(step, voter));
      step.becomeFollower();
    }
  }

  /** Thesis 4.2.1: a new server must not delay the group, so it gets the log before its vote. */
  @Override
  protected Staging.Pace pace(Staging server, long now, long match, long last) {
    if (server.round() == 0) {
      server.startRound(now, last);
    }
    while (match >= server.roundEnds()) {
      // After a longer round the server is still behind, and as a voter it could stall commits.
      if (now - server.roundStarted() < config.electionTimeoutNanos()) {
        return Staging.Pace.CAUGHT_UP;
      } else if (server.round() == Staging.MOST_ROUNDS) {
        return Staging.Pace.TOO_SLOW;
      }
      server.startRound(now, last);
    }
    return Staging.Pace.CATCHING_UP;
  }

  @Override
  protected void promote(Step step, Staging server) {
    if (step.now() - step.heardAt(server.id()) >= config.electionTimeoutNanos()) {
      // A voter that is down enlarges the quorum without helping to reach it (thesis 4.2.1).
      server.fellSilent();
    } else if (mayChange(step)) {
      changes.addVote(step, server);
    }
  }

  /** Thesis 3.10: the target needs the whole log, or it cannot win. */
  @Override
  protected void handOver(Step step) {
    boolean caughtUp = matchIndex(transfer.target()) == log.lastIndex();
    if (caughtUp && step.now() >= timeoutNowAt) {
      timeoutNowAt = step.now() + config.heartbeatNanos();
      sendTimeoutNow(step, transfer.target());
    }
  }

  @Override
  protected void onTimeoutNow(Step step, String from) {
    // A late message must not let this server campaign with the vote of its former disk.
    boolean may = history.votes(step.self()) && history.mayCampaign(step.self());
    // A repeated message would restart the election, and one from a server other than the leader
    // would break the leader's lease (thesis 3.10).
    if (step.role() == Role.FOLLOWER && mayLead(step, from) && may) {
      election.campaign(step, true);
    }
  }
}
