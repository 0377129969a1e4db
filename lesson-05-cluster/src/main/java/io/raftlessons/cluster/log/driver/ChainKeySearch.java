package io.raftlessons.cluster.log.driver;

import io.raftlessons.cluster.log.Chain;
import io.raftlessons.replication.keyvalue.KeyValuePartitions;
import io.raftlessons.runtime.EventLoop;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the key of a partition's chain at the start of a node. Versions up to 0.10 may have stored
 * the chain under a key with regional digits; see {@link KeyValuePartitions#storedChainKeys}. Such
 * a chain stays under its key, because nodes of those versions may still be members.
 */
public final class ChainKeySearch {
  /** The pause before a failed read is repeated. No answer has to arrive within it. */
  private static final long PAUSE_NANOS = 50_000_000;

  private static final Logger log = LoggerFactory.getLogger(ChainKeySearch.class);

  private final LogNode logs;
  private final EventLoop loop;
  private final IntFunction<CompletableFuture<Map<String, Chain>>> allChains;

  /**
   * @param allChains makes a linearizable read of all chains of a partition, with their keys
   */
  public ChainKeySearch(
      LogNode logs, EventLoop loop, IntFunction<CompletableFuture<Map<String, Chain>>> allChains) {
    this.logs = logs;
    this.loop = loop;
    this.allChains = allChains;
  }

  /**
   * Returns the key as soon as the Raft group answers.
   *
   * @return an empty result if this node cannot tell which of several chains is in use
   */
  public CompletableFuture<Optional<String>> find(int partition) {
    return logs.copiesAtStart().thenCompose(copies -> find(partition, copies));
  }

  private CompletableFuture<Optional<String>> find(int partition, CopiesAtStart copies) {
    String ascii = KeyValuePartitions.chainKey(logs.identity().cluster(), partition);
    // The leader answers this read, so a node that lags behind need not catch up first.
    return untilAnswered(() -> logs.metadata().get(ascii))
        .thenCompose(
            text ->
                text.isPresent() && !copies.haveLostEndOf(Chain.parse(text.get()))
                    ? CompletableFuture.completedFuture(Optional.of(ascii))
                    : untilAnswered(() -> allChains.apply(partition))
                        .thenApply(chains -> choose(ascii, chains, copies)));
  }

  /**
   * Chooses among all chains of a partition. A node deletes the copies that its own chain lacks, so
   * the remaining copies show which chain the node has followed.
   */
  static Optional<String> choose(String ascii, Map<String, Chain> chains, CopiesAtStart copies) {
    Chain usual = chains.get(ascii);
    if (usual != null && !copies.haveLostEndOf(usual)) {
      return Optional.of(ascii);
    }
    List<String> candidates =
        chains.entrySet().stream()
            .filter(chain -> chains.size() == 1 || copies.haveEndOf(chain.getValue()))
            .map(Map.Entry::getKey)
            .toList();
    if (candidates.size() == 1) {
      return Optional.of(candidates.get(0));
    }
    return chains.isEmpty() || chains.containsKey(ascii) ? Optional.of(ascii) : Optional.empty();
  }

  private <T> CompletableFuture<T> untilAnswered(Supplier<CompletableFuture<T>> read) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    repeat(read, answer);
    return answer;
  }

  private <T> void repeat(Supplier<CompletableFuture<T>> read, CompletableFuture<T> answer) {
    read.get()
        .whenComplete(
            (value, failure) -> {
              if (value != null) {
                answer.complete(value);
              } else {
                log.debug("the Raft group has not answered yet", failure);
                loop.execute(() -> loop.schedule(PAUSE_NANOS, () -> repeat(read, answer)));
              }
            });
  }
}
