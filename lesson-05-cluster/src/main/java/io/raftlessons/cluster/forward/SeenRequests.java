package io.raftlessons.cluster.forward;

import static com.google.common.math.LongMath.saturatedAdd;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;

/**
 * The ids of the requests that one node has forwarded to this one. The sender counts upwards from a
 * random number after each restart, so a few ranges hold all ids.
 */
final class SeenRequests {
  /** How many later requests may overtake a request before that request counts as lost. */
  private static final long MAX_OVERTAKING = 4096;

  /** The distance from which a lower id may belong to another start of the sender. */
  private static final long UNRELATED = 1 << 24;

  private final RangeSet<Long> ids = TreeRangeSet.create();

  /** Records an id, and returns whether the id is certainly new. */
  boolean add(long id) {
    if (ids.contains(id)) {
      return false;
    }
    ids.add(Range.closedOpen(id, saturatedAdd(id, 1)));
    // Each lost request leaves a gap, which would otherwise take memory for ever.
    ids.add(Range.closedOpen(saturatedAdd(id, -UNRELATED), saturatedAdd(id, -MAX_OVERTAKING)));
    return true;
  }
}
