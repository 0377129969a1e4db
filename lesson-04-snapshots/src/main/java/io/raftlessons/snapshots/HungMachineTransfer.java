package io.raftlessons.snapshots;

import io.raftlessons.core.Electorate;
import io.raftlessons.core.Part;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.membership.Membership;
import io.raftlessons.membership.ServerParts;
import io.raftlessons.membership.Transfer;
import io.raftlessons.replication.Replica;
import io.raftlessons.replication.Replication;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the leadership when the leader's state machine hangs, because such a leader soon
 * refuses all writes. The successor must have applied more than this leader. Otherwise machines
 * that are equally slow, or that hang in the same command, would depose each other in turn.
 */
final class HungMachineTransfer implements Part {
  private static final Duration HUNG_AFTER = Duration.ofSeconds(10);

  /** The request id of this part's transfers. The ids of all other transfers are 0 or more. */
  private static final long REQUEST_ID = -1;

  private static final Logger LOG = LoggerFactory.getLogger(HungMachineTransfer.class);

  /**
   * A transfer that this server has begun.
   *
   * @param callStart when the hung call began, in nanoseconds of the raft loop
   * @param term the term of this leader. A server that is elected again tries again, because the
   *     group would otherwise keep it for as long as the call hangs
   */
  private record Attempt(long callStart, long term) {}

  private final long electionTimeoutNanos;
  private final Electorate electorate;
  private final Replication replication;
  private final Membership membership;
  private final Transfer transfer;
  private Supplier<OptionalLong> callStart = OptionalLong::empty;

  /** The latest attempt; null before the first one. */
  private @Nullable Attempt latest;

  HungMachineTransfer(RaftConfig config, ServerParts parts, Transfer transfer) {
    electionTimeoutNanos = config.electionTimeoutNanos();
    electorate = parts.history();
    replication = parts.replication();
    membership = parts.membership();
    this.transfer = transfer;
  }

  /** Watches the state machine of this replica. Call this before the replica starts. */
  void connect(Replica replica) {
    callStart = replica::machineCallStart;
  }

  /** Checks the machine. A leader's timer expires for each heartbeat, which is often enough. */
  @Override
  public void onTime(Step step) {
    if (step.role() != Role.LEADER || transfer.underWay()) {
      return;
    }
    long start = callStart.get().orElse(step.now());
    Attempt attempt = new Attempt(start, step.currentTerm());
    if (step.now() - start >= HUNG_AFTER.toNanos() && !attempt.equals(latest)) {
      successor(step).ifPresent(voter -> begin(step, attempt, voter));
    }
  }

  /** Returns the voter that has applied most, among those that answer and are ahead. */
  private Optional<String> successor(Step step) {
    return replication.followers().stream()
        .filter(electorate::votes)
        .filter(id -> step.now() - step.heardAt(id) < electionTimeoutNanos)
        .filter(id -> appliedIndex(id) > replication.lastApplied())
        .max(Comparator.comparingLong(this::appliedIndex));
  }

  private long appliedIndex(String follower) {
    return replication.progress(follower).appliedIndex();
  }

  private void begin(Step step, Attempt attempt, String successor) {
    latest = attempt;
    LOG.warn(
        "{} asks {} to take over the leadership, because a call of its state machine has not"
            + " returned after {} ms. If {} stays the leader, transfer the leadership yourself, or"
            + " restart the server",
        step.self(),
        successor,
        Duration.ofNanos(step.now() - attempt.callStart()).toMillis(),
        step.self());
    membership.transfer(step, REQUEST_ID, successor);
  }

  @Override
  public Set<BodyCase> handles() {
    return EnumSet.noneOf(BodyCase.class);
  }

  @Override
  public void onMessage(Step step, Envelope message) {}
}
