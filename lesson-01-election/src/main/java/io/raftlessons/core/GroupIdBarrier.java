package io.raftlessons.core;

import io.raftlessons.wire.HardState;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Delays work until the stable store has this server's group id.
 *
 * <p>After a restart, a server treats a snapshot on its disk as proof that its stored id is final
 * (lessons 3 and 4). Snapshots are written independently of the hard state. If a crash left a new
 * snapshot beside an outdated id, the server would refuse its own group for ever. With a snapshot
 * but no id, the server could win an election and choose a second id for its group.
 *
 * <p>All methods run on the raft loop.
 */
final class GroupIdBarrier {
  /**
   * The delayed work, oldest first: the entries that a state machine may get at one time, and one
   * chunk or restore for each snapshot that a leader has offered.
   */
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

  /** The group id in the newest hard state; 0 if this server knows no group yet. */
  private long group;

  /** The newest hard state while the stable store may lack the current id; otherwise null. */
  private @Nullable HardState awaited;

  GroupIdBarrier(long storedGroup) {
    group = storedGroup;
  }

  /** Notes that a hard state is on its way to the disk. */
  void saving(HardState state) {
    // On a slow disk, the driver skips older hard states, so only the newest is sure to be saved.
    if (state.getGroup() != group || awaited != null) {
      awaited = state;
    }
    group = state.getGroup();
  }

  /** Notes that a hard state is durable, and runs the work that has waited for that state. */
  void saved(HardState state) {
    if (state.equals(awaited)) {
      awaited = null;
      while (!waiting.isEmpty()) {
        waiting.remove().run();
      }
    }
  }

  /** Runs work at once, or as soon as the stable store has the current id. */
  void run(Runnable work) {
    if (awaited == null) {
      work.run();
    } else {
      waiting.add(work);
    }
  }
}
