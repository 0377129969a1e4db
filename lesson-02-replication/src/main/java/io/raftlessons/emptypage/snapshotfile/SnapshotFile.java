package io.raftlessons.emptypage.snapshotfile;

import java.io.IOException;
import java.util.Optional;

/** Keeps the newest snapshot. The constructor takes a {@code Disk}, which also holds the log. */
public interface SnapshotFile {
  /** Returns the last written snapshot, if any, or throws if it is damaged. */
  Optional<byte[]> read() throws IOException;

  /**
   * Replaces the snapshot atomically and durably.
   *
   * @param shortenLog deletes the entries that the snapshot covers; run it once, when that is safe
   */
  void write(byte[] snapshot, Runnable shortenLog) throws IOException;
}
