package io.raftlessons.cluster.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** The latest times in which a node was seen to lead, for the dashboard. Not thread-safe. */
final class LeadershipHistory {
  /**
   * A time in which every sample showed the node as the leader of a group.
   *
   * @param partition empty for the Raft group
   * @param epoch the term of the Raft group, or the epoch of the partition
   * @param fromMs the time of the first sample, by the node's wall clock
   * @param toMs the time of the last sample
   */
  record Leadership(
      @JsonInclude(Include.NON_ABSENT) OptionalInt partition, long epoch, long fromMs, long toMs) {}

  private static final int MAX_ENDED = 300;

  /** Samples that are further apart prove nothing, because the process may have been paused. */
  private static final long MAX_GAP_MILLIS = 3_000;

  private final Deque<Leadership> ended = new ArrayDeque<>();

  /** The leaderships in the last sample, by partition. */
  private Map<OptionalInt, Leadership> open = Map.of();

  /**
   * Records a sample.
   *
   * @param epochs the term or epoch of each group that the node leads, by partition
   */
  void add(long atMs, Map<OptionalInt, Long> epochs) {
    Map<OptionalInt, Leadership> next = new LinkedHashMap<>();
    epochs.forEach((group, epoch) -> next.put(group, new Leadership(group, epoch, atMs, atMs)));
    for (Leadership old : open.values()) {
      Leadership same = next.get(old.partition());
      long gap = atMs - old.toMs();
      if (same != null && same.epoch() == old.epoch() && gap >= 0 && gap <= MAX_GAP_MILLIS) {
        next.put(old.partition(), new Leadership(old.partition(), old.epoch(), old.fromMs(), atMs));
      } else {
        ended.add(old);
      }
    }
    while (ended.size() > MAX_ENDED) {
      ended.removeFirst();
    }
    open = next;
  }

  List<Leadership> all() {
    return Stream.concat(ended.stream(), open.values().stream()).toList();
  }
}
