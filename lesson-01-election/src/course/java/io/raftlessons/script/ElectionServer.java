package io.raftlessons.script;

import io.raftlessons.core.CoreFixture;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.election.Election;
import io.raftlessons.election.ElectionNode;
import io.raftlessons.election.ElectionParts;
import io.raftlessons.runtime.Host;
import io.raftlessons.runtime.InmemStableStore;
import java.util.Collection;

/** A server of lesson 1 whose disk is in memory. */
public final class ElectionServer implements Server {
  private final InmemStableStore stable = new InmemStableStore();
  private final Election.Factory election;

  ElectionServer() {
    this(ElectionParts.ELECTION);
  }

  public ElectionServer(Election.Factory election) {
    this.election = election;
  }

  @Override
  public void start(RaftConfig config, Collection<String> voters, Host host, Actor observer) {
    ElectionNode.start(config, voters, stable.load(), stable, host, election, observer);
  }

  @Override
  public void storeTerm(long currentTerm) {
    stable.save(CoreFixture.hardState(currentTerm, ""));
  }
}
