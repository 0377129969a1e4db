package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.idempotency.Expiry;
import io.raftlessons.cluster.idempotency.KeyTable;
import io.raftlessons.cluster.idempotency.KeyTable.Key;
import java.util.List;

/**
 * The ids of the calls whose outputs were evicted, and which no key keeps known until those outputs
 * would have expired. A client that is told that such an id is unknown would repeat the work. The
 * ids have a table of their own, so that they take no room from idempotency keys. Immutable.
 *
 * @param incompleteUntil the log time at which the last id expires that found no room; 0 if the
 *     table lacks no id
 */
public record EvictedIds(KeyTable table, long incompleteUntil) {
  static final EvictedIds NONE = new EvictedIds(KeyTable.UNUSED, 0);

  public EvictedIds {
    // A snapshot omits an empty table, so its time must not outlast its last id.
    table = table.size() == 0 ? KeyTable.UNUSED : table;
  }

  boolean contains(String id) {
    return InvocationIds.isValid(id) && table.get(CallKeys.bitsOf(id)) != null;
  }

  /** Returns whether an id that the table lacks may still belong to an evicted call. */
  boolean mayLack(String id) {
    return incompleteUntil > 0 && InvocationIds.isValid(id);
  }

  /** Adds an id until a log time. If the table already has {@code max} ids, notes that time. */
  EvictedIds with(String id, long expires, long max) {
    return table.size() < max
        ? new EvictedIds(
            table.with(new Key(CallKeys.bitsOf(id), Expiry.at(expires), 0, 0)), incompleteUntil)
        : new EvictedIds(table, Math.max(incompleteUntil, expires));
  }

  EvictedIds without(String id) {
    return contains(id)
        ? new EvictedIds(table.without(CallKeys.bitsOf(id)), incompleteUntil)
        : this;
  }

  /** Returns the ids at a later log time. */
  EvictedIds advance(long time) {
    return new EvictedIds(table.advance(time, 0), incompleteUntil > time ? incompleteUntil : 0);
  }

  /** Returns the ids that belong to a partition. */
  EvictedIds of(int partition, int partitions) {
    return new EvictedIds(table.of(partition, partitions), incompleteUntil);
  }

  static EvictedIds join(List<EvictedIds> all) {
    return new EvictedIds(
        KeyTable.join(all.stream().map(EvictedIds::table).toList()),
        all.stream().mapToLong(EvictedIds::incompleteUntil).max().orElse(0));
  }
}
