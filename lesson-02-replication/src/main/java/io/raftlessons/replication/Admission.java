package io.raftlessons.replication;

import io.raftlessons.core.Gate;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.replication.Proposal.Reason;
import io.raftlessons.replication.Proposal.Refused;
import io.raftlessons.wire.Entry;
import java.util.List;
import java.util.Optional;

/**
 * Decides which proposals a leader refuses. It counts the entries of this leader that wait for
 * followers or for the state machine, and limits their size. The entries that wait for the leader's
 * own disk have the same limit.
 */
final class Admission {
  /**
   * Approximate memory that a caller takes while it waits for its entry to be applied, in bytes.
   */
  private static final int CALLER_BYTES = 200;

  private final ReplicationConfig bounds;
  private final RaftLog log;
  private final Gate gate;
  private final LogClock clock;

  /**
   * Index of the first entry that this server appended in its newest term as leader. The two sizes
   * below count entries from this index on.
   */
  private long firstOfTerm = Long.MAX_VALUE;

  /** Size of the entries that this leader has not committed yet. */
  private long uncommittedBytes;

  /**
   * Memory that the committed entries take until the state machine gets them. Their callers are
   * still waiting, and they are counted too.
   */
  private long backlogBytes;

  Admission(ReplicationConfig bounds, RaftLog log, Gate gate, LogClock clock) {
    this.bounds = bounds;
    this.log = log;
    this.gate = gate;
    this.clock = clock;
  }

  /** Starts a term in which this server is the leader. */
  void newTerm() {
    firstOfTerm = log.lastIndex() + 1;
    uncommittedBytes = 0;
    backlogBytes = 0;
  }

  void appended(Entry entry) {
    uncommittedBytes += entry.getSerializedSize();
  }

  /** Notes that the entries {@code from} to {@code to} are committed. */
  void committed(Step step, long from, long to) {
    if (step.role() != Role.LEADER) {
      return;
    }
    for (long i = Math.max(from, firstOfTerm); i <= to; i++) {
      uncommittedBytes -= log.get(i).getSerializedSize();
      backlogBytes += weight(log.get(i));
    }
  }

  /** Notes that the state machine gets these entries. */
  void handedOut(List<Entry> entries) {
    for (Entry entry : entries) {
      backlogBytes -= entry.getIndex() >= firstOfTerm ? weight(entry) : 0;
    }
  }

  private static int weight(Entry entry) {
    return entry.getSerializedSize() + CALLER_BYTES;
  }

  /**
   * Decides about one proposal.
   *
   * @param bytes the size of the proposal
   * @return the refusal; empty if the leader accepts the proposal
   */
  Optional<Refused> refuse(Step step, int bytes) {
    if (step.role() != Role.LEADER) {
      return refused(step, Reason.NOT_LEADER, "not the leader");
    }
    if (bytes > bounds.maxEntryBytes()) {
      return refused(
          step,
          Reason.TOO_LARGE,
          "a command of " + bytes + " bytes; at most " + bounds.maxEntryBytes() + " are taken");
    }
    if (uncommittedBytes > 0 && uncommittedBytes + bytes > bounds.maxUncommittedBytes()) {
      return refused(step, Reason.BUSY, uncommittedBytes + " bytes are not committed yet");
    }
    if (isDiskBehind()) {
      return refused(
          step,
          Reason.BUSY,
          log.unpersistedBytes() + " bytes are not on the leader's own disk yet");
    }
    if (isMachineBehind()) {
      return refused(
          step,
          Reason.BUSY,
          "the leader's state machine is behind: it has not applied "
              + backlogBytes
              + " bytes of committed commands");
    }
    if (!clock.isReady()) {
      return refused(step, Reason.BUSY, "this leader waits for the clocks of a quorum");
    }
    return gate.proposalRefused(step)
        .flatMap(closed -> refused(step, reason(closed.why()), closed.text()));
  }

  /** Returns whether too many entries wait for the leader's own disk. */
  boolean isDiskBehind() {
    return log.unpersistedBytes() > bounds.maxUncommittedBytes();
  }

  /** Returns whether too many committed entries wait for the leader's state machine. */
  boolean isMachineBehind() {
    return backlogBytes > bounds.maxUncommittedBytes();
  }

  private static Reason reason(Gate.Why why) {
    return switch (why) {
      case BUSY -> Reason.BUSY;
      case TRANSFERRING -> Reason.TRANSFERRING;
      case RESTORING -> Reason.RESTORING;
    };
  }

  private static Optional<Refused> refused(Step step, Reason reason, String why) {
    return Optional.of(new Refused(reason, why, step.leader()));
  }
}
