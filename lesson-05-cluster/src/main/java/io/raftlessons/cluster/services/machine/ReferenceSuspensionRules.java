package io.raftlessons.cluster.services.machine;

import io.raftlessons.replication.keyvalue.PersistentMap;
import java.util.List;

/**
 * Decides when a suspended invocation continues. The rules JN-3 and JN-4 in {@code
 * docs/reference/figure2.md} say what it must do.
 */
public class ReferenceSuspensionRules implements SuspensionRules {
  /** A handler may have continued with the first result, so a replay must get the same one. */
  @Override
  public boolean accepts(PersistentMap<String, Integer> arrived, String id) {
    return arrived.get(id) == null;
  }

  /**
   * A result can arrive while the service suspends the invocation. No later event would wake the
   * invocation. Entries that the service has received must not wake it, because a cancellation
   * stays in the journal for ever.
   */
  @Override
  public boolean isOver(
      PersistentMap<String, Integer> arrived, List<String> awaited, int knownEntries) {
    for (String id : awaited) {
      Integer latest = arrived.get(id);
      if (latest != null && latest >= knownEntries) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean wakes(List<String> awaited, String id) {
    return awaited.contains(id);
  }
}
