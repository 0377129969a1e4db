package io.raftlessons.replication;

import io.raftlessons.core.Role;
import io.raftlessons.core.Standing;
import io.raftlessons.runtime.Internal;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The calls about the log that the servers of lessons 2 and 3 share. Each method passes its call to
 * the {@link Replica}, which describes it. All methods are thread-safe. Futures complete on the
 * host's callbacks executor.
 *
 * @hidden
 */
@Internal
public abstract class AbstractReplicationNode {
  private final Replica replica;

  /**
   * @param replica carries out the calls. The subclass starts it when the constructors have ended
   */
  protected AbstractReplicationNode(Replica replica) {
    this.replica = replica;
  }

  public CompletableFuture<Applied> apply(byte[] command) {
    return replica.apply(command);
  }

  public CompletableFuture<Applied> apply(byte[] command, Duration enqueueTimeout) {
    return applyLog(command, new byte[0], enqueueTimeout);
  }

  public CompletableFuture<Applied> applyLog(
      byte[] data, byte[] extensions, Duration enqueueTimeout) {
    return replica.applyLog(data, extensions, enqueueTimeout);
  }

  public CompletableFuture<Applied> barrier() {
    return replica.barrier();
  }

  public CompletableFuture<Applied> barrier(Duration enqueueTimeout) {
    return replica.barrier(enqueueTimeout);
  }

  public CompletableFuture<@Nullable Void> verifyLeader() {
    return replica.verifyLeader();
  }

  public CompletableFuture<Long> readIndex() {
    return replica.readIndex();
  }

  public <T extends @Nullable Object> CompletableFuture<T> read(Supplier<T> query) {
    return replica.read(query);
  }

  public CompletableFuture<@Nullable Void> shutdown() {
    return replica.shutdown();
  }

  public String id() {
    return replica.id();
  }

  public Role state() {
    return status().role();
  }

  public Optional<String> leader() {
    return replica.leader();
  }

  public Standing.Status status() {
    return replica.status();
  }

  public Optional<Throwable> failure() {
    return replica.failure();
  }

  public void observe(Consumer<Standing.Status> observer) {
    replica.observe(observer);
  }

  public Optional<Duration> lastContact() {
    return replica.lastContact();
  }

  public Optional<Instant> logTime() {
    return replica.logTime();
  }

  public Optional<Instant> quorumTime() {
    return replica.quorumTime();
  }

  public Duration pendingSync() {
    return replica.pendingSync();
  }

  public Replica.Indexes indexes() {
    return replica.indexes();
  }

  /** Returns statistics under HashiCorp's names, as far as the lesson has them, and others. */
  public abstract Map<String, String> stats();
}
