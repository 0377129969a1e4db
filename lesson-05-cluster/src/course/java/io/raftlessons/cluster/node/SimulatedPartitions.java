package io.raftlessons.cluster.node;

import io.raftlessons.cluster.capacity.Capacity;
import io.raftlessons.cluster.capacity.KeyCapacity;
import io.raftlessons.cluster.config.MemoryBudget;
import io.raftlessons.cluster.log.LogConfig;
import io.raftlessons.cluster.log.LogParts;
import io.raftlessons.cluster.partition.PartitionOptions;
import io.raftlessons.cluster.state.ClusterMachine;
import io.raftlessons.replication.keyvalue.KeyValueMachine;
import io.raftlessons.sim.ReachCounters;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The settings, capacities and snapshots of partitions in simulations and tests. */
public final class SimulatedPartitions {
  private SimulatedPartitions() {}

  /** Returns settings without leases. */
  public static PartitionOptions options(int count, LogParts parts) {
    return options(count, parts, 1_000);
  }

  /** Returns settings with a snapshot after this number of records. */
  public static PartitionOptions options(int count, LogParts parts, long records) {
    return new PartitionOptions(
        count,
        LogConfig.defaults(),
        parts,
        KeyValueMachine.Limits.defaults(),
        Duration.ofDays(1),
        0,
        Duration.ofSeconds(1),
        records);
  }

  /** Returns the capacity for a state that has neither running calls nor idempotency keys. */
  public static Capacity capacity(String node, long heap, LongSupplier stateBytes) {
    return new Capacity(
        node,
        new MemoryBudget(heap),
        new Capacity.State(stateBytes, () -> 0, () -> 0, () -> 0, () -> 0, 1),
        new KeyCapacity(node, Duration.ofDays(1), () -> 0, Long.MAX_VALUE),
        0);
  }

  /** Reads the newest snapshot of a node, which is null if it is down. */
  public static CompletableFuture<ClusterMachine.Content> snapshotOf(
      @Nullable Node node, ReachCounters reach) {
    if (node == null || node.raft().latestSnapshot().isEmpty()) {
      return CompletableFuture.failedFuture(new IOException("the node does not answer"));
    }
    reach.count("partition caught up with a snapshot");
    return node.raft()
        .openSnapshot(node.raft().latestSnapshot().get().getId())
        .thenApply(
            source -> {
              try (source) {
                return ClusterMachine.read(source.stream());
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
  }
}
