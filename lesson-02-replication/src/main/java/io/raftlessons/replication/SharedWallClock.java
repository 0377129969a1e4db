package io.raftlessons.replication;

import io.raftlessons.runtime.Internal;
import java.util.function.LongSupplier;

/**
 * A wall clock that all servers of a group read, as in the scripts of the course. A new leader with
 * such a clock already knows the clocks of a quorum, so its first commands wait for no answer.
 * Servers on different machines must never use one.
 *
 * @hidden
 */
@Internal
public interface SharedWallClock extends LongSupplier {
  /** Returns a factory that passes its clock to {@code factory} as a shared one. */
  static Replication.Factory in(Replication.Factory factory) {
    return (config, bounds, log, electorate, gate, clock) ->
        factory.create(config, bounds, log, electorate, gate, (SharedWallClock) clock::getAsLong);
  }
}
