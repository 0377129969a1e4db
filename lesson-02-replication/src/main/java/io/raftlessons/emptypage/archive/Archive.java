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
   * stay, and later successful calls delete the remains of failed uploads. A normal return confirms
   * the snapshot: from then on, {@link #restore} never returns an older one. The bucket may already
   * have a newer snapshot, or all or some of this one.
   *
   * @throws IOException only if a request timed out or another server used the bucket during this
   *     call, if a write of this snapshot was damaged, or if this snapshot was confirmed before or
   *     is not the newest. The server tries again later, with the same snapshot or a newer one
   */
  void publish(Snapshot snapshot) throws IOException;

  /**
   * Returns an undamaged snapshot that is at least as new as each confirmed one. If none is
   * confirmed, the result may be empty, and the cluster then starts without data.
   *
   * <p>There is one exception: if one object has rotted, the result may be an older undamaged
   * snapshot. The archive must have such a spare once two different snapshots have been confirmed
   * since the last damaged write. A snapshot does not count if the upload of a newer one began
   * before its confirmation. If an object rots and the next snapshot is confirmed, the archive must
   * again have a spare, so a rotten snapshot does not count as one.
   *
   * <p>Another server's clean-up can delete objects while this method reads them. A newer snapshot
   * then exists, so list again or throw.
   *
   * @throws IOException only if a request timed out or another server used the bucket during this
   *     call. If all snapshots in the bucket are damaged, this method may either throw or return an
   *     empty result. An unfinished upload does not count as damaged. The server tries again later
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
