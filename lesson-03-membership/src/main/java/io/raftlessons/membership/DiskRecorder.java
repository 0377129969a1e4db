package io.raftlessons.membership;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Step;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.HardState;
import java.util.Optional;

/**
 * Adds the disk ids of the voters to the configuration, because a bootstrap does not know them.
 * After that, a voter with another disk is refused.
 */
final class DiskRecorder {
  /** How many election timeouts a leader waits until all voters have reported their disks. */
  private static final int PATIENCE = 10;

  private final RaftConfig config;
  private final HardState stored;
  private final DiskIdentityCheck disks;

  /** When this server became the leader, in nanoseconds of the raft loop. */
  private long ledSince;

  DiskRecorder(RaftConfig config, HardState stored, DiskIdentityCheck disks) {
    this.config = config;
    this.stored = stored;
    this.disks = disks;
  }

  void becameLeader(Step step) {
    ledSince = step.now();
  }

  /**
   * Returns the configuration that this leader should append to record disks; empty if there is
   * nothing to record yet.
   */
  Optional<Configuration> next(Step step, Configuration latest) {
    long lacking = DiskIdentityCheck.disksLacking(latest);
    if (stored.getStorage() == 0 || lacking == 0) {
      return Optional.empty();
    }
    long known = disks.disksToRecord(latest, step.self());
    boolean patient = step.now() < ledSince + PATIENCE * config.electionTimeoutNanos();
    return known == lacking || (known > 0 && !patient)
        ? Optional.of(disks.withDisks(latest, step.self(), stored.getStorage()))
        : Optional.empty();
  }
}
