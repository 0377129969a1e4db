package io.raftlessons.replication;

import io.raftlessons.core.Effect;
import io.raftlessons.runtime.Internal;
import io.raftlessons.wire.Entry;
import java.util.List;

/**
 * The effects of replication other than messages and writes.
 *
 * @hidden
 */
@Internal
public sealed interface LogEffect extends Effect {
  /**
   * Reports a higher commitIndex, for observers and for callers that wait for the leader to have
   * room. {@link Replica} lets {@code ClientCalls} retry the waiting proposals.
   *
   * @hidden
   */
  record Committed(long commitIndex) implements LogEffect {}

  /**
   * Hands the next committed entries to the state machine, in order and without a gap. {@code
   * Applier} applies them on the apply loop. Then {@code ProposalCalls} completes their futures,
   * and {@link Replication#applied} is called.
   *
   * @hidden
   */
  record Apply(List<Entry> entries) implements LogEffect {}

  /**
   * Asks for entries from {@code from} on that are no longer in memory. {@link Replica} reads them
   * on the I/O loop, and {@link Replication#loaded} gets the result.
   *
   * @param peer the follower that needs the entries; "" for the state machine
   * @hidden
   */
  record LoadLog(String peer, long from, long maxBytes) implements LogEffect {}
}
