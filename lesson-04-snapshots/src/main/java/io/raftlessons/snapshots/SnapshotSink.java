package io.raftlessons.snapshots;

import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Receives the content of a new snapshot. If it is closed before {@link #publish}, the content is
 * removed. So a writer that fails leaves nothing behind.
 *
 * <p>The caller reuses its array after a write, so a sink that stores the bytes later must copy
 * them.
 *
 * <p>Not thread-safe. After an IOException from a write or from {@link #publish}, the sink can only
 * be cancelled.
 */
public abstract class SnapshotSink extends OutputStream {
  /** Returns the id of the snapshot. */
  public abstract String id();

  /** Returns how many bytes were written so far. */
  public abstract long offset();

  /**
   * Ends the content and makes the snapshot durable. After a crash at any time, the snapshot is
   * either complete or missing. This method may be called repeatedly.
   *
   * @return the meta with id, size and checksum
   * @throws SnapshotDamagedException if the size or checksum of a snapshot from another server
   *     differs from its meta
   * @throws IOException if the snapshot cannot be made durable. After a restart it may exist
   *     nevertheless, and then it is complete
   */
  public abstract SnapshotMeta publish() throws IOException;

  /**
   * Removes what was written. This method may be called repeatedly. After {@link #publish} it does
   * nothing.
   *
   * @throws IOException if something could not be removed. The rest does no harm
   */
  public abstract void cancel() throws IOException;

  /** Does the same as {@link #cancel}. */
  @Override
  public final void close() throws IOException {
    cancel();
  }
}
