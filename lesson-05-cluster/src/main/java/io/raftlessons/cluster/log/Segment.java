package io.raftlessons.cluster.log;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A part of a partition's log. One node, the writer, appends all its records, and several nodes
 * store a copy of it. So a copy is always a prefix of the segment, and its length describes it.
 *
 * @param id a random name, so that two writers never share a segment
 * @param epoch one more than the epoch of the segment before
 * @param base the log sequence number (LSN) of the first record
 * @param writer the node that leads the partition while this is the last segment
 * @param copiesToCommit how many copies a record needs to be committed
 * @param disks the nodes with a copy that counts, each with the id of its disk
 */
public record Segment(
    String id,
    long epoch,
    long base,
    String writer,
    int copiesToCommit,
    SortedMap<String, Long> disks) {
  public Segment {
    disks = Collections.unmodifiableSortedMap(new TreeMap<>(disks));
    if (copiesToCommit < 1 || copiesToCommit > disks.size()) {
      throw new IllegalArgumentException(copiesToCommit + " copies on " + disks.size() + " nodes");
    }
  }

  /** Returns whether the copy on this disk of the node counts. An emptied disk has another id. */
  public boolean isOn(String node, long disk) {
    Long expected = disks.get(node);
    return expected != null && expected == disk;
  }

  /**
   * Returns whether this disk of the node is the one that counts, or is related to it by copying
   * the node's directory.
   */
  boolean isOnRelativeOf(String node, long disk) {
    Long expected = disks.get(node);
    return expected != null && expected.intValue() == (int) disk;
  }

  /**
   * Returns a new id for a disk that has turned out to be a copy of a directory. Only the lower
   * half of the id stays, so no segment counts on that disk, but the relation remains visible.
   */
  public static long relativeOf(long disk, RandomGenerator random) {
    return disk ^ (random.nextLong(1, 1L << Integer.SIZE) << Integer.SIZE);
  }
}
