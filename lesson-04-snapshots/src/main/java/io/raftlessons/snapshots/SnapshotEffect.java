package io.raftlessons.snapshots;

import com.google.protobuf.ByteString;
import io.raftlessons.core.Effect;
import io.raftlessons.wire.SnapshotMeta;
import java.util.Locale;

/**
 * The effects of snapshots other than messages. Each one is answered by a call of {@link
 * Snapshots}.
 */
public sealed interface SnapshotEffect extends Effect {
  /**
   * Asks {@code SnapshotIo} for bytes of a snapshot that this server is sending. The answer is
   * {@link Snapshots#chunkLoaded} or {@link Snapshots#chunkMissing}.
   *
   * @param offset the position of the first byte, which is before the end of the snapshot
   */
  record LoadChunk(String to, SnapshotMeta meta, long offset, int maxBytes)
      implements SnapshotEffect {}

  /**
   * Asks {@code SnapshotIo} to store bytes of a snapshot that the leader is sending. The answer is
   * {@link Snapshots#chunkStored} or {@link Snapshots#storeFailed}. Offset 0 starts a new snapshot,
   * and an unfinished one is removed. With the last bytes, the snapshot is complete and must be
   * made durable.
   */
  record StoreChunk(SnapshotMeta meta, long offset, ByteString data) implements SnapshotEffect {
    /** Returns whether these are the last bytes of the snapshot. */
    public boolean last() {
      return offset + data.size() == meta.getSize();
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "StoreChunk of snapshot %s: %d bytes from %d on",
          meta.getId(),
          data.size(),
          offset);
    }
  }

  /**
   * Asks {@code SnapshotTaker} for a new snapshot, because there is none that can be sent. If one
   * can be taken, the answer is {@link Snapshots#taken}.
   */
  record TakeAnother() implements SnapshotEffect {}

  /**
   * Replaces the state of the state machine by that of this snapshot. {@code SnapshotIo} passes the
   * content to the apply loop. The answer is {@link Snapshots#restored}.
   */
  record Restore(SnapshotMeta meta) implements SnapshotEffect {}
}
