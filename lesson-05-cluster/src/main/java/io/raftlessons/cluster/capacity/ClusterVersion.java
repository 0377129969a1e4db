package io.raftlessons.cluster.capacity;

import io.raftlessons.cluster.metadata.Metadata;
import io.raftlessons.runtime.EventLoop;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says whether records may have a room; see {@code log.proto}. A node of version 0.4 would ignore
 * the room, and its state would differ from that of the others. So the Raft group stores when all
 * members have a later version. Thread-safe.
 */
public final class ClusterVersion {
  /** The key that gets a value in the Raft group when all members have version 0.5 or later. */
  public static final String KEY = "/version";

  private static final long CHECK_NANOS = 250_000_000;

  /** The time after the start of a node in which the others may still be starting. */
  private static final long START_NANOS = 30_000_000_000L;

  private static final Logger log = LoggerFactory.getLogger(ClusterVersion.class);

  private final Metadata group;
  private final EventLoop loop;
  private final long startedAt;
  private final CompletableFuture<Void> raised = new CompletableFuture<>();

  /** Why the version cannot be raised; empty during the start of this node. */
  private volatile Optional<String> lastingObstacle = Optional.empty();

  public ClusterVersion(Metadata group, EventLoop loop) {
    this.group = group;
    this.loop = loop;
    startedAt = loop.now();
  }

  /** Notes that the Raft group on this node has a value for {@link #KEY}. */
  public void stored() {
    raised.complete(null);
  }

  public boolean isRaised() {
    return raised.isDone();
  }

  /** Runs a task as soon as the version is raised; at once if it is. */
  public void whenRaised(Runnable task) {
    raised
        .thenRun(task)
        .exceptionally(
            failure -> {
              log.error("cannot refuse earlier versions", failure);
              return null;
            });
  }

  /**
   * Raises the version as soon as nothing prevents it.
   *
   * @param obstacle names a member that has an earlier version or may have one
   */
  public void raiseUnless(Supplier<Optional<String>> obstacle) {
    loop.schedule(CHECK_NANOS, () -> check(obstacle));
  }

  private void check(Supplier<Optional<String>> obstacle) {
    if (isRaised()) {
      return;
    }
    Optional<String> found = obstacle.get();
    lastingObstacle = found.filter(why -> loop.now() - startedAt > START_NANOS);
    if (found.isPresent()) {
      raiseUnless(obstacle);
      return;
    }
    group
        .compareAndSet(KEY, Optional.empty(), "\"0.5\"")
        .whenComplete(
            (isStored, failure) -> {
              if (failure != null) {
                log.debug("the version of the cluster is not raised yet", failure);
              }
              raiseUnless(obstacle);
            });
  }

  /** Returns a sentence for operators if the cluster has to keep the rules of version 0.4. */
  public Optional<String> warning() {
    return lastingObstacle
        .filter(why -> !isRaised())
        .map(why -> why + ". Until then, a full table can forget idempotency keys early");
  }
}
