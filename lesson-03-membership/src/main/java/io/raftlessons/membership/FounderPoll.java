package io.raftlessons.membership;

import io.raftlessons.core.Electorate;
import io.raftlessons.core.Gate;
import io.raftlessons.core.LogView;
import io.raftlessons.core.Step;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.PreVote;
import io.raftlessons.wire.PreVoteReply;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Asks all voters for a pre-vote before a server campaigns with only its first configuration.
 *
 * <p>Such a server cannot tell a new group from one whose data it lacks: its disk may have been
 * replaced, or its list of founders edited. A majority of such servers would found a second, empty
 * group. But a voter with a second entry refuses the pre-vote (§5.4.1), and a silent voter may have
 * such an entry. So the election begins only when every voter has granted the pre-vote.
 */
final class FounderPoll implements Gate {
  private final LogView log;
  private final Electorate electorate;
  private final Gate gate;

  /** The voters that have not granted the latest pre-vote. */
  private final Set<String> missing = new TreeSet<>();

  /** The term that the latest pre-vote asks about; 0 before the first one. */
  private long term;

  /** The number of the latest pre-vote. Replies to earlier ones are ignored. */
  private long round;

  /**
   * @param gate the other reasons to refuse a campaign
   */
  FounderPoll(LogView log, Electorate electorate, Gate gate) {
    this.log = log;
    this.electorate = electorate;
    this.gate = gate;
  }

  /** Returns whether the log has only the entry of a bootstrap, which lists several voters. */
  boolean isNeeded() {
    return log.lastIndex() == Bootstrap.FIRST_INDEX
        && log.lastTerm() == Bootstrap.TERM
        && voters().size() > 1;
  }

  private List<String> voters() {
    return electorate.members().stream().filter(electorate::votes).toList();
  }

  /** Starts a poll in place of the campaign. An election calls this method when it times out. */
  @Override
  public Optional<Refusal> campaignRefused(Step step) {
    Optional<Refusal> refusal = gate.campaignRefused(step);
    if (refusal.isPresent() || !isNeeded()) {
      return refusal;
    }
    askAllVoters(step);
    return Optional.of(new Refusal(Why.BUSY, "not all founders are known to be empty"));
  }

  private void askAllVoters(Step step) {
    term = step.currentTerm() + 1;
    round++;
    missing.addAll(voters());
    missing.remove(step.self());
    PreVote request =
        PreVote.newBuilder()
            .setLastLogIndex(log.lastIndex())
            .setLastLogTerm(log.lastTerm())
            .setRound(round)
            .build();
    for (String voter : missing) {
      step.sendNow(voter, term, Envelope.newBuilder().setPreVote(request));
    }
  }

  /** Counts a message if it grants the latest pre-vote. Returns whether the election may begin. */
  boolean isCompletedBy(Step step, Envelope message) {
    PreVoteReply reply = message.getPreVoteReply();
    boolean isCurrent = message.getTerm() == term && reply.getRound() == round;
    if (!reply.getGranted() || !isCurrent || !step.leader().isEmpty() || !isNeeded()) {
      return false;
    }
    return missing.remove(message.getFrom()) && missing.isEmpty();
  }
}
