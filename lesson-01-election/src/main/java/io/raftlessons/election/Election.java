package io.raftlessons.election;

import io.raftlessons.core.Electorate;
import io.raftlessons.core.Gate;
import io.raftlessons.core.LogView;
import io.raftlessons.core.Part;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Step;
import io.raftlessons.wire.HardState;
import java.util.random.RandomGenerator;

/**
 * The part of lesson 1: it decides which server leads. {@link ReferenceElection} is the course's
 * solution; a student writes another.
 */
public interface Election extends Part {
  /**
   * Starts an election at once, without a pre-vote.
   *
   * @param transfer whether the leader asked for it (thesis 3.10); voters then grant their vote
   *     although they have a leader
   */
  void campaign(Step step, boolean transfer);

  /**
   * Called when this hard state is on disk. The server's own vote in this state counts from then
   * on.
   */
  void persisted(Step step, HardState state);

  /**
   * Called when this server has stepped down because its entries do not reach a majority. Its log
   * is the longest one, so it could win again. So {@link AbstractElection#gaveWay} leaves the next
   * elections to the other servers. In lesson 2, {@code ProgressCheck} reports this event.
   */
  default void gaveWay(Step step) {}

  /** Creates an election: {@code ReferenceElection::new} or a student's class. */
  interface Factory {
    Election create(
        RaftConfig config, LogView log, Electorate electorate, Gate gate, RandomGenerator random);
  }
}
