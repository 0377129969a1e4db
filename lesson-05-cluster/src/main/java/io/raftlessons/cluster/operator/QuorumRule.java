package io.raftlessons.cluster.operator;

import io.raftlessons.cluster.partition.PartitionStatus;
import io.raftlessons.cluster.partition.PartitionStatus.SegmentStatus;
import io.raftlessons.membership.Change;
import io.raftlessons.membership.MajorityRule;
import io.raftlessons.membership.MajorityRule.Kind;
import io.raftlessons.wire.Configuration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Adds what the partitions need after a change to the library's {@link MajorityRule}. */
final class QuorumRule {
  private final String target;
  private final Kind kind;
  private final int minCopies;

  /**
   * @param minCopies the setting {@code default-replication}
   */
  QuorumRule(Configuration before, Change change, int minCopies) {
    this.minCopies = minCopies;
    target = change.id();
    kind = new MajorityRule(before, change).kind();
  }

  /**
   * Returns a warning if the cluster has too few voters to commit a record. A change that causes
   * this is allowed, because the majority can still add a voter.
   *
   * @param result the configuration after the change
   * @param silent the voters that did not answer before the change. A new voter has just caught up
   */
  Optional<String> warning(Configuration result, Set<String> silent) {
    List<String> all = MajorityRule.voters(result);
    long answering = all.stream().filter(node -> !silent.contains(node) && !isAtRisk(node)).count();
    // A majority has committed the change, even if some of its voters were silent at first.
    long left = Math.max(answering, MajorityRule.majority(all));
    if (left >= minCopies) {
      return Optional.empty();
    }
    return Optional.of(
        condition()
            + String.format(
                Locale.ROOT,
                "the cluster accepts no writes, because default-replication is %d and only %d of its voters can store them. Writes resume when you add a voter or bring one back",
                minCopies,
                left));
  }

  /** Returns a sentence about the likely mistake behind a move; empty for any other change. */
  Optional<String> copiedNameHint() {
    return kind == Kind.MOVE
        ? Optional.of(
            target
                + " is already a member at another address. If you are adding a new node, its name is copied: give it a name of its own and a new data directory")
        : Optional.empty();
  }

  private String condition() {
    return kind == Kind.MOVE ? "if the new address is wrong, " : "";
  }

  /** Returns why a partition could not seal its last segment, which each new leader must do. */
  Optional<String> missingCopies(Set<String> reachable, List<PartitionStatus> partitions) {
    for (PartitionStatus partition : partitions) {
      List<String> nodes = partition.last().map(SegmentStatus::nodes).orElse(List.of());
      // The write quorum of the segment is at least this large, so the check errs on the safe side.
      int writeQuorum = Math.max(nodes.size() / 2 + 1, minCopies);
      int toSeal = Math.max(1, nodes.size() - writeQuorum + 1);
      long left = nodes.stream().filter(node -> reachable.contains(node) && !leaves(node)).count();
      if (nodes.stream().anyMatch(this::isAtRisk) && left < toSeal) {
        return Optional.of(
            String.format(
                Locale.ROOT,
                "partition %d needs %d of its replicas on %s, but %d would be reachable",
                partition.id(),
                toSeal,
                String.join(", ", nodes),
                left));
      }
    }
    return Optional.empty();
  }

  private boolean leaves(String node) {
    return node.equals(target) && kind == Kind.REMOVAL;
  }

  /** Returns whether the other nodes may lose their connections to a node by this change. */
  private boolean isAtRisk(String node) {
    return leaves(node) || (node.equals(target) && kind == Kind.MOVE);
  }
}
