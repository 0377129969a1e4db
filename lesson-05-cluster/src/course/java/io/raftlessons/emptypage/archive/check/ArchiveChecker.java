package io.raftlessons.emptypage.archive.check;

import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Trials;

/** Provides the runs of stage 8 to the grader of lesson 2. */
public final class ArchiveChecker implements Trials.Provider {
  @Override
  public Goal goal() {
    return Goal.ARCHIVE;
  }

  @Override
  public Trials trials(Implementation implementation) {
    return new ArchiveTrials(implementation);
  }
}
