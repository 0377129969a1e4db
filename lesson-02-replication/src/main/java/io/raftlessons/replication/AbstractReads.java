package io.raftlessons.replication;

import io.raftlessons.core.Electorate;
import io.raftlessons.core.Gate;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.replication.ReadEffect.Reason;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * The flow of linearizable reads on the leader (thesis 6.4). The abstract methods are the rules,
 * and {@link ReferenceReads} implements them.
 *
 * <ul>
 *   <li>{@link #read} puts a read into the queue.
 *   <li>{@link #endOfStep} starts a round of heartbeats for the waiting reads. This part has no
 *       messages of its own: {@link AbstractReplication} sends the round and records the answers.
 *   <li>{@code confirm} reports the read index when a quorum has answered. {@code ReadCalls} then
 *       waits for the state machine, and completes the caller's future.
 * </ul>
 */
public abstract class AbstractReads implements Reads {
  private static final int MOST_READS = 20_000;

  protected final Replication replication;
  protected final ReadIndexQueue queue = new ReadIndexQueue(MOST_READS);
  private final Electorate electorate;
  private final Gate gate;
  private final ReferenceReads.Answers answers;

  /**
   * @param answers receives the outcome of each read
   */
  protected AbstractReads(
      Replication replication, Electorate electorate, Gate gate, ReferenceReads.Answers answers) {
    this.replication = replication;
    this.electorate = electorate;
    this.gate = gate;
    this.answers = answers;
  }

  // A read arrives, or leadership ends

  @Override
  public void read(Step step, long requestId) {
    if (step.role() != Role.LEADER) {
      answers.failed(step, requestId, Reason.NOT_LEADER, "not the leader");
      return;
    }
    Optional<Gate.Refusal> closed = gate.readRefused(step);
    if (closed.isPresent()) {
      answers.failed(step, requestId, Reason.BUSY, closed.get().text());
    } else if (!queue.add(requestId)) {
      answers.failed(step, requestId, Reason.BUSY, MOST_READS + " reads are not confirmed yet");
    }
  }

  @Override
  public void becameFollower(Step step) {
    for (long id : queue.takeAll()) {
      answers.failed(
          step, id, Reason.LEADERSHIP_LOST, "leadership was lost before the read was confirmed");
    }
  }

  // The turn ends: answer the confirmed reads, and start the next round

  @Override
  public void endOfStep(Step step) {
    if (step.role() != Role.LEADER) {
      return;
    }
    confirm(step);
    if (queue.wantsRound()) {
      startRound(step);
      confirm(step); // a single voter is a quorum by itself
    }
  }

  private void confirm(Step step) {
    if (queue.inRound() && electorate.isQuorum(voter -> hasAnswered(step, voter))) {
      ReadIndexQueue.Round round = queue.confirmed();
      round.reads().forEach(id -> answers.ready(step, id, round.readIndex()));
    }
  }

  // The rules, which ReferenceReads implements

  /**
   * Begins to confirm the waiting reads with a round of heartbeats, and chooses their read index:
   * the reads are answered when the log is applied up to there. If this method starts no round, it
   * is called again after the next turn.
   *
   * <p>A read must never miss a write that any leader has acknowledged before the read arrived.
   *
   * <p>An implementation can use {@link #replication}, which sends the heartbeats and knows what is
   * committed, and {@link #queue}, which holds the waiting reads.
   */
  protected abstract void startRound(Step step);

  /**
   * Returns whether a voter counts for the quorum that confirms the reads of the current round. The
   * voter may be the leader itself. Rounds have rising numbers, and heartbeats may start later
   * rounds before the current one ends.
   *
   * <p>An answer to a message that is older than the reads must never confirm them.
   *
   * <p>An implementation can use {@link #queue}, which holds the reads and their round, {@link
   * #replication}, which receives the answers of the followers, and {@code step}.
   */
  protected abstract boolean hasAnswered(Step step, String voter);

  // The other methods of a part

  @Override
  public Set<BodyCase> handles() {
    return EnumSet.noneOf(BodyCase.class); // AppendEntries messages carry the rounds
  }

  @Override
  public void onMessage(Step step, Envelope message) {
    throw new IllegalArgumentException("not mine: " + message.getBodyCase());
  }

  @Override
  public Counts counts() {
    return queue.counts();
  }

  @Override
  public void describe(StringBuilder text) {
    queue.describe(text);
  }
}
