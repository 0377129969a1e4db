package io.raftlessons.replication;

import io.raftlessons.core.Electorate;
import io.raftlessons.core.Gate;
import io.raftlessons.core.Step;
import io.raftlessons.replication.ReadEffect.ReadFailed;
import io.raftlessons.replication.ReadEffect.ReadReady;
import io.raftlessons.replication.ReadEffect.Reason;

/**
 * Linearizable reads without log entries (ReadIndex, thesis 6.4). The leader answers a read with
 * its commitIndex as soon as a quorum has confirmed that it still leads. Only answers to messages
 * that were sent after the read had arrived count. No clock is needed.
 *
 * <p>Rounds are started and counted at the end of a step, so all reads of a step share one round.
 */
public class ReferenceReads extends AbstractReads {
  /** Receives the outcome of each read. */
  public interface Answers {
    void ready(Step step, long requestId, long readIndex);

    void failed(Step step, long requestId, Reason reason, String why);
  }

  /** Reports the outcome to the callers by effects. */
  private static final class Effects implements Answers {
    @Override
    public void ready(Step step, long requestId, long readIndex) {
      step.emit(new ReadReady(requestId, readIndex));
    }

    @Override
    public void failed(Step step, long requestId, Reason reason, String why) {
      step.emit(new ReadFailed(requestId, reason, why, step.leader()));
    }
  }

  public ReferenceReads(Replication replication, Electorate electorate, Gate gate) {
    this(replication, electorate, gate, new Effects());
  }

  /**
   * Creates the part for a later lesson, in which some reads do not come from callers of this
   * server.
   *
   * @param answers receives the outcomes instead of effects
   */
  public ReferenceReads(
      Replication replication, Electorate electorate, Gate gate, Answers answers) {
    super(replication, electorate, gate, answers);
  }

  /** §8: a new leader must commit an entry before it answers reads. */
  @Override
  protected void startRound(Step step) {
    // A new leader's commit index may be stale, so a read could miss a completed write.
    if (replication.committedInOwnTerm(step)) {
      queue.started(replication.startReadRound(step), replication.commitIndex());
    }
  }

  /** Thesis 6.4: the leader must still be the leader after the read has arrived. */
  @Override
  protected boolean hasAnswered(Step step, String voter) {
    // With answers from an earlier round, a deposed leader could serve a stale read.
    return voter.equals(step.self()) || replication.readRound(voter) >= queue.round();
  }
}
