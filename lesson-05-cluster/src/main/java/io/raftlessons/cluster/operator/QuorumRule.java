package io.raftlessons.cluster.operator;

import com.google.common.collect.Sets;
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
  private final List<String> voters;

  /**
   * @param minCopies the setting {@code default-replication}
   */
  QuorumRule(Configuration before, Change change, int minCopies) {
    this.minCopies = minCopies;
    target = change.id();
    effect = effect(before, change);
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

  static boolean votes(Server server) {
    return server.getSuffrage() == Server.Suffrage.VOTER;
  }

  boolean isPromotion() {
    return effect == Effect.PROMOTION;
  }

  /** Returns why no majority would be left; empty if one would be left. */
  Optional<String> missingVoters(Set<String> reachable) {
    long left = count(voters, reachable);
    if (effect == Effect.NONE || left >= majority(voters)) {
      return Optional.empty();
    }
    return Optional.of(
        condition()
            + String.format(
                Locale.ROOT,
                "%d of the voters %s would be reachable, but a majority is %d",
                left,
                String.join(", ", voters),
                majority(voters)));
  }

  private static int majority(List<String> voters) {
    return voters.size() / 2 + 1;
  }

  /**
   * Returns a warning if the cluster has too few voters to commit a record. A change that causes
   * this is allowed, because the majority can still add a voter.
   *
   * @param result the configuration after the change
   * @param silent the voters that did not answer before the change. A new voter has just caught up
   */
  Optional<String> warning(Configuration result, Set<String> silent) {
    List<String> all = voters(result);
    long answering = count(all, Sets.difference(Set.copyOf(all), silent));
    // A majority has committed the change, even if some of its voters were silent at first.
    long left = Math.max(answering, majority(all));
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
    return effect == Effect.MOVE
        ? Optional.of(
            target
                + " is already a member at another address. If you are adding a new node, its name is copied: give it a name of its own and a new data directory")
        : Optional.empty();
  }

  private String condition() {
    return effect == Effect.MOVE ? "if the new address is wrong, " : "";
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
