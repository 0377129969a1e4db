package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.idempotency.Expiry;
import io.raftlessons.cluster.idempotency.KeyTable;
import io.raftlessons.cluster.services.machine.wire.EndedInvocation;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.replication.keyvalue.PersistentMap;

/** Supplies the key table for a state of version 0.4, and the limits below rule level 0.17. */
final class OldStates {
  private OldStates() {}

  /**
   * Returns the table of a state in which only the invocations have their keys, as in version 0.4.
   *
   * @param limits has the retention with which these invocations were stored
   */
  static KeyTable collectKeys(MachineState state, Limits limits) {
    long retention = limits.keyedRetentionMillis();
    CallKeys keys =
        new CallKeys(state.placement(), KeyTable.UNUSED.advance(state.time(), retention));
    for (PersistentMap.Entry<String, EndedInvocation> entry : state.ended()) {
      EndedInvocation ended = entry.value();
      CallKey key = CallKey.of(ended);
      long end = ended.getKeyExpires() > 0 ? ended.getKeyExpires() : ended.getExpires();
      if (key != null && end > state.time()) {
        long own =
            state
                .directory()
                .handler(ended.getService(), ended.getHandler())
                .map(Handler::getRetention)
                .orElse(0L);
        boolean isDefault = own == 0 && end - retention <= state.time();
        keys.put(key, ended.getId(), isDefault ? Expiry.since(end - retention) : Expiry.at(end));
      }
    }
    for (PersistentMap.Entry<String, Invocation> running : state.running()) {
      CallKey key = CallKey.of(running.value().state());
      if (key != null) {
        keys.put(key, running.key(), Expiry.NEVER);
      }
    }
    return keys.table();
  }

  /** Returns the limits of a version before {@link Limits#RAISED}; see {@link Limits#NEWEST}. */
  static Limits limitsOf(int version, Limits newest) {
    boolean isFirst = version == 0;
    return new Limits(
        newest.maxMessageBytes(),
        isFirst ? Integer.MAX_VALUE : newest.maxKeyLength(),
        Math.min(newest.maxObjectBytes(), newest.earlier().maxObjectBytes()),
        isFirst ? Long.MAX_VALUE / 2 : newest.maxStateBytes(),
        Math.min(newest.maxJournalEntries(), newest.earlier().maxJournalEntries()),
        newest.maxJournalBytes(),
        (isFirst ? 2 : 1) * newest.maxOutputBytes(),
        newest.maxDeployments(),
        newest.outputRetentionMillis(),
        newest.keyedRetentionMillis(),
        newest.inputTimeoutMillis(),
        newest.maxKeys(),
        newest.earlier());
  }
}
