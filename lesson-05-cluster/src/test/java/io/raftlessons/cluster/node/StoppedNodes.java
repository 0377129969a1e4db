package io.raftlessons.cluster.node;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import java.io.IOException;
import java.util.List;

/** Creates and reads the data of nodes that are not running, for tests of commands. */
public final class StoppedNodes {
  private StoppedNodes() {}

  /** Creates the data of a node that has only written the first configuration of a new cluster. */
  public static void bootstrap(ClusterConfig config, ClusterIdentity cluster, int number)
      throws IOException {
    try (StoppedNode node = new StoppedNode(config.dataDirectory(), cluster, number)) {
      node.bootstrap(FirstMembers.of(config, FirstMembers.together()));
    }
  }

  /** Returns the voters in the newest configuration of a node that is not running. */
  public static List<String> voters(ClusterConfig config, ClusterIdentity cluster, int number)
      throws IOException {
    try (StoppedNode node = new StoppedNode(config.dataDirectory(), cluster, number)) {
      return List.copyOf(node.logEnd().voters().keySet());
    }
  }
}
