package io.raftlessons.cluster.forward;

import java.util.Map;
import java.util.TreeMap;

/**
 * The windows of this node's calls, by leader. All partitions share them, because they share the
 * connection to each node. The windows for one direction are together well below the 16 MiB that
 * the transport queues for a node.
 *
 * <p>All groups that share the windows must run on the same event loop.
 */
public final class SendWindows {
  /**
   * The windows for one leader. They are separate so that small calls do not wait for large ones.
   *
   * @param small for small commands, and for queries whose result must be small
   * @param large for large commands and queries
   * @param results for queries whose result may be large
   */
  record ToLeader(SendWindow small, SendWindow large, SendWindow results) {}

  private final Map<String, ToLeader> byNode = new TreeMap<>();

  ToLeader to(String node) {
    return byNode.computeIfAbsent(
        node,
        name ->
            new ToLeader(
                new SendWindow(2 << 20), new SendWindow(4 << 20), new SendWindow(4 << 20)));
  }
}
