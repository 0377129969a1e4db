package io.raftlessons.election;

import io.raftlessons.core.Electorate;
import io.raftlessons.core.Gate;
import io.raftlessons.core.LogView;
import io.raftlessons.core.RaftConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Reads behind the end of a list. */
public final class MyElection extends ReferenceElection {
  public MyElection(
      RaftConfig config, LogView log, Electorate electorate, Gate gate, RandomGenerator random) {
    super(config, log, electorate, gate, random);
  }

  @Override
  protected boolean upToDate(long lastLogTerm, long lastLogIndex) {
    List<Long> ends = new ArrayList<>(List.of(lastLogTerm, log.lastTerm()));
    return ends.get(1) >= ends.get(2);
  }
}
