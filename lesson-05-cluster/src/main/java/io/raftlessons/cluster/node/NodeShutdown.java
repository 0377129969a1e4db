package io.raftlessons.cluster.node;

import com.google.common.collect.Comparators;
import io.raftlessons.cluster.archive.Archive;
import io.raftlessons.cluster.config.StopLimits;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.raft.MemberNames;
import io.raftlessons.core.Role;
import io.raftlessons.runtime.Reasons;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a node cleanly: running handlers finish their steps, other nodes take over the leaderships,
 * waiting clients get their answers, and the node closes its ports and files. Each phase ends as
 * soon as its work is done, and {@link StopLimits} has its time limit. Thread-safe.
 */
final class NodeShutdown {
  /** How long the clients of this node may wait for the next leaders to answer their calls. */
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

  /** The time for the last upload if the handover has left none. */
  private static final Duration MIN_UPLOAD_LIMIT = Duration.ofSeconds(2);

  private static final Logger log = LoggerFactory.getLogger(NodeShutdown.class);

  private final Node node;
  private final StopLimits limits;

  /** The part of {@code stop-timeout} that no phase needs. The last upload may use it. */
  private final Duration spare;

  NodeShutdown(Node node, StopLimits limits, Duration stopTimeout) {
    this.node = node;
    this.limits = limits;
    spare = Comparators.max(Duration.ZERO, stopTimeout.minus(limits.total()));
  }

  /** Begins no more attempts, and waits until the running ones have ended or had their time. */
  void drain() {
    await(node.partitions().stopAttempts(), limits.handOver(), "waiting for the handlers");
  }

  /**
   * Transfers the leadership of the partitions and of the Raft group to other nodes. The cluster
   * then does not have to wait for an election timeout.
   */
  void handOver() {
    handOverPartitions(limits.handOver(), step -> {});
    transferLeadership(step -> {});
  }

  private void handOverPartitions(Duration limit, Consumer<String> steps) {
    // The partitions come first, because their new leaders need the leader of the Raft group.
    steps.accept("waiting for its handlers and handing over its partitions");
    await(node.partitions().handOver(), limit, "handing over the partitions");
  }

  private void transferLeadership(Consumer<String> steps) {
    if (node.raft().state() == Role.LEADER && new MemberNames(node.raft()).voters().size() > 1) {
      steps.accept("transferring the leadership of the Raft group");
      // The transfer fails without any fault if the other nodes stop too.
      CompletableFuture<?> transfer =
          node.raft()
              .leadershipTransfer()
              .exceptionally(
                  failure -> {
                    log.info(
                        "the other nodes must elect a leader: {}",
                        Reasons.of(CallException.causeOf(failure)));
                    return null;
                  });
      await(transfer, limits.transfer(), "leadership transfer");
    }
  }

  /**
   * Waits until the archive has all confirmed writes.
   *
   * @return a warning for the operator; empty if the archive has the writes
   */
  Optional<String> upload(Archive archive, Duration limit) {
    return upload(archive, node.partitions().whenUpToDate(), limit);
  }

  private Optional<String> upload(Archive archive, CompletableFuture<?> catchUp, Duration limit) {
    // A transfer may fail, and an election then follows.
    Duration electionLimit = limits.transfer().multipliedBy(2);
    return new LastUpload(() -> !node.raft().status().leader().isEmpty(), electionLimit)
        .run(
            catchUp,
            archive::flush,
            archive::askLeader,
            () -> archive.status().describeLag().orElseThrow(),
            limit)
        .map(
            problem ->
                "the last upload "
                    + problem
                    + ". The nodes keep all writes on their disks, and upload them when they run");
  }

  private void handOverAndUpload(Archive archive, Consumer<String> steps) {
    long begin = System.nanoTime();
    // The read begins first: if all nodes stop at once, the quorum may end before the handover.
    // A later write is known to the node that confirms it, which also uploads before it stops.
    CompletableFuture<?> catchUp = node.partitions().whenUpToDate();
    handOverPartitions(limits.handOver(), steps);
    // The store may hang until a supervisor kills this process, which must lead nothing by then.
    transferLeadership(steps);
    // Followers wait too: if all nodes stop at once, the leader needs them for its snapshot.
    steps.accept("waiting for the upload of the last writes");
    Duration left = limits.handOver().plus(spare).minusNanos(System.nanoTime() - begin);
    upload(archive, catchUp, Comparators.max(left, MIN_UPLOAD_LIMIT)).ifPresent(log::warn);
  }

  /**
   * Stops the node.
   *
   * @param handsOver whether other nodes remain that can take over
   * @param isHealthy whether the node can still store the results of closures
   * @param archive the archive that must receive the last writes; empty if the stop uploads nothing
   * @param open the ports and files, which close after the requests in progress are answered
   * @param steps receives each step before it begins
   */
  void run(
      boolean handsOver,
      boolean isHealthy,
      Optional<Archive> archive,
      Resources open,
      Consumer<String> steps) {
    if (handsOver) {
      node.partitions().stopAttempts();
      // A removed node gets no answers, and the members upload its writes.
      boolean isMember = node.members().contains(node.raft().id());
      if (isHealthy && isMember && archive.isPresent()) {
        handOverAndUpload(archive.get(), steps);
      } else {
        handOverPartitions(isHealthy ? limits.handOver() : limits.electionTimeout(), steps);
      }
      // During an upload, another node that stops may have made this node the leader.
      transferLeadership(steps);
    }
    Duration answers = handsOver && isHealthy ? ANSWER_LIMIT : Duration.ZERO;
    // A handler may run for hours. Its callers get an error that says how to attach later.
    CompletableFuture<Void> answered = limit(answers, node.services()::close);
    open.close(name -> steps.accept("closing " + name));
    answered.complete(null);
  }

  /** Runs a task after a time, unless the returned future is completed earlier. */
  private static CompletableFuture<Void> limit(Duration time, Runnable task) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    done.orTimeout(time.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(
            late -> {
              task.run();
              return null;
            });
    return done;
  }

  private static void await(CompletableFuture<?> task, Duration limit, String what) {
    try {
      task.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      log.warn("{} failed: {}", what, Reasons.of(e));
    } catch (TimeoutException e) {
      log.warn("{} did not finish within {} ms", what, limit.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
