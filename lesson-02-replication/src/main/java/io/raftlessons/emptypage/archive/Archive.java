package io.raftlessons.emptypage.archive;

import java.io.IOException;
import java.util.Optional;

/**
 * One server's access to the snapshots in a {@link Bucket}, which its constructor takes. Both
 * methods block, and throw no exception but {@link IOException}. The server can crash at any
 * request, and other servers use the bucket between two requests.
 */
public interface Archive {
  /**
   * Stores a snapshot, and deletes objects so that the bucket does not grow: at most ten snapshots
   * stay, and no remains of old uploads. A normal return confirms the snapshot: from then on,
   * {@link #restore} never returns an older one. The bucket may already have a newer snapshot, or
   * all or some of this one.
   *
   * @throws IOException only if this call has met a fault or another server, if a write of this
   *     snapshot was damaged, or if this snapshot was confirmed before or is not the newest. The
   *     server tries again later, with the same snapshot or a newer one
   */
  void publish(Snapshot snapshot) throws IOException;

  /**
   * Returns an undamaged snapshot that is at least as new as each confirmed one. The result is
   * empty if the bucket has no undamaged snapshot, and the cluster then starts without data.
   *
   * <p>If one object has rotted, an older snapshot suffices. The archive must have one as soon as,
   * since the last damaged write, it has confirmed two snapshots that were each the newest at their
   * time.
   *
   * @throws IOException only if this call has met a timeout or another server, or if the bucket has
   *     only damaged snapshots. An unfinished upload is no such reason. The server tries again
   *     later
   */
  Optional<Snapshot> restore() throws IOException;

  /**
   * The state of the store after the entry with an index. Equal indexes mean equal states.
   *
   * @param index any positive int, and higher in a newer snapshot
   * @param state any text except "", often too long for one object
   */
  record Snapshot(int index, String state) {}
}
