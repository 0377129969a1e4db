package io.raftlessons.cluster.diagnosis;

import io.raftlessons.cluster.admin.ClusterView;
import io.raftlessons.cluster.partition.PartitionStatus;
import io.raftlessons.cluster.partition.PartitionStatus.SegmentStatus;
import io.raftlessons.runtime.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether enough nodes have the data of the partitions. After a node was added or
 * removed, the partitions first begin new segments on the present members. Then the nodes take
 * snapshots if older records have too few copies.
 */
@Internal
public final class PartitionCopies {
  private PartitionCopies() {}

  /**
   * Returns why the loss of a single node could lose data; empty if any single node may be lost.
   *
   * @param answers the answers to {@code GET /cluster}, by node
   */
  public static Optional<String> incomplete(Map<String, ClusterView> answers) {
    return missing(answers).entrySet().stream()
        .map(node -> node.getKey() + " does not store the partitions " + node.getValue())
        .findFirst()
        .or(() -> obstacle("", answers));
  }

  /**
   * Returns the partitions whose new records a voter does not store yet, by the name of the voter.
   * Voters that do not answer are left out.
   */
  public static Map<String, List<Integer>> missing(Map<String, ClusterView> answers) {
    Set<String> voters = ClusterViews.voters(answers.values());
    voters.retainAll(answers.keySet());
    Map<String, List<Integer>> missing = new TreeMap<>();
    for (PartitionStatus partition : ClusterViews.partitions(answers.values()).values()) {
      for (String node : voters) {
        if (partition.last().filter(segment -> !segment.nodes().contains(node)).isPresent()) {
          missing.computeIfAbsent(node, name -> new ArrayList<>()).add(partition.id());
        }
      }
    }
    return missing;
  }

  /**
   * Returns why the data of a removed node cannot be deleted yet; empty if the other nodes have
   * everything.
   *
   * @param removed the name of the removed node; "" if none was removed
   * @param answers the answers to {@code GET /cluster}, by node
   */
  public static Optional<String> obstacle(String removed, Map<String, ClusterView> answers) {
    Map<String, ClusterView> views = new TreeMap<>(answers);
    views.remove(removed);
    Map<Integer, PartitionStatus> newest = ClusterViews.partitions(views.values());
    return newest.isEmpty()
        ? Optional.of("no other node answers")
        : newest.values().stream()
            .flatMap(partition -> obstacle(removed, partition, views).stream())
            .findFirst();
  }

  private static Optional<String> obstacle(
      String removed, PartitionStatus partition, Map<String, ClusterView> views) {
    if (partition.segments().isEmpty()) {
      return Optional.empty();
    }
    int id = partition.id();
    SegmentStatus last = partition.last().orElseThrow();
    if (last.nodes().contains(removed)) {
      return Optional.of(String.format(Locale.ROOT, "partition %d still writes to this node", id));
    }
    // No node fetches records or snapshots from a nonvoter.
    Set<String> voters = ClusterViews.voters(views.values());
    voters.remove(removed);
    List<String> incomplete =
        voters.stream().filter(node -> !hasOlderRecords(views.get(node), partition)).toList();
    return incomplete.size() < voters.size() - voters.size() / 2
        ? Optional.empty()
        : Optional.of(
            String.format(
                Locale.ROOT,
                "too few nodes have snapshots with all records of partition %d. Not yet: %s",
                id,
                String.join(", ", incomplete)));
  }

  /**
   * Returns whether a node has done its part for the records before the last segment.
   *
   * @param view the answer of the node; null if it does not answer
   */
  private static boolean hasOlderRecords(@Nullable ClusterView view, PartitionStatus newest) {
    long end = newest.last().orElseThrow().firstLsn() - 1;
    return view != null
        && view.partitions().stream()
            .filter(own -> own.id() == newest.id())
            .anyMatch(
                own ->
                    own.persistedLsn() >= end
                        || (own.epoch() == newest.epoch() && !own.lacksCopies(own.persistedLsn())));
  }
}
