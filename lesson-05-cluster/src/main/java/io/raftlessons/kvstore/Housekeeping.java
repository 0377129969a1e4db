package io.raftlessons.kvstore;

import io.raftlessons.emptypage.replica.RaftReplica;
import io.raftlessons.kvstore.wire.Command;
import java.util.function.LongSupplier;

/** Decides when the leader proposes a clock entry, and when a quiet server takes a snapshot. */
final class Housekeeping {
  /**
   * The bytes of answers after which the leader measures early. The quota counts every answer, but
   * a session keeps only its last one, so a busy store would soon look full.
   */
  private static final int ANSWER_BYTES_PER_CLOCK = 250_000;

  /** The time after which a write gets into a snapshot, and so into the bucket. */
  private static final int SNAPSHOT_DELAY_MILLIS = 2_000;

  private static final long NEVER = Long.MAX_VALUE;

  private final RaftReplica<?> replica;
  private final ReplicatedState state;
  private final LongSupplier millis;

  // Times of this process's clock, in milliseconds
  private long clockAppliedAt;
  private long clockDueAt;
  private long snapshotDueAt = NEVER;

  private long answerBytes; // after the last proposal of a clock entry

  Housekeeping(RaftReplica<?> replica, ReplicatedState state, LongSupplier millis) {
    this.replica = replica;
    this.state = state;
    this.millis = millis;
    clockAppliedAt = millis.getAsLong();
    clockDueAt = clockAppliedAt;
  }

  void clockApplied() {
    clockAppliedAt = millis.getAsLong();
  }

  void storeChanged() {
    snapshotDueAt = Math.min(snapshotDueAt, millis.getAsLong() + SNAPSHOT_DELAY_MILLIS);
  }

  /** Counts the answer to an applied command. The answer to a read takes no room in the state. */
  void commandAnswered(long bytes) {
    answerBytes += bytes;
  }

  void tick() {
    long now = millis.getAsLong();
    if (now >= snapshotDueAt) {
      replica.requestSnapshot();
      snapshotDueAt = NEVER;
    }
    boolean clockIsDue = now >= clockDueAt || answerBytes > ANSWER_BYTES_PER_CLOCK;
    if (clockIsDue && replica.isLeader() && state.needsClock()) {
      proposeClock(now);
    }
  }

  private void proposeClock(long now) {
    // The log's time stands still while no session is open. The first session after a quiet hour
    // gets that old time, and would expire at once if the next step covered the whole hour.
    long step = Math.min(now - clockAppliedAt, Sessions.STEP_MILLIS);
    if (step > 0) {
      replica.propose(Encoding.encode(Command.newBuilder().setClock(state.measure(step)).build()));
      clockDueAt = now + Sessions.STEP_MILLIS;
      answerBytes = 0;
    }
  }
}
