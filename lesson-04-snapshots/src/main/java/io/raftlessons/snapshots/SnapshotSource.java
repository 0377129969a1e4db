package io.raftlessons.snapshots;

import io.raftlessons.wire.SnapshotMeta;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;

/**
 * A snapshot that is open for reading. It stays readable until it is closed, even if the store
 * deletes it in the meantime. One thread at a time uses a source, but another thread may use its
 * store at the same time.
 */
public interface SnapshotSource extends Closeable {
  SnapshotMeta meta();

  /**
   * Returns a new stream of the whole content, from its first byte. Skipping bytes costs nothing.
   * The stream is closed together with this source and need not be closed separately.
   */
  InputStream stream() throws IOException;
}
