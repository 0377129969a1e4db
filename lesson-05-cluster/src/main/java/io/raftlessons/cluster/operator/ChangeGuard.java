package io.raftlessons.cluster.operator;

import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.common.collect.Sets;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.partition.PartitionStatus;
import io.raftlessons.membership.Change;
import io.raftlessons.membership.ChangeResult;
import io.raftlessons.membership.ConfigurationStatus;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MemberStatus;
import io.raftlessons.membership.MembershipEffect.Reached;
import io.raftlessons.membership.MembershipEffect.Reason;
import io.raftlessons.membership.MembershipException;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Server;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets the leader make only those changes of the membership that satisfy the {@link QuorumRule}.
 * Raft uses a configuration before its commit, so no later change could undo a change that leaves
 * no majority. Thread-safe.
 *
 * <p>A member counts as reachable when it has stored an entry that is newer than the request. The
 * time of the last contact would not do: it is also recent if the member has just crashed, if its
 * disk hangs, or if the leader is new.
 */
public final class ChangeGuard {
  /** Time between two looks at the members. */
  private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

  /** Time for a restarted node to connect, which does not depend on the election timeout. */
  private static final Duration CONNECT_TIME = Duration.ofSeconds(2);

  private final Raft raft;
  private final EventLoop loop;
  private final int minCopies;
  private final Supplier<List<PartitionStatus>> partitions;

  /** Time without an answer after which a check stops waiting for a member. */
  private final long downAfterNanos;

  /**
   * @param minCopies the setting {@code default-replication}
   * @param partitions returns the state of the partitions on this node, without blocking
   */
  public ChangeGuard(
      Raft raft,
      EventLoop loop,
      Duration electionTimeout,
      int minCopies,
      Supplier<List<PartitionStatus>> partitions) {
    this.raft = raft;
    this.loop = loop;
    this.minCopies = minCopies;
    this.partitions = partitions;
    downAfterNanos = CONNECT_TIME.plus(electionTimeout).toNanos();
  }

  /** Asks Raft for a change. */
  interface Submission {
    CompletableFuture<ChangeResult> submit(long prevIndex, Duration timeout);
  }

  /** Returns the state of the partitions on this node. */
  List<PartitionStatus> partitions() {
    return partitions.get();
  }

  /**
   * Submits a change if it passes {@link #check}. Checks again if another change comes in between,
   * because two changes that are harmless alone may not be harmless together.
   */
  CompletableFuture<ChangeResult> make(
      Change change, long prevIndex, Duration timeout, Submission submission) {
    long deadline = loop.now() + timeout.toNanos();
    return check(change, prevIndex, timeout)
        .thenCompose(checked -> submission.submit(checked, until(deadline)))
        .exceptionallyCompose(
            failure ->
                prevIndex == 0 && isConflict(failure) && loop.now() < deadline
                    ? make(change, 0, until(deadline), submission)
                    : failedFuture(failure));
  }

  /**
   * A change that Raft has made, or has found to be made already.
   *
   * @param warning see {@link QuorumRule#warning} and {@link #moveWarning}
   */
  record Outcome(ChangeResult result, Optional<String> warning) {}

  /** Makes a change, and finds out whether the resulting configuration can accept writes. */
  CompletableFuture<Outcome> withWarning(
      Change change, Supplier<CompletableFuture<ChangeResult>> make) {
    Configuration before = raft.getConfiguration().latest();
    // The list comes first, because a leader that has removed itself cannot list the members.
    return raft.members()
        .thenApply(members -> names(members, this::isSilentVoter))
        .thenCompose(
            silent -> make.get().thenApply(result -> outcome(before, change, result, silent)));
  }

  private Outcome outcome(
      Configuration before, Change change, ChangeResult result, Set<String> silent) {
    Optional<String> tooFew =
        new QuorumRule(before, change, minCopies).warning(result.configuration(), silent);
    Optional<String> moved = moveWarning(change.id(), before, result.configuration());
    return new Outcome(
        result,
        Stream.concat(tooFew.stream(), moved.stream()).reduce((one, two) -> one + ". " + two));
  }

  /**
   * Returns a warning if a member has got another address. The leader cannot tell an announced move
   * from a copied name on a node that does not run, so the operator must notice the mistake.
   */
  private static Optional<String> moveWarning(
      String name, Configuration before, Configuration after) {
    Server old = Configurations.find(before, name);
    Server now = Configurations.find(after, name);
    if (old == null || now == null || old.getAddress().equals(now.getAddress())) {
      return Optional.empty();
    }
    return Optional.of(
        "%s was already a member, and is now expected at %s. If you meant to add a new node, its name is copied: undo the move with 'cluster add %s --address %s'"
            .formatted(name, now.getAddress(), name.replace("node-", ""), old.getAddress()));
  }

  private boolean isSilentVoter(MemberStatus member) {
    return QuorumRule.votes(member.server()) && member.lastContactNanos() >= downAfterNanos;
  }

  /** Returns a positive duration, because Raft would wait forever with a timeout of 0. */
  private Duration until(long deadline) {
    return Duration.ofNanos(Math.max(POLL_NANOS, deadline - loop.now()));
  }

  private static boolean isConflict(Throwable failure) {
    return CallException.causeOf(failure) instanceof MembershipException known
        && known.reason() == Reason.CONFLICT
        && known.reached() == Reached.NOTHING;
  }

  /**
   * Waits until enough members have proved to be reachable. The future fails with an {@link
   * OperatorException} if too few do so.
   *
   * @param prevIndex the index that the configuration must have; 0 for any
   * @return the index that the configuration must have when Raft makes the change
   */
  CompletableFuture<Long> check(Change change, long prevIndex, Duration timeout) {
    Check check = new Check(change, prevIndex, timeout);
    check.poll();
    return check.result;
  }

  /** The check of one request. Its polls run one after the other. */
  private final class Check {
    private final CompletableFuture<Long> result = new CompletableFuture<>();
    private final long startedAt = loop.now();
    private final long lastOldIndex = raft.indexes().lastLogIndex();
    private final Change change;
    private final long prevIndex;
    private final Duration timeout;

    /** The entry that the members must store; null until the check needs another member. */
    private @Nullable CompletableFuture<?> probe;

    Check(Change change, long prevIndex, Duration timeout) {
      this.change = change;
      this.prevIndex = prevIndex;
      this.timeout = timeout;
    }

    void poll() {
      raft.members()
          .thenApply(this::judge)
          .whenComplete(
              (index, failure) -> {
                if (failure != null) {
                  result.completeExceptionally(failure);
                } else if (index.isPresent()) {
                  result.complete(index.get());
                } else {
                  loop.schedule(POLL_NANOS, this::poll);
                }
              });
    }

    /** Returns the result of the check; empty if the check must go on. */
    private Optional<Long> judge(List<MemberStatus> members) {
      ConfigurationStatus now = raft.getConfiguration();
      if (prevIndex != 0 && prevIndex != now.latestIndex()) {
        return Optional.of(prevIndex); // Raft refuses the change, and names both indexes.
      }
      long waited = loop.now() - startedAt;
      Set<String> all = names(members, one -> true);
      Set<String> down =
          names(members, one -> Math.min(waited, one.lastContactNanos()) >= downAfterNanos);
      Set<String> reachable = names(members, one -> one.matchIndex() > lastOldIndex);
      reachable.add(raft.id());
      reachable.removeAll(down);

      QuorumRule rule = new QuorumRule(now.latest(), change, minCopies);
      Optional<String> problem =
          rule.missingVoters(reachable).or(() -> rule.missingCopies(reachable, partitions.get()));
      if (problem.isEmpty()) {
        return Optional.of(now.latestIndex());
      }
      // A slow member gets the whole timeout. So does a promoted node, which may still be starting.
      boolean isHopeless =
          waited >= downAfterNanos
              && !rule.isPromotion()
              && rule.missingVoters(Sets.difference(all, down)).isPresent();
      if (isHopeless || waited >= timeout.toNanos()) {
        throw refusal(rule, problem.get(), Sets.difference(all, reachable), down);
      }
      // A leader refuses entries while it is overloaded, or while it transfers its leadership.
      if (probe == null || probe.isCompletedExceptionally()) {
        probe = raft.barrier();
      }
      return Optional.empty();
    }

    private OperatorException refusal(
        QuorumRule rule, String problem, Set<String> missing, Set<String> down) {
      StringBuilder why = new StringBuilder(problem).append(". ");
      rule.copiedNameHint().ifPresent(hint -> why.append(hint).append(". "));
      for (String node : missing) {
        why.append(node)
            .append(down.contains(node) ? " does not answer. " : " has not caught up in time. ");
      }
      why.append(
          missing.isEmpty()
              ? "First add another node, and wait until 'cluster doctor' finds no problem"
              : "First bring back or remove " + String.join(", ", missing));
      return OperatorException.wouldStopCluster(change, why.toString());
    }
  }

  private static Set<String> names(List<MemberStatus> members, Predicate<MemberStatus> filter) {
    return members.stream()
        .filter(filter)
        .map(member -> member.server().getId())
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
