package io.raftlessons.cluster.node;

import io.raftlessons.cluster.partition.Partitions;
import io.raftlessons.cluster.services.invoker.Invoker;
import io.raftlessons.core.Role;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a node cleanly: running handlers finish their steps, other nodes take over the leaderships,
 * waiting clients get their answers, and the node closes its ports and files. Each phase ends as
 * soon as its work is done, and has a time limit. Thread-safe.
 */
final class NodeShutdown {
  /**
   * How long the clients of this node may wait for the next leaders to answer their calls. The time
   * depends on the users' handlers and not on the network.
   */
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

  /** Time after which closing the ports and files counts as hung. No other node takes part. */
  private static final Duration CLOSE_LIMIT = Duration.ofMillis(2_500);

  private static final Logger log = LoggerFactory.getLogger(NodeShutdown.class);

  private final Node node;

  /** Maximum time for the drain, for storing its last results, and for the successors to open. */
  private final Duration partitionsLimit;

  /** Maximum time for a transfer of the Raft group's leadership, including the election. */
  private final Duration transferLimit;

  NodeShutdown(Node node) {
    this.node = node;
    Partitions partitions = node.partitions();
    partitionsLimit =
        Invoker.DRAIN_LIMIT.plus(partitions.electionTimeout()).plus(partitions.takeOverLimit());
    transferLimit = partitions.electionTimeout().multipliedBy(2);
  }

  /** Begins no more attempts, and waits until the running ones have ended or had their time. */
  void drain() {
    await(node.partitions().stopAttempts(), partitionsLimit, "waiting for the handlers");
  }

  /**
   * Transfers the leadership of the partitions and of the Raft group to other nodes. The cluster
   * then does not have to wait for an election timeout.
   */
  void handOver() {
    handOver(partitionsLimit);
  }

  private void handOver(Duration limit) {
    // The partitions come first, because their new leaders need the leader of the Raft group.
    await(node.partitions().handOver(), limit, "handing over the partitions");
    if (node.raft().state() == Role.LEADER) {
      await(node.raft().leadershipTransfer(), transferLimit, "leadership transfer");
    }
  }

  /**
   * Stops the node.
   *
   * @param handsOver whether other nodes remain that can take over
   * @param isHealthy whether the node can still store the results of closures
   * @param close closes the ports and files, after the requests in progress are answered
   * @param halt ends the process if a phase hangs
   */
  void run(boolean handsOver, boolean isHealthy, Runnable close, Runnable halt) {
    Duration answers = handsOver && isHealthy ? ANSWER_LIMIT : Duration.ZERO;
    Duration partitions = isHealthy ? partitionsLimit : node.partitions().electionTimeout();
    CompletableFuture<Void> left = limit(partitions.plus(transferLimit).plus(CLOSE_LIMIT), halt);
    if (handsOver) {
      node.partitions().stopAttempts();
      handOver(partitions);
    }
    left.complete(null);

    CompletableFuture<Void> closed = limit(answers.plus(CLOSE_LIMIT), halt);
    // A handler may run for hours. Its callers get an error that says how to attach later.
    CompletableFuture<Void> answered = limit(answers, node.services()::close);
    close.run();
    answered.complete(null);
    closed.complete(null);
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
      log.warn("{} failed: {}", what, e.getMessage());
    } catch (TimeoutException e) {
      log.warn("{} did not finish within {} ms", what, limit.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
