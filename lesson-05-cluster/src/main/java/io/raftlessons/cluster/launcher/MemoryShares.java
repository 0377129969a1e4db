package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.Settings;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;

/**
 * Divides the memory of this machine among the nodes of a launcher. A stopped node counts too,
 * because it may start again. A heap keeps its size until the node restarts. Thread-safe.
 */
final class MemoryShares {
  private final ClusterConfig config;
  private final long memory;
  private final Set<Integer> nodes;

  /** For each node that was started, the number by which its last start divided the memory. */
  private final Map<Integer, Integer> divisors = new ConcurrentHashMap<>();

  /**
   * @param memory the memory of the machine in bytes
   * @param nodes a live view of the numbers of the launcher's nodes
   */
  MemoryShares(ClusterConfig config, long memory, Set<Integer> nodes) {
    this.config = config;
    this.memory = memory;
    this.nodes = nodes;
  }

  /**
   * Starts a node with its share.
   *
   * @param start starts the process, and receives the number by which to divide the memory
   */
  void start(int node, IntConsumer start) {
    int divisor = divisor();
    start.accept(divisor);
    divisors.put(node, divisor);
  }

  private int divisor() {
    // A smaller cluster may grow to three nodes while this launcher runs.
    return Math.max(Settings.FIRST_NODES, nodes.size());
  }

  /** Returns a line for each node whose heap would grow with a restart; "" if there is none. */
  String advice() {
    return nodes.stream()
        .filter(this::wouldGrow)
        .map(
            node ->
                String.format(
                    Locale.ROOT,
                    "%n%s was started beside more nodes, and its smaller heap can lower the cluster's limits. Restart it with 'cluster stop %d' and 'cluster start %d'",
                    ClusterConfig.nodeName(node),
                    node,
                    node))
        .collect(Collectors.joining());
  }

  private boolean wouldGrow(int node) {
    int now = divisor();
    int atStart = divisors.getOrDefault(node, now);
    return atStart > now && !heapOptions(atStart).equals(heapOptions(now));
  }

  private List<String> heapOptions(int divisor) {
    return HeapOptions.of(config, memory, divisor);
  }
}
