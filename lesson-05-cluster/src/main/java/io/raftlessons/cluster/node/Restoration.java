package io.raftlessons.cluster.node;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.s3.ObjectStoreException;
import io.raftlessons.cluster.s3.S3SnapshotStore;
import io.raftlessons.cluster.s3.SnapshotOwner;
import io.raftlessons.snapshots.SnapshotDamagedException;
import io.raftlessons.snapshots.SnapshotSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the data directories of a new cluster whose state is a snapshot. Each node starts with
 * the same snapshot and the same configuration (see {@link StoppedNode#bootstrap}). The cluster has
 * three nodes, or only the one that the settings name. The methods block.
 */
public final class Restoration {
  private static final Logger log = LoggerFactory.getLogger(Restoration.class);

  private final ClusterConfig config;
  private final ClusterIdentity identity;

  private final List<Integer> nodes;

  public Restoration(ClusterConfig config, ClusterIdentity identity) {
    this.config = config;
    this.identity = identity;
    nodes = config.onlyNode().map(List::of).orElseGet(FirstMembers::together);
  }

  /**
   * Creates the data directories of all nodes.
   *
   * @param directory parent of the nodes' directories, which must not exist yet
   * @throws IOException if a directory cannot be written. The directories that exist by then are
   *     incomplete and cannot be used
   */
  public void makeNodes(Path directory, SnapshotSource from) throws IOException {
    for (int node : nodes) {
      try (StoppedNode made = new StoppedNode(directory, identity, node)) {
        made.bootstrap(FirstMembers.of(config, nodes), from);
      }
    }
  }

  /**
   * Creates the nodes from the newest undamaged snapshot in S3. Then marks the new cluster as the
   * owner of these snapshots.
   *
   * @return the index of the last log entry that the snapshot contains
   * @throws IOException if there is no undamaged snapshot, or the restore fails
   */
  public long makeNodes(Path directory, S3SnapshotStore store) throws IOException {
    store.check();
    for (String id : store.ids()) {
      long index;
      try (SnapshotSource source = store.open(id)) {
        index = source.meta().getIndex();
        makeNodes(directory, source);
      } catch (SnapshotDamagedException | ObjectStoreException.NotFound e) {
        log.error("skipping snapshot {}: {}", id, e.getMessage());
        continue;
      }
      store.claim(new SnapshotOwner(identity.name(), identity.fingerprint()), id);
      return index;
    }
    throw new IOException(
        "no usable snapshot in " + store + ": all are damaged, or there are none");
  }
}
