package io.raftlessons.cluster.node;

import io.raftlessons.cluster.partition.SnapshotFetcher;
import io.raftlessons.cluster.state.ClusterMachine.Content;
import io.raftlessons.sim.ReachCounters;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Lets simulated nodes download each other's snapshots. A download fails when its source crashes,
 * as a real one does when its connection breaks.
 */
public final class SimulatedDownloads implements SnapshotFetcher {
  private record Download(String source, CompletableFuture<Content> content) {}

  private final Map<String, Node> nodes;
  private final ReachCounters reach;

  /** The downloads that have not ended, oldest first. */
  private final List<Download> running = new ArrayList<>();

  /**
   * @param nodes the running nodes; the scenario keeps this map up to date
   */
  public SimulatedDownloads(Map<String, Node> nodes, ReachCounters reach) {
    this.nodes = nodes;
    this.reach = reach;
  }

  @Override
  public CompletableFuture<Content> newest(String node, Consumer<Progress> progress) {
    Download download = new Download(node, SimulatedPartitions.snapshotOf(nodes.get(node), reach));
    running.add(download);
    var unused = download.content().whenComplete((content, failure) -> running.remove(download));
    return download.content();
  }

  /** Fails the downloads from a node that has crashed. */
  public void crashed(String node) {
    for (Download download : List.copyOf(running)) {
      if (download.source().equals(node)) {
        reach.count("download ended by a crash");
        download.content().completeExceptionally(new IOException(node + " has crashed"));
      }
    }
  }
}
