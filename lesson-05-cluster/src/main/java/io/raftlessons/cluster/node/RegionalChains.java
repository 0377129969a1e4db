package io.raftlessons.cluster.node;

import static java.util.Objects.requireNonNull;

import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.log.Chain;
import io.raftlessons.cluster.log.driver.ChainKeySearch;
import io.raftlessons.cluster.log.driver.LogNode;
import io.raftlessons.cluster.state.ClusterMachine;
import io.raftlessons.membership.ReadLevel;
import io.raftlessons.replication.keyvalue.KeyValuePartitions;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.snapshots.Raft;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a node's partitions the keys that {@link ChainKeySearch} finds, and reports a partition
 * that has several chains. The loop {@code apply} owns the state.
 */
final class RegionalChains {
  private static final String ADVICE = "See 'Regional digits' in docs/reference/formats.md";

  private static final String SECOND_LOG =
      "an earlier version has overlooked the log of a partition and begun a second one, so confirmed records of the older log may be missing. "
          + ADVICE;

  private static final Logger log = LoggerFactory.getLogger(RegionalChains.class);

  private final Raft raft;
  private final ClusterMachine machine;
  private final EventLoop apply;
  private volatile boolean hasSecondLog;

  RegionalChains(Raft raft, ClusterMachine machine, EventLoop apply) {
    this.raft = raft;
    this.machine = machine;
    this.apply = apply;
  }

  /** Returns a sentence for operators if records may be lost. May be called on any thread. */
  Optional<String> warning() {
    return hasSecondLog ? Optional.of(SECOND_LOG) : Optional.empty();
  }

  /**
   * Returns a future that completes on the loop {@code apply} with the key of a partition's chain.
   *
   * @param failed is called when the node must stop
   */
  CompletableFuture<String> findKey(LogNode logs, int partition, Consumer<Throwable> failed) {
    String ascii = KeyValuePartitions.chainKey(logs.identity().cluster(), partition);
    CompletableFuture<String> found = new CompletableFuture<>();
    new ChainKeySearch(logs, apply, this::readChains)
        .find(partition)
        .thenAcceptAsync(
            chosen -> {
              String key = chosen.orElseThrow(() -> ambiguity(partition));
              machine.observe(() -> warnOfSecondLog(partition));
              if (!key.equals(ascii) && machine.group().value(ascii) == null) {
                log.info("version 0.11 would lose records of partition {}. {}", partition, ADVICE);
                // If members of 0.11 began a second log, two leaders would confirm writes.
                machine.watch(ascii, chain -> failed.accept(new IllegalStateException(SECOND_LOG)));
              }
              found.complete(key);
            },
            apply::execute)
        .exceptionally(
            failure -> {
              failed.accept(CallException.causeOf(failure));
              return null;
            });
    return found;
  }

  private static IllegalStateException ambiguity(int partition) {
    return new IllegalStateException(
        "partition %s has several logs, and this node cannot tell which one is in use. Delete nothing. %s"
            .formatted(partition, ADVICE));
  }

  private CompletableFuture<Map<String, Chain>> readChains(int partition) {
    return raft.read(
        ReadLevel.LINEARIZABLE,
        () -> {
          Map<String, Chain> chains = new TreeMap<>();
          for (String key : machine.keys().storedChainKeys(partition)) {
            chains.put(key, Chain.parse(requireNonNull(machine.group().value(key))));
          }
          return chains;
        });
  }

  private void warnOfSecondLog(int partition) {
    if (!hasSecondLog && machine.keys().storedChainKeys(partition).size() > 1) {
      hasSecondLog = true;
      log.warn(SECOND_LOG);
    }
  }
}
