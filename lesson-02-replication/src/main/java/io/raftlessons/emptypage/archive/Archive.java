package io.raftlessons.emptypage.archive;

import java.io.IOException;
import java.util.Optional;

/**
 * One server's access to the snapshots in a {@link Bucket}, which its constructor takes. Both
 * methods block. The server can crash at any request, and other servers use the bucket meanwhile.
 */
public interface Archive {
  /**
   * Stores a snapshot, and deletes objects that are no longer needed. A normal return confirms the
   * snapshot: from then on, {@link #restore} never returns an older one. The bucket may already
   * have a newer snapshot, or all or some of this one.
   *
   * @throws IOException if the snapshot cannot be confirmed. The server tries again later, with the
   *     same snapshot or a newer one
   */
  void publish(Snapshot snapshot) throws IOException;

  /**
   * Returns an undamaged snapshot that is at least as new as each confirmed one. If an object of
   * the newest snapshot has rotted, returns an older snapshot. The result is empty if the bucket
   * has no undamaged snapshot, and the cluster then starts without data.
   *
   * @throws IOException if a fault leaves the result in doubt. The server tries again later
   */
  Optional<Snapshot> restore() throws IOException;

  /**
   * The state of the store after the entry with an index. Equal indexes mean equal states.
   *
   * @param index at least 1, and higher in a newer snapshot
   * @param state any text except "", often too long for one object
   */
  record Snapshot(int index, String state) {}
}
