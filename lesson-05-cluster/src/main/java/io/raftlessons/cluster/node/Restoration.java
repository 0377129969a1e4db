package io.raftlessons.cluster.node;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.s3.ObjectStoreException;
import io.raftlessons.cluster.s3.S3SnapshotStore;
import io.raftlessons.cluster.s3.SnapshotOwner;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.snapshots.SnapshotDamagedException;
import io.raftlessons.snapshots.SnapshotSource;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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
   * Creates the nodes from a snapshot in S3. Only reads from the store.
   *
   * @param chosen id of the snapshot; empty for the owner's newest undamaged snapshot
   * @return the snapshot that was restored
   * @throws IOException if there is no such undamaged snapshot, or the restore fails
   */
  public SnapshotMeta makeNodes(Path directory, S3SnapshotStore store, Optional<String> chosen)
      throws IOException {
    try (SnapshotSource source =
        chosen.isPresent() ? store.open(chosen.get()) : openNewest(store)) {
      makeNodes(directory, source);
      return source.meta();
    }
  }

  /** Creates the nodes from a snapshot in S3, and makes the new cluster the store's owner. */
  public SnapshotMeta takeOver(Path directory, S3SnapshotStore store, Optional<String> chosen)
      throws IOException {
    SnapshotMeta restored = makeNodes(directory, store, chosen);
    store.claim(new SnapshotOwner(identity.name(), identity.fingerprint()), restored.getId());
    return restored;
  }

  private static SnapshotSource openNewest(S3SnapshotStore store) throws IOException {
    for (String id : store.ids()) {
      try {
        return store.open(id);
      } catch (SnapshotDamagedException | ObjectStoreException.NotFound e) {
        log.error("skipping snapshot {}: {}", id, Reasons.of(e));
      }
    }
    throw new IOException(
        "no usable snapshot in " + store + ": all are damaged, or there are none");
  }
}
