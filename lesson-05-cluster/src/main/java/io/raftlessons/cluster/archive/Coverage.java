package io.raftlessons.cluster.archive;

import io.raftlessons.wire.SnapshotMeta;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The part of the logs that a snapshot contains. The snapshot's index does not say that, because
 * writes to the partitions do not raise the index.
 *
 * @param timeMillis a log time that no write in the snapshot exceeds. After {@code cluster
 *     recover}, a later write may have the position of a lost one
 * @param ends the first position that the snapshot lacks, for the Raft group and then for each
 *     partition; empty if only the time is known
 */
public record Coverage(long timeMillis, List<Long> ends) {
  /** The coverage of an archive without snapshots. */
  public static final Coverage NONE = new Coverage(-1, List.of());

  public Coverage {
    ends = List.copyOf(ends);
  }

  /** Returns an estimate for a snapshot whose positions are unknown, such as one of version 0.9. */
  public static Coverage estimate(SnapshotMeta snapshot) {
    return new Coverage(snapshot.getTime(), List.of());
  }

  boolean hasPositions() {
    return !ends.isEmpty();
  }

  /** Returns whether the other snapshot has more records of some log. */
  boolean isBehind(Coverage other) {
    return IntStream.range(0, Math.min(ends.size(), other.ends.size()))
        .anyMatch(place -> ends.get(place) < other.ends.get(place));
  }

  boolean contains(int place, long position, long writtenMillis) {
    return writtenMillis <= timeMillis && (place >= ends.size() || position < ends.get(place));
  }
}
