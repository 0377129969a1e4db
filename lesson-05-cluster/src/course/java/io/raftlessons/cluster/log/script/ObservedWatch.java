package io.raftlessons.cluster.log.script;

import io.raftlessons.cluster.log.LeaderWatch;
import io.raftlessons.core.CoreFixture;
import java.util.OptionalLong;

/** Finds out when the timer of a node expires, so that the page of a play can draw the timer. */
final class ObservedWatch implements LeaderWatch {
  /** How far {@link #expiresAt} looks ahead, in milliseconds. */
  private static final int HORIZON = 2_000;

  private final LeaderWatch watch;

  /** Whether the node lacked committed records when it last asked its timer. */
  private boolean behind;

  ObservedWatch(LeaderWatch watch) {
    this.watch = watch;
  }

  @Override
  public void restart(long now) {
    watch.restart(now);
  }

  @Override
  public void attemptHeard(long now, String attempt) {
    watch.attemptHeard(now, attempt);
  }

  @Override
  public boolean mustOpen(long now, boolean behind) {
    this.behind = behind;
    return watch.mustOpen(now, behind);
  }

  /** Returns when the timer expires, in nanoseconds; empty if it does not expire soon. */
  OptionalLong expiresAt(long now) {
    for (long at = now; at <= now + HORIZON * CoreFixture.MS; at += CoreFixture.MS) {
      if (watch.mustOpen(at, behind)) {
        return OptionalLong.of(at);
      }
    }
    return OptionalLong.empty();
  }
}
