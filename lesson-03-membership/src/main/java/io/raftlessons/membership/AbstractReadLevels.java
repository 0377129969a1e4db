package io.raftlessons.membership;

import io.raftlessons.core.Electorate;
import io.raftlessons.core.Gate;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.membership.ReadLevel.BoundedStale;
import io.raftlessons.replication.ReadEffect.ReadFailed;
import io.raftlessons.replication.ReadEffect.ReadReady;
import io.raftlessons.replication.ReadEffect.Reason;
import io.raftlessons.replication.ReferenceReads;
import io.raftlessons.replication.Replication;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import io.raftlessons.wire.HardState;
import io.raftlessons.wire.ReadIndexReply;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The flow of reads on any member, at each {@link ReadLevel}. The abstract methods are the rules of
 * the thesis, and {@link ReferenceReadLevels} implements them.
 *
 * <ul>
 *   <li>{@link #read(Step, long, ReadLevel)} chooses the way of a read. A read by lease needs no
 *       message if {@link #leaseHolds}.
 *   <li>On the leader, {@link ReferenceReads} lets a quorum confirm the other reads.
 *   <li>On a follower, {@code FollowerReads} asks the leader for a read index, and serves the reads
 *       that may be stale. {@link #onReadIndex} handles that request on the leader.
 *   <li>{@code Answers} passes a confirmed read index to the caller or to the follower.
 * </ul>
 */
public abstract class AbstractReadLevels implements ReadLevels {
  protected final ReadOptions options;
  protected final Replication replication;
  protected final Electorate electorate;
  protected final Transfer transfer;
  private final ReferenceReads leaderReads;
  private final FollowerReads followerReads;
  final Lease lease;
  private long newestRound;

  /** A follower's request for a read index. */
  record Question(String follower, long requestId) {}

  /**
   * The waiting requests of followers. Their ids are negative, so they differ from those of
   * callers.
   */
  private final Map<Long, Question> questions = new TreeMap<>();

  private long lastQuestionId;
  private long byLease;
  private long stale;

  protected AbstractReadLevels(
      RaftConfig config,
      ReadOptions options,
      HardState stored,
      Replication replication,
      Electorate electorate,
      Transfer transfer) {
    this.options = options;
    this.replication = replication;
    this.electorate = electorate;
    this.transfer = transfer;
    leaderReads = new ReferenceReads(replication, electorate, transfer, new Answers());
    followerReads = new FollowerReads(config, stored.getLife());
    lease = new Lease(options.leaseNanos(config));
    if (options.leaseReads()) {
      replication.startRoundsWithHeartbeats();
    }
  }

  // A read arrives

  @Override
  public void read(Step step, long requestId) {
    leaderReads.read(step, requestId);
  }

  @Override
  public void read(Step step, long requestId, ReadLevel level) {
    boolean leads = step.role() == Role.LEADER;
    Optional<Gate.Refusal> closed = transfer.readRefused(step);
    if (isNonMember(step)) {
      String why = step.self() + " is not a member";
      step.emit(new ReadFailed(requestId, Reason.NOT_LEADER, why, step.leader()));
    } else if (closed.isPresent()) {
      String why = closed.get().text();
      step.emit(new ReadFailed(requestId, Reason.BUSY, why, step.leader()));
    } else if (level instanceof BoundedStale old
        && followerReads.readStale(step, requestId, old.atMost().toNanos())) {
      stale++;
    } else if (level instanceof ReadLevel.Lease && leaseHolds(step)) {
      byLease++;
      step.emit(new ReadReady(requestId, replication.commitIndex()));
    } else if (leads) {
      leaderReads.read(step, requestId);
    } else {
      followerReads.read(step, requestId);
    }
  }

  // A message arrives

  @Override
  public Set<BodyCase> handles() {
    return EnumSet.of(BodyCase.READ_INDEX, BodyCase.READ_INDEX_REPLY);
  }

  @Override
  public void onMessage(Step step, Envelope message) {
    switch (message.getBodyCase()) {
      case READ_INDEX ->
          onReadIndex(step, new Question(message.getFrom(), message.getReadIndex().getRequestId()));
      case READ_INDEX_REPLY ->
          followerReads.onReply(step, message.getFrom(), message.getReadIndexReply());
      default -> throw new IllegalArgumentException("not mine: " + message.getBodyCase());
    }
  }

  // The timer expires, or the role changes

  @Override
  public void onTime(Step step) {
    followerReads.onTime(step);
  }

  @Override
  public long wakeAt(Step step) {
    return followerReads.wakeAt();
  }

  @Override
  public void becameFollower(Step step) {
    lease.drop();
    leaderReads.becameFollower(step);
    followerReads.lost(step);
  }

  @Override
  public void becameCandidate(Step step) {
    followerReads.lost(step);
  }

  // The turn ends, and confirmed reads get their answers

  @Override
  public void endOfStep(Step step) {
    leaderReads.endOfStep(step);
    if (isNonMember(step)) {
      followerReads.removed(step);
    }
    followerReads.endOfStep(step);
    long newest = replication.newestReadRound();
    if (options.leaseReads() && step.role() == Role.LEADER && newest > newestRound) {
      lease.started(newest, step.now());
    }
    newestRound = newest;
  }

  /** Passes the outcome of a read to the caller or follower that asked for it. */
  private final class Answers implements ReferenceReads.Answers {
    @Override
    public void ready(Step step, long requestId, long readIndex) {
      Question question = questions.remove(requestId);
      if (question == null) {
        step.emit(new ReadReady(requestId, readIndex));
      } else {
        answer(step, question, true, readIndex);
      }
    }

    @Override
    public void failed(Step step, long requestId, Reason reason, String why) {
      Question question = questions.remove(requestId);
      if (question == null) {
        step.emit(new ReadFailed(requestId, reason, why, step.leader()));
      } else {
        answer(step, question, false, 0);
      }
    }
  }

  // The rules, which ReferenceReadLevels implements

  /**
   * Returns whether this server may answer a read without asking any other server. Leases can be
   * switched off: {@code options.leaseReads()}.
   *
   * <p>A read by lease must never miss an acknowledged write, whether an earlier leader has
   * acknowledged it or a later one that this server has not heard of.
   *
   * <p>An implementation can use {@link #options}, {@link #replication}, {@link #electorate},
   * {@link #transfer} (of the leadership), {@code step} and {@code keepsLease(step, voter)}.
   */
  protected abstract boolean leaseHolds(Step step);

  /**
   * Returns whether the leader can rely on a voter not to elect another server at this moment. The
   * voter may be the leader itself.
   *
   * <p>The leader must never rely on an answer for longer than that answer binds the voter.
   *
   * <p>An implementation can use {@link #lease}, which knows when each round of heartbeats began,
   * {@link #replication}, which receives the answers of the followers, and {@code step}.
   */
  protected abstract boolean keepsLease(Step step, String voter);

  /**
   * Handles another server's request for a read index. Called in any role. The sender repeats its
   * request until it gets an answer.
   *
   * <p>The sender must never get an index that lacks an acknowledged write, or wait in vain, for an
   * answer or for entries that no leader sends to it. A repeated request must not cause a second
   * read.
   *
   * <p>An implementation can use {@code ask(step, question)} and {@code refuse(step, question)},
   * which both lead to an answer, {@code isWaiting(question)}, {@code question.follower()}, {@code
   * electorate.members()} and {@code step.role()}.
   */
  protected abstract void onReadIndex(Step step, Question question);

  // Helpers

  /** Returns whether this request is waiting for its answer. */
  protected final boolean isWaiting(Question question) {
    return questions.containsValue(question);
  }

  /** Answers a follower's request when a quorum has confirmed the read index. */
  protected final void ask(Step step, Question question) {
    questions.put(--lastQuestionId, question);
    leaderReads.read(step, lastQuestionId);
  }

  /** Tells a follower that it must ask another server. */
  protected final void refuse(Step step, Question question) {
    answer(step, question, false, 0);
  }

  private static void answer(Step step, Question question, boolean ready, long readIndex) {
    ReadIndexReply reply =
        ReadIndexReply.newBuilder()
            .setRequestId(question.requestId())
            .setReady(ready)
            .setReadIndex(readIndex)
            .build();
    step.sendNow(question.follower(), Envelope.newBuilder().setReadIndexReply(reply));
  }

  /**
   * Returns whether this server is not a member. A leader that was removed still leads until its
   * removal is committed.
   */
  private boolean isNonMember(Step step) {
    return step.role() != Role.LEADER && !electorate.members().contains(step.self());
  }

  // Queries

  @Override
  public Counts counts() {
    return leaderReads.counts();
  }

  @Override
  public Served served() {
    return new Served(byLease, followerReads.served(), stale);
  }

  @Override
  public void describe(StringBuilder text) {
    leaderReads.describe(text);
    followerReads.describe(text);
    lease.describe(text);
  }
}
