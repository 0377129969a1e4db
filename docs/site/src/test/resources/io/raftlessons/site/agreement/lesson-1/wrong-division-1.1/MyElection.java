package io.raftlessons.election;

import io.raftlessons.core.Electorate;
import io.raftlessons.core.Gate;
import io.raftlessons.core.LogView;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Step;
import java.util.random.RandomGenerator;

/** Divides by a timeout that is still 0. */
public final class MyElection extends ReferenceElection {
  public MyElection(
      RaftConfig config, LogView log, Electorate electorate, Gate gate, RandomGenerator random) {
    super(config, log, electorate, gate, random);
  }

  @Override
  protected long deadline(Step step) {
    return timerStartedAt + timeout;
  }

  @Override
  protected void resetTimer(Step step) {
    timerStartedAt = step.now();
    timeout = config.electionTimeoutNanos() + step.now() % timeout;
  }
}
