package io.raftlessons.membership;

import io.raftlessons.core.Step;
import io.raftlessons.election.Election;
import io.raftlessons.runtime.Internal;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import io.raftlessons.wire.HardState;
import java.util.Set;

/**
 * Lets a server found a group only if all founders are empty. This is no rule of the paper, so this
 * class adds it to any {@link Election}. {@link FounderPoll} decides when an election may begin.
 *
 * @hidden
 */
@Internal
public final class FoundingElection implements Election {
  private final Election election;
  private final FounderPoll poll;

  private FoundingElection(Election election, FounderPoll poll) {
    this.election = election;
    this.poll = poll;
  }

  /** Returns a factory that adds the rule to the elections of another factory. */
  public static Election.Factory around(Election.Factory factory) {
    return (config, log, electorate, gate, random) -> {
      if (log.lastIndex() > Bootstrap.FIRST_INDEX) { // A log never returns to its first entry.
        return factory.create(config, log, electorate, gate, random);
      }
      FounderPoll poll = new FounderPoll(log, electorate, gate);
      return new FoundingElection(factory.create(config, log, electorate, poll, random), poll);
    };
  }

  /** Returns whether this server begins no election without the consent of every voter. */
  boolean needsAllVoters() {
    return poll.isNeeded();
  }

  @Override
  public void onMessage(Step step, Envelope message) {
    if (poll.isCompletedBy(step, message)) {
      election.campaign(step, false);
    } else {
      election.onMessage(step, message);
    }
  }

  @Override
  public void campaign(Step step, boolean transfer) {
    // A leader whose disk hangs may name a successor that has lost its data.
    if (!poll.isNeeded()) {
      election.campaign(step, transfer);
    }
  }

  // The remaining methods only delegate

  @Override
  public Set<BodyCase> handles() {
    return election.handles();
  }

  @Override
  public boolean admits(Step step, Envelope message) {
    return election.admits(step, message);
  }

  @Override
  public void complete(Envelope.Builder message) {
    election.complete(message);
  }

  @Override
  public void refuse(Step step, Envelope request) {
    election.refuse(step, request);
  }

  @Override
  public void onTime(Step step) {
    election.onTime(step);
  }

  @Override
  public void endOfStep(Step step) {
    election.endOfStep(step);
  }

  @Override
  public long wakeAt(Step step) {
    return election.wakeAt(step);
  }

  @Override
  public void persisted(Step step, HardState state) {
    election.persisted(step, state);
  }

  @Override
  public void gaveWay(Step step) {
    election.gaveWay(step);
  }

  @Override
  public void becameFollower(Step step) {
    election.becameFollower(step);
  }

  @Override
  public void becameCandidate(Step step) {
    election.becameCandidate(step);
  }

  @Override
  public void becameLeader(Step step) {
    election.becameLeader(step);
  }

  @Override
  public boolean refusesBecauseOfDisk() {
    return election.refusesBecauseOfDisk();
  }

  @Override
  public boolean delaysProposals(Step step) {
    return election.delaysProposals(step);
  }

  @Override
  public void beforeResigning(Step step) {
    election.beforeResigning(step);
  }

  @Override
  public void describe(StringBuilder text) {
    election.describe(text);
  }
}
