package io.raftlessons.cluster.archive;

import io.raftlessons.cluster.config.Settings;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.snapshots.SnapshotSource;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads a state that exists only in a node's memory, without a leader or a quorum.
 *
 * <p>The destination accepts only rising indexes, and writes to the partitions do not raise the
 * index. A node without a log cannot append an entry, so its snapshot gets the next free index. A
 * restore needs only the state, and nodes never start from the archive.
 */
record RescueUpload(Archive.Destination destination, Backlog backlog) {
  /** Each of the other nodes may take the next index once. */
  private static final int ATTEMPTS = Settings.MAX_NODES;

  private static final Logger log = LoggerFactory.getLogger(RescueUpload.class);

  /** Returns when the destination has all writes that this node has applied. */
  void run(SnapshotSource state, long[] lsns) throws IOException {
    Coverage own = backlog.coverage(state.meta().getIndex(), lsns, state.meta().getTime());

    for (int attempt = 1; ; attempt++) {
      Archive.Contents contents = destination.inspect();
      Coverage archived = contents.newest().map(Archive.Stored::coverage).orElse(Coverage.NONE);
      if (backlog.isCoveredBy(archived)) {
        return;
      }
      if (own.isBehind(archived)) {
        throw new IOException(
            "the newest snapshot has records that this node lacks, so it stays the newest");
      }
      // Of two nodes that have seen the same snapshot, only one may succeed.
      long highest = contents.highestIndex();
      long index = (highest > 0 ? highest : state.meta().getIndex()) + 1;
      try {
        destination.upload(new Renumbered(state, index), own);
        return;
      } catch (IOException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
        log.warn(
            "attempt {} of the last upload to {} has failed: {}",
            attempt,
            destination,
            Reasons.of(e));
      }
    }
  }

  private record Renumbered(SnapshotSource state, long index) implements SnapshotSource {
    @Override
    public SnapshotMeta meta() {
      SnapshotMeta own = state.meta();
      String id = own.getId().replace("-" + own.getIndex() + "-", "-" + index + "-");
      return own.toBuilder().setId(id).setIndex(index).build();
    }

    @Override
    public InputStream stream() throws IOException {
      return state.stream();
    }

    @Override
    public void close() throws IOException {
      state.close();
    }
  }
}
