package io.raftlessons.election;

import io.raftlessons.core.Electorate;
import io.raftlessons.core.Gate;
import io.raftlessons.core.LogView;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Step;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.RequestVote;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Removes this server from the members, which are not its own to change. */
public final class MyElection extends ReferenceElection {
  public MyElection(
      RaftConfig config, LogView log, Electorate electorate, Gate gate, RandomGenerator random) {
    super(config, log, electorate, gate, random);
  }

  @Override
  protected void startElection(Step step, boolean transfer) {
    resetTimer(step);
    step.becomeCandidate();
    Set<String> peers = electorate.members();
    peers.remove(step.self());
    for (String peer : peers) {
      RequestVote.Builder request =
          RequestVote.newBuilder().setLastLogIndex(log.lastIndex()).setLastLogTerm(log.lastTerm());
      step.sendAfterSync(peer, Envelope.newBuilder().setRequestVote(request));
    }
  }
}
