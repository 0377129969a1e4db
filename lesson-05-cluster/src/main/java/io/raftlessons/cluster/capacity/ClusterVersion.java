package io.raftlessons.cluster.capacity;

import io.raftlessons.cluster.metadata.Metadata;
import io.raftlessons.runtime.EventLoop;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says which rules the records of the partitions may use; see {@code Room} in {@code log.proto}. A
 * node of an earlier version would ignore later rules, and its state would differ from that of the
 * others. So the Raft group stores the version that all members have reached. Thread-safe.
 */
public final class ClusterVersion {
  /** The key of the version in the Raft group. It has no value before version 0.5. */
  public static final String KEY = "/version";

  private static final String VERSION_0_5 = "\"0.5\"";
  private static final String VERSION_0_6 = "\"0.6\"";
  private static final String VERSION_0_7 = "\"0.7\"";

  /** The pause between two checks. */
  private static final long CHECK_NANOS = 250_000_000;

  /** Time after the start of this node without a warning, because others may still be starting. */
  private static final long START_NANOS = 30_000_000_000L;

  private static final Logger log = LoggerFactory.getLogger(ClusterVersion.class);

  private final Metadata group;
  private final EventLoop loop;
  private final long startedAt;
  private final CompletableFuture<Void> raised = new CompletableFuture<>();
  private final CompletableFuture<Void> reached05 = new CompletableFuture<>();
  private final CompletableFuture<Void> reached06 = new CompletableFuture<>();

  /** The value of {@link #KEY} on this node; empty if it has none. */
  private volatile Optional<String> stored = Optional.empty();

  /** Why the version cannot be raised; empty during the start of this node. */
  private volatile Optional<String> lastingObstacle = Optional.empty();

  public ClusterVersion(Metadata group, EventLoop loop) {
    this.group = group;
    this.loop = loop;
    startedAt = loop.now();
  }

  /** Notes the value of {@link #KEY} that the Raft group has on this node. */
  public void stored(String value) {
    stored = Optional.of(value);
    reached05.complete(null);
    if (!value.equals(VERSION_0_5)) {
      reached06.complete(null);
      if (!value.equals(VERSION_0_6)) {
        raised.complete(null);
      }
    }
  }

  /** Returns whether all members have had the version of this program. */
  public boolean isRaised() {
    return raised.isDone();
  }

  /** Runs a task as soon as the version is raised; at once if it is. */
  public void whenRaised(Runnable task) {
    when(raised, task);
  }

  /** Runs a task as soon as all members have had version 0.5 or later; at once if they have. */
  public void whenReached05(Runnable task) {
    when(reached05, task);
  }

  /** Runs a task as soon as all members have had version 0.6 or later; at once if they have. */
  public void whenReached06(Runnable task) {
    when(reached06, task);
  }

  private static void when(CompletableFuture<Void> reached, Runnable task) {
    reached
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
        .compareAndSet(KEY, stored, VERSION_0_7)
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
        .filter(why -> !reached05.isDone())
        .map(why -> why + ". Until then, a full table can forget idempotency keys early");
  }
}
