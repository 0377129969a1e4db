package io.raftlessons.cluster.operator;

import io.raftlessons.cluster.partition.PartitionStatus;
import io.raftlessons.cluster.partition.PartitionStatus.SegmentStatus;
import io.raftlessons.membership.Change;
import io.raftlessons.membership.Configurations;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Server;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Decides whether the reachable nodes form every quorum that the cluster needs after a change. */
final class QuorumRule {
  /** What a change does to its node. */
  private enum Effect {
    /** The change endangers no quorum, or Raft refuses the change anyway. */
    NONE,
    PROMOTION,
    DEMOTION,
    REMOVAL,
    /** A voter gets another address, at which it may not answer. */
    MOVE
  }

  private final String target;
  private final Effect effect;
  private final int minCopies;
  private final List<String> votersBefore;
  private final List<String> voters;

  /**
   * @param minCopies the setting {@code default-replication}
   */
  QuorumRule(Configuration before, Change change, int minCopies) {
    this.minCopies = minCopies;
    target = change.id();
    effect = effect(before, change);
    votersBefore = voters(before);
    voters =
        change.applyTo(before).getServersList().stream()
            .filter(one -> votes(one) || (effect == Effect.PROMOTION && one.getId().equals(target)))
            .map(Server::getId)
            .toList();
  }

  private static Effect effect(Configuration before, Change change) {
    Server old = Configurations.find(before, change.id());
    Server next = Configurations.find(change.applyTo(before), change.id());
    if (old == null || voters(before).equals(List.of(change.id()))) {
      return Effect.NONE;
    } else if (next == null) {
      return Effect.REMOVAL;
    } else if (!next.getAddress().equals(old.getAddress())) {
      // A moved nonvoter, like a new one, must store this change before Raft gives it a vote.
      return votes(old) ? Effect.MOVE : Effect.NONE;
    } else if (votes(old)) {
      return votes(next) ? Effect.NONE : Effect.DEMOTION;
    }
    return change instanceof Change.AddVoter ? Effect.PROMOTION : Effect.NONE;
  }

  private static List<String> voters(Configuration configuration) {
    return configuration.getServersList().stream()
        .filter(QuorumRule::votes)
        .map(Server::getId)
        .toList();
  }

  private static boolean votes(Server server) {
    return server.getSuffrage() == Server.Suffrage.VOTER;
  }

  boolean isPromotion() {
    return effect == Effect.PROMOTION;
  }

  /**
   * Returns why too few voters would be left to commit a write; empty if enough would be left.
   *
   * @param isTargetDown whether the changed node is known to be unreachable
   */
  Optional<String> missingVoters(Set<String> reachable, boolean isTargetDown) {
    if (effect == Effect.NONE) {
      return Optional.empty();
    }
    long left = count(voters, reachable);
    int majority = voters.size() / 2 + 1;
    String state =
        String.format(
            Locale.ROOT, "%d of the voters %s would be reachable", left, String.join(", ", voters));
    if (effect == Effect.MOVE) {
      state = "if the new address is wrong, " + state;
    }
    if (left < majority) {
      return Optional.of(String.format(Locale.ROOT, "%s, but a majority is %d", state, majority));
    }
    // A cluster with too few copies must still be able to add nodes, and to replace dead ones.
    boolean losesCopy = votersBefore.contains(target) && !isTargetDown;
    return losesCopy && left < minCopies
        ? Optional.of(
            String.format(Locale.ROOT, "%s, but default-replication is %d", state, minCopies))
        : Optional.empty();
  }

  /** Returns why a partition could not seal its last segment, which each new leader must do. */
  Optional<String> missingCopies(Set<String> reachable, List<PartitionStatus> partitions) {
    for (PartitionStatus partition : partitions) {
      List<String> nodes = partition.last().map(SegmentStatus::nodes).orElse(List.of());
      // The write quorum of the segment is at least this large, so the check errs on the safe side.
      int writeQuorum = Math.max(nodes.size() / 2 + 1, minCopies);
      int toSeal = Math.max(1, nodes.size() - writeQuorum + 1);
      long left = count(nodes, reachable);
      if (nodes.stream().anyMatch(this::isDisconnected) && left < toSeal) {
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

  private long count(List<String> nodes, Set<String> reachable) {
    return nodes.stream().filter(node -> reachable.contains(node) && !isDisconnected(node)).count();
  }

  private boolean isDisconnected(String node) {
    return node.equals(target) && (effect == Effect.REMOVAL || effect == Effect.MOVE);
  }
}
