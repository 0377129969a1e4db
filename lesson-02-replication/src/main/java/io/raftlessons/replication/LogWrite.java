package io.raftlessons.replication;

import io.raftlessons.core.Effect;
import io.raftlessons.wire.Entry;
import java.util.List;

/** A write to the log store. {@code Replica.LogWriter} carries it out on the I/O loop. */
public sealed interface LogWrite extends Effect.Write {
  /**
   * Replaces the end of the log: removes the entries from {@code from} on and appends these ones,
   * in one write. {@link Replication#persisted} is called when the write is durable.
   *
   * @param sequence the number of this write since the start of the server, from 1
   */
  record WriteLog(long sequence, long from, List<Entry> entries) implements LogWrite {}

  /** Removes the entries up to {@code index}, because a snapshot covers them (§7). */
  record TrimLog(long index) implements LogWrite {}

  /** Removes all entries. A snapshot replaces them, and the log continues after it. */
  record ResetLog() implements LogWrite {}
}
