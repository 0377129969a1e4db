package io.raftlessons.emptypage.ingress.check;

import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Trials;

/** Provides the runs of stage 7 to the grader of lesson 2. */
public final class IngressChecker implements Trials.Provider {
  @Override
  public Goal goal() {
    return Goal.INGRESS;
  }

  @Override
  public Trials trials(Implementation implementation) {
    return new IngressTrials(implementation);
  }
}
