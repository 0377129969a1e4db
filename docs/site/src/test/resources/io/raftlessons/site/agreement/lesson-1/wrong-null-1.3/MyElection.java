package io.raftlessons.election;

import io.raftlessons.core.Electorate;
import io.raftlessons.core.Gate;
import io.raftlessons.core.LogView;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Step;
import io.raftlessons.wire.Envelope;
import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Unboxes a missing value of a map. */
public final class MyElection extends ReferenceElection {
  public MyElection(
      RaftConfig config, LogView log, Electorate electorate, Gate gate, RandomGenerator random) {
    super(config, log, electorate, gate, random);
  }

  private final Map<Long, Boolean> hasVoted = new HashMap<>();

  @Override
  protected void onRequestVote(Step step, Envelope message) {
    if (hasVoted.get(step.currentTerm())) {
      refuse(step, message);
    }
  }
}
