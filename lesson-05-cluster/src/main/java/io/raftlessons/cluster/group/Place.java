package io.raftlessons.cluster.group;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The Raft group or one partition. Each place has its own leader, log and state machine.
 *
 * @param number stands for the place in messages and snapshots: 0 for the Raft group, and for a
 *     partition its number plus 1
 */
public record Place(int number) {
  /** The place of the Raft group. */
  public static final Place GROUP = new Place(0);

  /** Returns the place of a partition. Partitions are numbered from 0. */
  public static Place of(int partition) {
    return new Place(partition + 1);
  }

  /** Returns the Raft group, followed by this number of partitions. */
  public static List<Place> all(int partitions) {
    return IntStream.rangeClosed(0, partitions).mapToObj(Place::new).toList();
  }

  /** Returns the places of this number of partitions, in order. */
  public static List<Place> partitions(int count) {
    return IntStream.range(0, count).mapToObj(Place::of).toList();
  }

  public boolean isGroup() {
    return number == 0;
  }

  /**
   * Returns the number of the partition.
   *
   * @throws IllegalStateException if this place is the Raft group
   */
  public int partition() {
    if (isGroup()) {
      throw new IllegalStateException("the Raft group is not a partition");
    }
    return number - 1;
  }

  @Override
  public String toString() {
    return isGroup() ? "the Raft group" : "partition " + partition();
  }
}
