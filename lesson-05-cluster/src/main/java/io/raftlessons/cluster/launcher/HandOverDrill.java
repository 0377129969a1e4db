package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.admin.ClusterView;
import io.raftlessons.cluster.diagnosis.ClusterViews;
import io.raftlessons.cluster.partition.PartitionStatus;
import io.raftlessons.cluster.partition.PartitionStatus.Mode;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Lets a node hand over its leaderships, and reports whether other nodes have taken them. */
final class HandOverDrill {
  /** Time between two questions to the nodes. */
  private static final long POLL_MILLIS = 50;

  private HandOverDrill() {}

  /**
   * Returns a message for the user as soon as other nodes have taken over.
   *
   * @param connected returns the views of the nodes that answer and are not cut off, by name
   * @param handOver tells the node to begin
   * @throws CommandException if the node cannot hand over, or has not done so within the limit
   */
  static String run(
      String node,
      Supplier<Map<String, ClusterView>> connected,
      Runnable handOver,
      Duration limit) {
    Map<String, Long> left = requireLeaderships(node, connected.get());
    String all = String.join(", ", left.keySet());
    handOver.run();
    long deadline = System.nanoTime() + limit.toNanos();
    while (!left.isEmpty()) {
      if (System.nanoTime() - deadline > 0) {
        throw new CommandException(
            String.format(
                Locale.ROOT,
                "no other node has taken over %s from %s within %d s. 'cluster logs %s' shows why",
                String.join(", ", left.keySet()),
                node,
                limit.toSeconds(),
                node.replace("node-", "")));
      }
      pause();
      for (ClusterView view : connected.get().values()) {
        if (!view.node().equals(node)) {
          Map<String, Long> taken = leaderships(view);
          left.entrySet().removeIf(own -> taken.getOrDefault(own.getKey(), 0L) > own.getValue());
        }
      }
    }
    return node + " has handed over " + all;
  }

  private static Map<String, Long> requireLeaderships(String node, Map<String, ClusterView> views) {
    ClusterView own = views.get(node);
    if (own == null) {
      throw new CommandException(node + " cannot hand over, because it is down or cut off");
    }
    Set<String> voters = ClusterViews.voters(views.values());
    long connected = voters.stream().filter(views::containsKey).count();
    if (connected < 2 || connected <= voters.size() / 2) {
      throw new CommandException(
          node
              + " cannot hand over, because it reaches too few other voters. Start or reconnect them");
    }
    Map<String, Long> led = leaderships(own);
    if (led.isEmpty()) {
      throw new CommandException(node + " leads nothing, so it has nothing to hand over");
    }
    return led;
  }

  /** Returns the term or epoch of each group that a node leads, by the name of the group. */
  private static Map<String, Long> leaderships(ClusterView view) {
    Map<String, Long> led = new LinkedHashMap<>();
    if (view.leads()) {
      led.put("the Raft group", view.term());
    }
    for (PartitionStatus partition : view.partitions()) {
      if (partition.mode() == Mode.LEADER) {
        led.put("partition " + partition.id(), partition.epoch());
      }
    }
    return led;
  }

  private static void pause() {
    try {
      Thread.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandException("interrupted during the handover", e);
    }
  }
}
