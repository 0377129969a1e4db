package io.raftlessons.cluster.node;

import static java.util.Objects.requireNonNullElse;

import com.google.common.collect.Comparators;
import io.raftlessons.cluster.archive.Archive;
import io.raftlessons.cluster.archive.ArchiveStatus;
import io.raftlessons.cluster.config.StopLimits;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.core.Role;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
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
    if (node.raft().state() == Role.LEADER) {
      steps.accept("transferring the leadership of the Raft group");
      await(node.raft().leadershipTransfer(), limits.transfer(), "leadership transfer");
    }
  }

  /**
   * Waits until the archive has all confirmed writes.
   *
   * @return a warning for the operator; empty if the archive has the writes
   */
  Optional<String> upload(Archive archive, Duration limit) {
    String reason;
    try {
      if (flush(whenUpToDate(), archive::flush).get(limit.toMillis(), TimeUnit.MILLISECONDS)) {
        return Optional.empty();
      }
      reason = "may be incomplete, because no quorum has confirmed that this node has all writes";
    } catch (ExecutionException e) {
      reason = "failed: " + CallException.causeOf(requireNonNullElse(e.getCause(), e)).getMessage();
    } catch (TimeoutException e) {
      reason =
          String.format(
              Locale.ROOT,
              "did not end within %d s, which stop-timeout extends",
              limit.toSeconds());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      reason = "was interrupted";
    }
    ArchiveStatus status = archive.status();
    return Optional.of(
        "the last upload %s. As far as is known, %s. The nodes keep all writes on their disks, and upload them when they run"
            .formatted(reason, status.describeLag().orElseThrow()));
  }

  private CompletableFuture<?> whenUpToDate() {
    return node.partitions()
        .whenUpToDate()
        .orTimeout(limits.transfer().toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Uploads the writes that this node has applied, even if the node cannot catch up.
   *
   * @return a future that says whether the node had caught up when the upload began
   */
  static CompletableFuture<Boolean> flush(
      CompletableFuture<?> catchUp, Supplier<CompletableFuture<?>> upload) {
    return catchUp
        .handle((done, failure) -> failure == null)
        .thenCompose(isUpToDate -> upload.get().thenApply(done -> isUpToDate));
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
      long begin = System.nanoTime();
      handOverPartitions(isHealthy ? limits.handOver() : limits.electionTimeout(), steps);
      if (isHealthy && archive.isPresent()) {
        // Followers wait too: if all nodes stop at once, the leader needs them for its snapshot.
        steps.accept("waiting for the upload of the last writes");
        Duration left = limits.handOver().plus(spare).minusNanos(System.nanoTime() - begin);
        upload(archive.get(), Comparators.max(left, MIN_UPLOAD_LIMIT)).ifPresent(log::warn);
      }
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
      log.warn("{} failed: {}", what, e.getMessage());
    } catch (TimeoutException e) {
      log.warn("{} did not finish within {} ms", what, limit.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
