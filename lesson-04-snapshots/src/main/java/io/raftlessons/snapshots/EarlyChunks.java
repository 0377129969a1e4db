package io.raftlessons.snapshots;

import io.raftlessons.core.Step;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.InstallSnapshot;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The chunks that have reached a follower while it writes an earlier one. They wait here until the
 * disk is free, so the rules of Figure 13 see one chunk at a time, as if the network were slower.
 */
final class EarlyChunks {
  private final ArrayDeque<Envelope> waiting = new ArrayDeque<>();

  /** Keeps a message if it has a later chunk than the one being written, and there is room. */
  boolean keep(Envelope message, @Nullable Incoming incoming) {
    InstallSnapshot install = message.getInstallSnapshot();
    return incoming != null
        && incoming.isBusy()
        && incoming.isSame(install.getMeta())
        && install.getOffset() > incoming.offset()
        && !install.getData().isEmpty()
        && waiting.size() < ChunkWindow.MAX_CHUNKS
        && waiting.add(message);
  }

  /** Removes and returns the next chunk; null if there is none, or if the disk is still busy. */
  @Nullable Envelope next(Step step, @Nullable Incoming incoming) {
    if (waiting.isEmpty()) {
      return null; // this method is called after every step
    }
    // The term rule was applied when a chunk arrived, and the term may have ended since then.
    waiting.removeIf(
        chunk ->
            chunk.getTerm() != step.currentTerm()
                || incoming == null
                || !incoming.isSame(chunk.getInstallSnapshot().getMeta()));
    return incoming != null && incoming.isBusy() ? null : waiting.poll();
  }
}
