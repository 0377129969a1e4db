package io.raftlessons.cluster.node;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A new cluster whose only node runs in this process, with all its ports. */
public final class SingleNode implements AutoCloseable {
  private final NodeProcess node;

  public SingleNode(Path data, Map<String, String> environment) throws IOException {
    ClusterConfig config =
        ConfigLoader.load(Map.of(), with(environment, Settings.NODE_NAME.variable(), "node-1"));
    ClusterIdentity cluster =
        ClusterIdentity.create(config.clusterName())
            .withPartitions(config.get(Settings.DEFAULT_NUM_PARTITIONS));
    Files.writeString(data.resolve(ClusterIdentity.FILE), cluster.json());
    node = new NodeProcess(config, List.of(1), false, List.of());
  }

  private static Map<String, String> with(Map<String, String> map, String key, String value) {
    Map<String, String> copy = new TreeMap<>(map);
    copy.put(key, value);
    return copy;
  }

  /** Returns why the node has stopped by itself; empty while it runs. */
  public Optional<?> failure() {
    return node.failure();
  }

  @Override
  public void close() {
    node.close();
  }
}
