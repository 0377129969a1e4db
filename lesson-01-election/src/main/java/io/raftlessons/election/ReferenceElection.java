package io.raftlessons.election;

import io.raftlessons.core.Electorate;
import io.raftlessons.core.Gate;
import io.raftlessons.core.LogView;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.PreVote;
import io.raftlessons.wire.PreVoteReply;
import io.raftlessons.wire.RequestVote;
import java.util.random.RandomGenerator;

/**
 * The rules of leader election: randomised timeouts (§5.2), the up-to-date check (§5.4.1), pre-vote
 * (thesis 9.6) and check-quorum (thesis 6.2).
 */
public class ReferenceElection extends AbstractElection {
  public ReferenceElection(
      RaftConfig config, LogView log, Electorate electorate, Gate gate, RandomGenerator random) {
    super(config, log, electorate, gate, random);
  }

  /** Figure 2, Followers: a follower that hears no leader for a timeout becomes a candidate. */
  @Override
  protected long deadline(Step step) {
    if (step.role() == Role.LEADER) {
      return timerStartedAt + config.electionTimeoutNanos();
    }
    return Math.max(timerStartedAt, step.leaderHeardAt()) + timeout;
  }

  /** Random timeouts make it unlikely that two servers campaign at the same time (§5.2). */
  @Override
  protected void resetTimer(Step step) {
    long minimum = config.electionTimeoutNanos();
    timerStartedAt = step.now();
    timeout = minimum + random.nextLong(minimum);
  }

  /** Figure 2, Candidates: start an election. */
  @Override
  protected void startElection(Step step, boolean transfer) {
    resetTimer(step);
    step.becomeCandidate(); // enters the next term and votes for this server
    for (String peer : electorate.members()) {
      if (!peer.equals(step.self()) && electorate.votes(peer)) {
        RequestVote request =
            RequestVote.newBuilder()
                .setLastLogIndex(log.lastIndex())
                .setLastLogTerm(log.lastTerm())
                .setLeadershipTransfer(transfer)
                .build();
        step.sendAfterSync(peer, Envelope.newBuilder().setRequestVote(request));
      }
    }
  }

  /** Figure 2, RequestVote. */
  @Override
  protected void onRequestVote(Step step, Envelope message) {
    RequestVote request = message.getRequestVote();
    String candidate = message.getFrom();
    boolean again = step.votedFor().equals(candidate);
    if (!again && !step.votedFor().isEmpty()) {
      // A second vote in this term could give two candidates a majority each (§5.2).
      refuse(step, message);
    } else if (!again && step.leaderHeardRecently() && !request.getLeadershipTransfer()) {
      // This vote could depose a working leader while its lease still holds (thesis 4.2.3).
      refuse(step, message);
    } else if (!upToDate(request.getLastLogTerm(), request.getLastLogIndex())) {
      // The candidate may lack committed entries, and would overwrite them as leader (§5.4.1).
      refuse(step, message);
    } else {
      step.voteFor(candidate);
      resetTimer(step);
      // A server that forgets its vote in a crash could vote twice in this term (Figure 2).
      step.sendAfterSync(candidate, voteReply(true));
    }
  }

  /** Figure 2, Candidates: become the leader with votes from a majority of servers. */
  @Override
  protected void onVote(Step step, String voter) {
    if (step.role() != Role.CANDIDATE) {
      // A late vote must not make a leader of a server whose election has ended (§5.2).
      return;
    }
    votes.add(voter);
    // Until its own vote is on disk, a candidate could crash and then lead this term twice.
    if (votes.contains(step.self()) && electorate.isQuorum(votes::contains)) {
      resetTimer(step);
      step.becomeLeader();
    }
  }

  /** §5.4.1: the log with the later last term is more up to date; then the longer one. */
  @Override
  protected boolean upToDate(long lastLogTerm, long lastLogIndex) {
    return lastLogTerm > log.lastTerm()
        || (lastLogTerm == log.lastTerm() && lastLogIndex >= log.lastIndex());
  }

  /** Thesis 9.6: a server that cannot win must not disturb the others with a higher term. */
  @Override
  protected void askForPreVotes(Step step) {
    preVoteTerm = step.currentTerm() + 1;
    preVoteRound++;
    preVotes.clear();
    preVotes.add(step.self());
    for (String peer : electorate.members()) {
      if (!peer.equals(step.self()) && electorate.votes(peer)) {
        PreVote request =
            PreVote.newBuilder()
                .setLastLogIndex(log.lastIndex())
                .setLastLogTerm(log.lastTerm())
                .setRound(preVoteRound)
                .build();
        step.sendNow(peer, preVoteTerm, Envelope.newBuilder().setPreVote(request));
      }
    }
  }

  @Override
  protected void onPreVote(Step step, Envelope message) {
    PreVote request = message.getPreVote();
    if (step.leaderHeardRecently()) {
      // The sender would raise its term and depose a leader that still works (thesis 9.6).
      refuse(step, message);
    } else if (!upToDate(request.getLastLogTerm(), request.getLastLogIndex())) {
      // The sender would raise the term for an election in which this server refuses it (§5.4.1).
      refuse(step, message);
    } else {
      grantPreVote(step, message);
    }
  }

  @Override
  protected void onPreVoteReply(Step step, Envelope message) {
    PreVoteReply reply = message.getPreVoteReply();
    boolean current = message.getTerm() == preVoteTerm && reply.getRound() == preVoteRound;
    // A stale grant would start an election that deposes a working leader (thesis 9.6).
    if (reply.getGranted() && current && step.leader().isEmpty()) {
      preVotes.add(message.getFrom());
      startElectionWithPreVotes(step);
    }
  }

  /** Thesis 6.2: clients and voters must not wait for a leader that reaches no majority. */
  @Override
  protected void checkQuorum(Step step) {
    long since = step.now() - 2 * config.electionTimeoutNanos();
    if (config.checkQuorum()
        && !electorate.isQuorum(id -> id.equals(step.self()) || step.heardAt(id) > since)) {
      step.becomeFollower();
    }
  }
}
